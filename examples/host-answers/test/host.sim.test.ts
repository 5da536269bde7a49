import { fileURLToPath } from 'node:url';
import { type Simulation, simulate } from '@doyen/core/testing';
import { replicated } from '@doyen/room/replicated';
import { build } from 'esbuild';
import { beforeEach, expect, test } from 'vitest';
import { definition, type QuestionRoom } from '../questions.ts';

type Reply = (init: RequestInit) => Response | Promise<Response>;

const { outputFiles } = await build({
  entryPoints: [fileURLToPath(new URL('../host.ts', import.meta.url))],
  bundle: true,
  write: false,
  globalName: 'host',
});

const status = (status: number) => () => new Response('Sorry', { status });
const loginPage = () => new Response('Log in', { headers: { 'content-type': 'text/html' } });
const redirect = () => Object.defineProperty(Response.error(), 'type', { value: 'opaqueredirect' });
const networkError = () => Promise.reject(new TypeError('Failed to fetch'));
const tokenRefused = () => Promise.reject(Object.assign(new Error(), { name: 'SignedOutError' }));
const hang = () => new Promise<never>(() => undefined);
const slowly = (ms: number) => () => sim.sleep(ms).then(() => Response.json({ answer: 'Yes' }));

const onlyPost =
  (reply: Reply): Reply =>
  (init) =>
    init.method === 'POST' ? reply(init) : status(405)();

let sim: Simulation;
let guest: QuestionRoom;
let requests: { member: string; text: string }[];
/** How the API treats a member or a question. It answers all others immediately. */
let replies: Record<string, Reply>;

beforeEach(async () => {
  sim = simulate({ seed: 1, nodes: ['a', 'b', 'c'] });
  requests = [];
  replies = {};

  open('a');
  open('b');
  guest = open('c');
  await sim.run(10_000);
  expect(sim.node('a').leadership.isSelf).toBe(true);
});

test.each([
  { name: 'a 400', reply: status(400), attempts: 1, outcome: 'This question was refused.' },
  { name: 'a 422', reply: status(422), attempts: 1, outcome: 'This question was refused.' },
  { name: 'a 500', reply: status(500), attempts: 6, outcome: 'Yes' },
  { name: 'a network error', reply: networkError, attempts: 6, outcome: 'Yes' },
  { name: 'no response', reply: hang, attempts: 2, outcome: 'Yes' },
])('a question that gets $name delays no other', async ({ reply, attempts, outcome }) => {
  replies = { bad: reply };
  await ask('bad', 0);

  for (let second = 0; second < 58; second += 1) {
    await ask('good', 1000);
    expect(answers()[second + 1]).toBe('Yes');
  }
  expect(sendersOf('bad')).toHaveLength(attempts);
  expect(sendersOf('good')).toHaveLength(58);

  replies = {};
  await sim.run(30_000);
  expect(answers()[0]).toBe(outcome);
});

test.each([
  { name: 'a 401', reply: status(401) },
  { name: 'a 403', reply: status(403) },
  { name: 'an error from the token recipe', reply: tokenRefused },
  { name: 'a login page', reply: loginPage },
  { name: 'a redirect', reply: redirect },
])('a host that gets $name is replaced', async ({ reply }) => {
  replies = { a: reply };
  await ask('question', 25_000);

  expect(answers()).toEqual(['Yes']);
  expect(sendersOf('question')).toEqual(['a', 'a', 'a', 'b']);
});

test.each([
  { name: 'a network error', reply: networkError, withinMs: 40_000 },
  { name: "its proxy's 502", reply: status(502), withinMs: 40_000 },
  { name: 'a 429', reply: status(429), withinMs: 40_000 },
  { name: 'no response', reply: hang, withinMs: 130_000 },
])('a host that alone gets $name is replaced', async ({ reply, withinMs }) => {
  replies = { a: reply };
  await ask('question', 0);
  await sim.runUntil(() => answers()[0] === 'Yes', { withinMs });
  expect(sendersOf('question').at(-1)).toBe('b');
});

