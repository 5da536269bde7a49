import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { createSignalingServer } from '@doyen/signaling/node';

/** Holds promises, because a new host can repeat a request that is still running. */
const answers = new Map<string, Promise<string>>();

/** Introduces the browsers to each other. It never sees the state. */
export function attach(server: Server): void {
  const { STUN } = process.env; // needed outside a private network
  createSignalingServer(STUN ? { iceServers: [{ urls: STUN }] } : {}).attach(server);
}

/** Stands in for a slow API, such as a language model. */
export function handle(request: IncomingMessage, response: ServerResponse): void {
  if (request.method !== 'POST') {
    response.writeHead(405).end();
    return;
  }

  // Reading the body fails if the host closes while it is sending.
  respond(request, response).catch(() => response.destroy());
}

async function respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const id = String(request.headers['idempotency-key']);
  const question = await text(request);

  if (/\bhang\b/i.test(question)) return;
  if (/\brefuse\b/i.test(question)) response.writeHead(400).end();
  else if (/\bfail\b/i.test(question)) response.writeHead(500).end();
  else response.end(JSON.stringify({ answer: await answerOnce(id) }));
}

function answerOnce(id: string): Promise<string> {
  const answer = answers.get(id) ?? think();
  answers.set(id, answer);
  return answer;
}

async function think(): Promise<string> {
  await sleep(3000);
  return `I am ${Math.round(50 + Math.random() * 49)}% sure that the answer is yes.`;
}
