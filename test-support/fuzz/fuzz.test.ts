import { expect, test } from 'vitest';
import type { Target } from './attacker.ts';
import { fuzz } from './fuzz.ts';

function fuzzWith(receive: Target<object>['receive']): Promise<void> {
  const make = () => ({ type: 'ping' });
  const encode = (message: object) => Buffer.from(JSON.stringify(message));
  return fuzz(() => ({ types: ['ping'], make, another: make, encode, receive }), 500);
}

test('the fuzzer fails a parser that throws', async () => {
  const parse = (bytes: Uint8Array) => JSON.parse(Buffer.from(bytes).toString()).type;
  await expect(fuzzWith(parse)).rejects.toThrow('made the target throw');
});

test('the fuzzer fails a parser that leaks', async () => {
  const leaked: Uint8Array[] = [];
  const leak = () => {
    if (leaked.length < 100_000) leaked.push(new Uint8Array(10_000));
    return 'ping';
  };
  await expect(fuzzWith(leak)).rejects.toThrow('heap growth');
});

test('the fuzzer fails a parser that accepts nothing', async () => {
  await expect(fuzzWith(() => null)).rejects.toThrow('never accepted');
});
