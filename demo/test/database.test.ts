import sqlite3InitModule from '@sqlite.org/sqlite-wasm';
import { expect, test } from 'vitest';
import { Database } from '../src/database/database.ts';

const { oo1 } = await sqlite3InitModule();

test('calls are deduplicated by ID', () => {
  const database = new Database(new oo1.DB());
  const insert = (id: string) => database.once({ id }, 'insert into numbered values (1, 1)');
  insert('a');
  insert('a');
  expect(database.read().rows).toHaveLength(1);
  insert('b');
  expect(database.read().rows).toHaveLength(2);
});

test('a failed call rolls back and can be retried', () => {
  const database = new Database(new oo1.DB());
  const call = { id: 'a' };
  expect(() => database.once(call, 'insert into numbered values (null, 1)')).toThrow(/NOT NULL/);
  database.once(call, 'insert into numbered values (1, 1)');
  expect(database.read().rows).toEqual([{ number: 1, epoch: 1 }]);
});
