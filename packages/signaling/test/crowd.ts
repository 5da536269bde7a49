import * as fc from 'fast-check';
import { HubDriver } from './hub-driver.ts';

const awkward = ['__proto__', 'constructor', 'prototype', 'toString', 'room', 'room1', 'rооm', ''];
const roomName = fc.oneof(
  fc.constantFrom(...awkward),
  fc.string({ unit: 'binary', maxLength: 70 }),
);

export type Act =
  | { readonly do: 'enter' | 'bye' | 'drop' | 'resume' | 'takeover'; readonly at: number }
  | { readonly do: 'signal'; readonly at: number; readonly to: number }
  | { readonly do: 'pass'; readonly ms: number };

const at = fc.nat(7);
const act: fc.Arbitrary<Act> = fc.oneof(
  fc.record({ do: fc.constantFrom('enter', 'bye', 'drop', 'resume', 'takeover'), at }),
  fc.record({ do: fc.constant('signal' as const), at, to: at }),
  fc.record({ do: fc.constant('pass' as const), ms: fc.nat(40_000) }),
);

/** Effectively disables the per-address join limit. */
export const CROWD_LIMITS = { joinsPerIpPerMin: 1_000_000 };

/** A user who connects and disconnects repeatedly. */
interface Person {
  readonly room: string;
  socket: string | undefined;
  peer: string;
  resume: string;
}

/** Simulates eight users randomly joining and leaving the given rooms. */
export class Crowd {
  readonly driver: HubDriver;
  readonly people: Person[];
  readonly roomOfSocket = new Map<string, string>();
  readonly roomOfPeer = new Map<string, string>();
  /** Every signal sent. */
  readonly signals: { readonly from: string; readonly to: string; readonly data: string }[] = [];
  #sockets = 0;

  constructor(rooms: readonly string[], driver = new HubDriver(CROWD_LIMITS)) {
    this.driver = driver;
    this.people = Array.from({ length: 8 }, (_, i) => ({
      room: rooms[i % rooms.length] ?? '',
      socket: undefined,
      peer: '',
      resume: '',
    }));
  }

  play(acts: readonly Act[]): void {
    for (const step of acts) this.#step(step);
  }

  #step(step: Act): void {
    if (step.do === 'pass') {
      this.#pass(step.ms);
      return;
    }
    const person = this.people[step.at];
    if (person === undefined) return;
    if (step.do === 'signal') this.#signal(person, this.people[step.to]);
    else if (step.do === 'takeover') this.#enter(person, true);
    else if (person.socket === undefined) {
      if (step.do === 'enter' || step.do === 'resume') this.#enter(person, step.do === 'resume');
    } else if (step.do === 'bye' || step.do === 'drop') this.#go(person, person.socket, step.do);
  }

  /** Clients ping every 25 s. */
  #pass(ms: number): void {
    for (let leftMs = ms; leftMs > 0; leftMs -= 25_000) {
      this.driver.pass(Math.min(leftMs, 25_000));
      for (const { socket } of this.people) if (socket !== undefined) this.driver.ping(socket);
    }
  }

  #enter(person: Person, isResume: boolean): void {
    const socket = `socket-${++this.#sockets}`;
    const { room, resume } = person;
    this.roomOfSocket.set(socket, room);
    const fields = isResume && resume !== '' ? { room, resume } : { room };
    const entered = this.driver.enter(socket, fields);
    const isTwin = person.socket !== undefined && !this.driver.closed.has(person.socket);
    if (isTwin && person.socket !== undefined) this.driver.drop(person.socket);
    Object.assign(person, entered, { socket });
    this.roomOfPeer.set(entered.peer, room);
  }

  #go(person: Person, socket: string, how: 'bye' | 'drop'): void {
    if (how === 'bye') this.driver.send(socket, { type: 'bye' });
    else this.driver.drop(socket);
    person.socket = undefined;
  }

  #signal(from: Person, to: Person | undefined): void {
    if (from.socket === undefined || to === undefined || to.peer === '') return;
    const data = `${this.signals.length}`;
    this.signals.push({ from: from.peer, to: to.peer, data });
    this.driver.send(from.socket, { type: 'signal', to: to.peer, data, from: to.peer });
  }
}

/** Room names, including edge cases. */
export const rooms = fc.uniqueArray(roomName, { minLength: 1, maxLength: 4 });
export const acts = fc.array(act, { maxLength: 60 });
