export type Account = { name: string; balance: number };

/** Runs each time a leader opens the database. */
export const tables = `
  create table if not exists account (name text primary key, balance int check (balance >= 0));
  insert into account values ('Ada', 100), ('Bob', 100) on conflict do nothing;
`;
