import { SERVER_ID } from '@doyen/core/internal';
import { LATEST_VERSION } from './application.ts';
import type { World } from './world.ts';

export type Fault = keyof typeof FAULTS;

/** Prefers the leader. At least one node must be awake. */
export const pickVictim = (world: World): string =>
  (world.chance(0.6) && world.leader) || world.pick(world.sim.awake);

const onVictim = (inject: (world: World, id: string) => unknown) => (world: World) => {
  if (world.sim.awake.length > 0) inject(world, pickVictim(world));
};

export const FAULTS = {
  crash: onVictim(({ sim }, id) => sim.crash(id)),
  restart: onVictim(({ sim }, id) => sim.restart(id)),
  pause: onVictim(({ sim }, id) => sim.pause(id)),
  freeze: onVictim(({ sim }, id) => sim.freeze(id)),
  leave: onVictim(({ sim }, id) => sim.leave(id)),
  isolate: onVictim(({ sim }, id) => sim.net.partition([[id]])),
  /** A crash that the signaling server notices. */
  vanish: onVictim(({ sim }, id) => {
    sim.crash(id);
    sim.hint(id, 'away');
  }),
  /** The member only loses its signaling connection. */
  away: onVictim(({ sim }, id) => sim.hint(id, 'away')),
  /** A hot reload, perhaps while a call of the old code is in flight. */
  upgrade: onVictim((world, id) => {
    const application = world.on(id);
    const version = () => Math.min(application.version + 1, LATEST_VERSION);
    void application.call('add');
    world.later(application.node, world.between(0, 40), () => application.open(version()));
  }),
  cut: onVictim((world, from) => {
    for (const to of world.sim.ids)
      if (to !== from && world.chance(0.7)) world.sim.net.cut(from, to, { oneWay: true });
  }),
  /** The member keeps sending, but receives nothing. */
  deafen: onVictim(({ sim }, to) => {
    for (const from of sim.ids) if (from !== to) sim.net.cut(from, to, { oneWay: true });
  }),
  /** At most once, because losing a majority of disks ends the state. */
  wipe: onVictim((world, id) => {
    if (world.hasWiped) return;
    world.hasWiped = true;
    world.disks.delete(id);
    world.sim.restart(id, { amnesia: true });
  }),
  deploy: ({ sim }) => void sim.restart(SERVER_ID),
  outage({ sim }) {
    if (sim.running.includes(SERVER_ID)) sim.crash(SERVER_ID);
  },
  /** Devices reach each other only through the server, as they do without signaling. */
  star({ sim }) {
    const visitors = sim.ids.filter((id) => id !== SERVER_ID);
    for (const a of visitors) for (const b of visitors) if (a < b) sim.net.cut(a, b);
  },
  wake({ sim }) {
    for (const id of sim.running) sim.resume(id);
  },
  revive({ sim }) {
    for (const id of sim.ids) if (!sim.running.includes(id)) sim.restart(id);
  },
  restartAll({ sim }) {
    for (const id of sim.ids) sim.restart(id);
  },
  /** Opens one page on every device that has none. */
  reopen(world) {
    for (const id of world.sim.ids) {
      const { device } = world.on(id).observer;
      if (world.running.every(({ observer }) => observer.device !== device)) world.sim.restart(id);
    }
  },
  /** Unlike after `restart`, the others learn that the old page has gone. */
  reload: onVictim(({ sim }, id) => {
    sim.proof(id);
    sim.restart(id);
  }),
  /** A browser is killed with all of its tabs. */
  kill: onVictim((world, id) => {
    const { device } = world.on(id).observer;
    for (const { node, observer } of world.running)
      if (observer.device === device) world.sim.crash(node.id);
  }),
  forget: onVictim((world, id) => void world.on(id).forget()),
  /** Another tab opens, perhaps next to one that is frozen or closed. */
  sibling(world) {
    if (world.sim.ids.length < 6) world.addNode(world.pick(world.sim.ids));
  },
  join(world) {
    if (world.sim.ids.length < 6) world.addNode();
  },
  resign({ sim, leader }) {
    if (leader) void Promise.allSettled([sim.node(leader).leadership.resign()]);
  },
  split(world) {
    const sides: [string[], string[], string[]] = [[], [], []];
    for (const id of world.sim.ids) sides[world.pick([0, 0, 1, 1, 2])].push(id);
    world.sim.net.partition(sides);
  },
  shatter: ({ sim }) => sim.net.partition(sim.ids.map((id) => [id])),
  heal: ({ sim }) => sim.net.heal(),
  noise(world) {
    const { net } = world.sim;
    net.loss(world.pick([0, 0.05, 0.2]));
    net.duplicate(world.pick([0, 0.1]));
    net.reorder(world.pick([0, 0.1]));
    net.latency([5, world.pick([30, 300])]);
  },
  /** A member's connection, one direction of it or one link changes its speed. */
  congest: onVictim((world, id) => {
    const where = world.pick([
      { node: id },
      { from: id },
      { to: id },
      { from: id, to: world.pick(world.sim.ids) },
    ]);
    world.sim.net.bandwidth(world.pick([100, 400, 1000, Infinity]), where);
  }),
  reconnect: onVictim((world, id) => world.sim.net.reconnect(id, world.pick(world.sim.ids))),
  disk(world) {
    world.areDisksFailing = !world.areDisksFailing;
  },
  voters(world) {
    if (!world.leader) return;
    const { voters } = world.sim.node(world.leader);
    const ids = voters.config?.voters.map(({ id }) => id) ?? [];
    const others = world.sim.ids.filter((id) => !ids.includes(id));
    if (ids.length > 3) void Promise.allSettled([voters.remove(world.pick(ids))]);
    else if (others.length > 0) void Promise.allSettled([voters.add(world.pick(others))]);
  },
} satisfies Record<string, (world: World) => void>;
