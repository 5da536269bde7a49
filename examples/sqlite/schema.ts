export interface Schema {
  account: { name: string; balance: number };
  transfer: { id: string };
}

/** Only append to this list: the database records how many of these it has applied. */
export const migrations = [
  `create table account (name text primary key, balance integer not null check (balance >= 0));
   insert into account values ('Ada', 100), ('Bob', 100)`,
  'create table transfer (id text primary key)',
];
