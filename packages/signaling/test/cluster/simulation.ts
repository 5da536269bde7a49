import { createHash } from 'node:crypto';
import { View } from '../../src/client/view.ts';
import { SharedHub } from '../../src/cluster/shared-hub.ts';
import { type Effect, type LogEvent, resolveLimits } from '../../src/hub/hub.ts';
import {
  type PeerInfo,
  parseServerMessage,
  type ServerMessage,
} from '../../src/protocol/protocol.ts';
import { FakeBroker } from './fake-broker.ts';

const GIVE_UP_MS = 10_000;

/** A client that reconnects to a different instance whenever its socket closes. */
export class Person {
  readonly room: string;
  socket: Socket | undefined;
  peer: string | undefined;
  resume: string | undefined;
  view = new View();
  readonly signals: string[] = [];
  readonly errors: ServerMessage[] = [];
  /** Simulates a full send buffer, so that signals are dropped. */
  isSlow = false;
  /** The close codes received so far. */
  readonly closed: number[] = [];

  constructor(room: string) {
    this.room = room;
  }

  get present(): string[] {
    const here = [...this.view.peers.values()].filter(({ away }: PeerInfo) => !away);
    return here.map(({ peer }) => peer).sort();
  }
}

interface Socket {
  readonly person: Person;
  readonly openedAt: number;
}

/** An in-memory server instance. */
export class Instance {
  readonly name: string;
  readonly hub: SharedHub<Socket>;
  readonly errors: unknown[] = [];
  readonly log: LogEvent[] = [];
  readonly sockets = new Set<Socket>();
  readonly #clock: { readonly now: number };

  /** The id by which other instances know this one. */
  get id(): string {
    return `${this.name}-1`;
  }

  constructor(name: string, broker: FakeBroker, clock: { readonly now: number }) {
    this.name = name;
    this.#clock = clock;
    let ids = 0;
    this.hub = new SharedHub<Socket>({
      limits: resolveLimits({ joinsPerIpPerMin: 1_000_000 }),
      randomId: () => `${name}-${++ids}`,
      digest: (text) => createHash('sha256').update(text).digest('hex'),
      backplane: broker.backplane(name),
      now: () => clock.now,
      apply: (effects) => this.apply(effects),
      onError: (error) => this.errors.push(error),
      log: (event) => this.log.push(event),
    });
  }

  connect(person: Person): void {
    const socket = { person, openedAt: this.#clock.now };
    person.socket = socket;
    this.sockets.add(socket);
    const { now } = this.#clock;
    this.apply(this.hub.open(socket, { room: person.room, address: 'here', now }));
  }

  send(person: Person, message: unknown): void {
    if (person.socket === undefined) throw new Error('no socket');
    this.apply(this.hub.message(person.socket, JSON.stringify(message), this.#clock.now));
  }

  lose(socket: Socket, code = 1006): void {
    this.sockets.delete(socket);
    if (socket.person.socket === socket) socket.person.socket = undefined;
    this.apply(this.hub.close(socket, code, this.#clock.now));
  }

  apply(effects: readonly Effect<Socket>[]): void {
    for (const effect of effects) {
      const { socket } = effect;
      if (!this.sockets.has(socket)) continue;
      if (effect.type === 'send' && effect.signal && socket.person.isSlow)
        this.apply(this.hub.unsent(socket, effect.signal));
      else if (effect.type === 'send') this.#receive(socket, effect.text);
      else if (effect.type === 'close') {
        socket.person.closed.push(effect.code);
        this.lose(socket, effect.code);
      } else this.apply(this.hub.authorized(socket, { isAllowed: true }, this.#clock.now));
    }
  }

  #receive({ person }: Socket, text: string): void {
    const message = parseServerMessage(text);
    switch (message?.type) {
      case 'welcome':
        this.send(person, { type: 'hello', ...(person.resume && { resume: person.resume }) });
        return;
      case 'ready':
        person.peer = message.peer;
        person.resume = message.resume;
        person.view = new View();
        person.view.replace(message.peers);
        return;
      case 'peers':
        person.view.replace(message.peers);
        return;
      case 'joined':
      case 'away':
      case 'back':
      case 'left':
        person.view.apply(message);
        return;
      case 'signal':
        person.signals.push(message.data);
        return;
      case 'error':
        person.errors.push(message);
        return;
    }
  }
}

/** Instances that share their rooms, and their clients, in virtual time. */
export class Simulation {
  readonly broker = new FakeBroker();
  readonly instances: Instance[] = [];
  readonly people: Person[] = [];
  now = 0;
  #count = 0;
  #turn = 0;

  constructor(count: number) {
    for (let i = 0; i < count; i += 1) this.add();
    this.pass(5);
  }

  add(): Instance {
    const instance = new Instance(`i${this.#count++}`, this.broker, this);
    this.instances.push(instance);
    return instance;
  }

  /** Crashes an instance: its sockets are lost and the others are not notified. */
  kill(instance: Instance): void {
    this.instances.splice(this.instances.indexOf(instance), 1);
    this.broker.cut(instance.name);
    for (const { person } of instance.sockets) person.socket = undefined;
  }

  /** Shuts an instance down gracefully. */
  close(instance: Instance): void {
    this.instances.splice(this.instances.indexOf(instance), 1);
    instance.apply(instance.hub.shutdown(0));
    this.broker.deliver();
    this.broker.cut(instance.name);
  }

  enter(room: string, at?: Instance): Person {
    const person = new Person(room);
    this.people.push(person);
    (at ?? this.#next())?.connect(person);
    this.broker.deliver();
    return person;
  }

  leave(person: Person): void {
    this.people.splice(this.people.indexOf(person), 1);
    const { socket } = person;
    if (socket) this.instances.find(({ sockets }) => sockets.has(socket))?.lose(socket, 1000);
    this.broker.deliver();
  }

  /** The instances whose hubs hold members of this room. */
  ownersOf(room: string): Instance[] {
    const peers = this.people.filter((one) => one.room === room).map(({ peer }) => peer ?? '');
    return this.instances.filter(({ name }) => peers.some((peer) => peer.startsWith(`${name}-`)));
  }

  /** Advances time. Running instances sweep, and disconnected clients reconnect. */
  pass(seconds: number): void {
    for (let i = 0; i < seconds; i += 1) {
      this.now += 1_000;
      for (const instance of this.instances) {
        if (this.broker.isPaused(instance.name)) continue;
        instance.apply(instance.hub.sweep(this.now));
        this.broker.deliver();
      }
      for (const person of this.people) this.#comeBack(person);
      this.broker.deliver();
    }
  }

  /** Describes each client whose peer list is wrong. */
  get mistakes(): string[] {
    return this.people.flatMap((person) => {
      const others = this.people.filter((one) => one.room === person.room && one !== person);
      const present = others.map(({ peer }) => peer).sort();
      const isRight = person.socket !== undefined && String(person.present) === String(present);
      return isRight ? [] : [`${person.peer} sees ${person.present}, not ${present}`];
    });
  }

  #comeBack(person: Person): void {
    const { socket } = person;
    const isStuck = socket && !person.peer && this.now - socket.openedAt >= GIVE_UP_MS;
    if (isStuck) this.instances.find(({ sockets }) => sockets.has(socket))?.lose(socket);
    if (person.socket !== undefined) return;
    person.peer = undefined;
    this.#next()?.connect(person);
  }

  #next(): Instance | undefined {
    const awake = this.instances.filter(({ name }) => !this.broker.isPaused(name));
    this.#turn += 1;
    return awake[this.#turn % awake.length];
  }
}