test.each([
  { name: 'a 500', reply: status(500), withinMs: 45_000 },
  { name: 'a network error', reply: networkError, withinMs: 45_000 },
  { name: 'no response', reply: hang, withinMs: 140_000 },
])('a host that gets $name only for POST is replaced', async ({ reply, withinMs }) => {
  replies = { a: onlyPost(reply) };
  await ask('question', 0);
  await sim.runUntil(() => answers()[0] === 'Yes', { withinMs });
  expect(sendersOf('question').at(-1)).toBe('b');
});

test('questions that keep arriving reach the only host whose POST works', async () => {
  replies = { a: onlyPost(status(500)), b: onlyPost(status(500)) };
  for (let count = 0; count < 30; count += 1) await ask('question', 3000);
  expect(answers()).toEqual(Array(30).fill('Yes'));
});

test.each([
  { name: 'in a quiet room', next: undefined },
  { name: 'between questions that are answered', next: 'good' },
  { name: 'as do all that follow it', next: 'bad' },
])('a question that fails everywhere, $name, rarely moves the job', async ({ next }) => {
  const { leadership } = sim.node('c');
  const { epoch } = leadership;
  replies = { bad: status(500) };
  await ask('bad', 0);

  for (let minute = 0; minute < 20; minute += 1) {
    await sim.run(59_000);
    if (next) await ask(next, 1000);
    if (next === 'good') expect(answers().at(-1)).toBe('Yes');
  }

  expect(new Set(sendersOf('bad'))).toEqual(new Set(['a', 'b', 'c']));
  // Once for each member, and then every ten minutes.
  expect(leadership.epoch - epoch).toBeLessThanOrEqual(4);
});

test('a host whose POST still fails after an outage is replaced again', async () => {
  replies = { question: status(500) };
  await ask('question', 180_000);

  replies = { [String(sim.node('c').leadership.current?.id)]: onlyPost(status(500)) };
  await sim.runUntil(() => answers()[0] === 'Yes', { withinMs: 630_000 });
});

test('a sole host keeps its job while a question fails', async () => {
  await Promise.all([sim.node('a').leave(), sim.node('b').leave(), sim.run(5000)]);
  const { leadership } = sim.node('c');
  const { epoch } = leadership;

  replies = { bad: status(500) };
  await ask('bad', 180_000);
  expect(leadership).toMatchObject({ isSelf: true, epoch });
});

test('a host is replaced although new questions keep arriving', async () => {
  replies = { a: networkError };
  for (let count = 0; count < 15; count += 1) await ask('question', 3000);
  expect(answers()).toEqual(Array(15).fill('Yes'));
});

test.each([
  { name: 'the network', count: 1, failing: ['a', 'b', 'c'], reply: networkError, cycleMs: 10_000 },
  { name: 'the network', count: 5, failing: ['a', 'b', 'c'], reply: networkError, cycleMs: 10_000 },
  { name: 'a hung API', count: 1, failing: ['a', 'b', 'c'], reply: hang, cycleMs: 40_000 },
  {
    name: "the API's backend",
    count: 5,
    failing: ['question'],
    reply: status(503),
    cycleMs: 10_000,
  },
])('an outage of $name adds no requests to the retries of $count', async (outage) => {
  const { count, failing, reply, cycleMs } = outage;
  replies = Object.fromEntries(failing.map((name) => [name, reply]));
  for (let asked = 0; asked < count; asked += 1) await ask('question', 0);

  for (let minute = 1; minute <= 20; minute += 1) {
    await sim.run(60_000);
    expect(requests.length).toBeLessThanOrEqual(count * Math.ceil((minute * 60_000) / cycleMs));
  }
  expect(sim.node('c').leadership.epoch).toBeLessThan(15);

  replies = {};
  await sim.runUntil(() => answers().every((answer) => answer === 'Yes'), { withinMs: 60_000 });
});

