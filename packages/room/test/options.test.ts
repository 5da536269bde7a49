import { readFileSync } from 'node:fs';
import type { JoinOptions } from '@doyen/core';
import type { WebRtcOptions } from '@doyen/webrtc';
import { expect, expectTypeOf, test } from 'vitest';
import { type RoomOptions, RULES } from '../src/options.ts';
import type { ReplicatedOptions } from '../src/replicated/index.ts';

test('the API report lists every option of joinRoom() in one interface', () => {
  const report = readFileSync(new URL('../api/room.api.md', import.meta.url), 'utf8');
  const [declaration = ''] = /^export interface RoomOptions.*?^}/ms.exec(report) ?? [];
  const listed = declaration.match(/(?<=^ {4}readonly )\w+/gm) ?? [];
  expect(listed.toSorted(), 'Run `npm run api:update`').toEqual(Object.keys(RULES).toSorted());
});

// The compiler checks this test.
test('the options that joinRoom() passes on have the types that their receivers declare', () => {
  type Actions = { add(draft: string[]): void };
  type Passed = Omit<JoinOptions, 'transport' | 'instancePrefix'> &
    Partial<WebRtcOptions> &
    ReplicatedOptions<string[], Actions>;
  type Declared = Pick<RoomOptions<string[], Actions>, keyof Passed>;
  expectTypeOf<Declared>().toExtend<Passed>();
  expectTypeOf<Passed>().toExtend<Declared>();
});
