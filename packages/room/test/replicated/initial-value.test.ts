import { simulate } from '@doyen/core/testing';
import { expect, it } from 'vitest';
import { replicated } from '../../src/replicated/index.ts';

it('H11: replicated() does not share its initial value', () => {
  const sim = simulate({ engine: 'tabs', seed: 1, nodes: 1 });
  const initial: string[] = [];
  const list = replicated(sim.node('n1'), 'list', initial, { actions: {} });
  initial.push('late');
  expect(() => (list.value as string[]).push('mail for ada')).toThrow(TypeError);
  expect(list.value).toEqual([]);
});