test('a question that fails in a quiet room neither moves the job nor delays the next', async () => {
  replies = { bad: networkError };
  await ask('bad', 0);
  for (let count = 1; count <= 8; count += 1) {
    await sim.run(36_000);
    await ask('good', 1000);
    expect(answers()[count]).toBe('Yes');
  }
  expect(new Set(requests.map(({ member }) => member))).toEqual(new Set(['a']));
});

test('a host that is offline for 15 s keeps the job', async () => {
  replies = { a: networkError };
  await ask('question', 15_000);
  replies = {};
  await sim.runUntil(() => answers()[0] === 'Yes', { withinMs: 20_000 });
  expect(sendersOf('question')).toEqual(['a', 'a', 'a']);
});

test('retries stay slow while everyone is signed out, until one member logs in', async () => {
  replies = { question: status(401) };
  await ask('question', 120_000);
  expect(requests.length).toBeLessThanOrEqual(15);

  replies = { a: status(401), b: status(401) };
  await sim.runUntil(() => answers()[0] === 'Yes', { withinMs: 600_000 });
});

test('an offline guest records no failure over the real answer', async () => {
  replies = { a: slowly(5000), c: networkError };
  await ask('question', 1000);
  sim.net.partition([['a', 'b'], ['c']]);
  await sim.run(40_000);
  expect(sendersOf('question')).toContain('c');
  expect(answers()).toEqual([undefined]);

  sim.net.heal();
  await sim.run(20_000);
  expect(answers()).toEqual(['Yes']);
});

test('a request outlives the term that a returning guest ends', async () => {
  const { leadership } = sim.node('a');
  replies = { a: slowly(25_000) };
  sim.net.partition([['a', 'c'], ['b']]);
  await sim.run(40_000);
  await ask('question', 1000);
  const { epoch } = leadership;

  sim.net.heal();
  await sim.run(20_000);
  expect(leadership.epoch).toBeGreaterThan(epoch);

  await sim.run(5000);
  expect(answers()).toEqual(['Yes']);
  expect(sendersOf('question')).toEqual(['a']);
});

/** Runs a member's own copy of the job's module, in virtual time. */
function open(member: string): QuestionRoom {
  const globals = {
    fetch: (url: string, init: RequestInit) => fetchAs(userIn(url), init),
    setTimeout: (callback: () => void, ms: number) => sim.sleep(ms).then(callback),
    AbortSignal: { timeout },
    console: { warn: () => undefined },
  };
  const load = new Function(...Object.keys(globals), `${outputFiles[0]?.text} return host;`);
  const { answerQuestions } = load(...Object.values(globals));

  const node = sim.node(member);
  const { initial, ...options } = definition;
  const room = replicated(node, 'questions', initial, { ...options, user: member });
  void node.leadership.lead((term) => answerQuestions(room, term));
  return Object.assign(room, { node }) as QuestionRoom;
}

/** The server needs the page's user, to refuse a tab that now has another person's cookie. */
function userIn(url: string): string {
  return String(new URL(url, 'http://localhost').searchParams.get('user'));
}

function fetchAs(member: string, init: RequestInit): Promise<Response> {
  const { body, signal } = init;
  const text = String(body);
  requests.push({ member, text });

  const reply = replies[member] ?? replies[text] ?? slowly(0);
  return new Promise((resolve, reject) => {
    signal?.addEventListener('abort', () => reject(signal.reason));
    Promise.resolve(reply(init)).then(resolve, reject);
  });
}

function timeout(ms: number): AbortSignal {
  const controller = new AbortController();
  void sim.sleep(ms).then(() => controller.abort());
  return controller.signal;
}

async function ask(text: string, waitMs: number): Promise<void> {
  void guest.actions.ask(text);
  await sim.run(waitMs);
}

function answers(): (string | undefined)[] {
  return guest.value.questions.map(({ answer }) => answer);
}

function sendersOf(question: string): string[] {
  return requests.filter(({ text }) => text === question).map(({ member }) => member);
}
