// The schema `doyen`, and its format (D47a).
import { STORED_FORMAT } from '@doyen/core/internal';

/** The SQLSTATE with which `CHECK_FORMAT` fails. Its message is the format that it found. */
export const NEWER_FORMAT = 'DY001';

/**
 * Fails if a newer release has migrated the schema. Without `doyen.format`, it is format 1.
 *
 * A migration goes at the end of this block, as `if stored < 2 then … end if`, under the advisory
 * lock of `CREATE_MISSING`. It must lock and empty `doyen.claims`. Older instances then lose their
 * rooms, and run this check before they open one again.
 */
export const CHECK_FORMAT = `do $$ declare stored integer := 1; begin
  if to_regclass('doyen.format') is not null then
    select coalesce(max(format), 1) into stored from doyen.format;
  end if;
  if stored > ${STORED_FORMAT} then
    raise exception using errcode = '${NEWER_FORMAT}', message = 'format ' || stored;
  end if;
end $$`;

/** The SQLSTATEs with which `CHECK_SETTINGS` fails. */
export const WRONG_ISOLATION = 'DY002';
export const WRONG_ENCODING = 'DY003';

/**
 * Fails for settings that would otherwise fail only some statements, much later (D47b). Above
 * `read committed`, a statement that has waited for another one's row is aborted. Another encoding
 * rejects an entry with a character that it lacks, whereas SQL_ASCII stores any bytes.
 */
export const CHECK_SETTINGS = `do $$ declare
  level text := current_setting('transaction_isolation');
  charset text := current_setting('server_encoding');
begin
  if level in ('repeatable read', 'serializable') then
    raise exception using errcode = '${WRONG_ISOLATION}',
      message = 'default_transaction_isolation is ' || level;
  end if;
  if charset not in ('UTF8', 'SQL_ASCII') then
    raise exception using errcode = '${WRONG_ENCODING}', message = 'its encoding is ' || charset;
  end if;
end $$`;

/** The operations guide has a copy of this SQL. A test checks that both create the same tables. */
const TABLES = `
  create table if not exists doyen.format (format integer primary key);
  insert into doyen.format values (${STORED_FORMAT}) on conflict do nothing;
  create table if not exists doyen.instances (
    id text primary key, url text, expires_at timestamptz not null);
  create table if not exists doyen.claims (
    room text primary key, instance text not null, claim text not null);
  create table if not exists doyen.records (
    room text, key text, record bytea not null, primary key (room, key));
  create table if not exists doyen.entries (
    room text, key text, position bigint, journal text not null, entry text not null,
    primary key (room, key, position));`;

// Without the advisory lock, instances that start together would both try to create the tables, and
// one would fail. The schema is looked up by hand, because `create schema if not exists` needs the
// privilege to create schemas even if this one exists.
export const CREATE_MISSING = `do $$ begin
  perform pg_advisory_xact_lock(hashtext('doyen'));
  if not exists (select from pg_namespace where nspname = 'doyen') then create schema doyen; end if;
  ${TABLES}
end $$`;
