import { joinRoom } from '../../../src/join-room.ts';

export interface Visit {
  readonly cluster?: string;
  readonly user?: string;
  readonly token?: string;
  readonly secret?: string;
}

const open = ({ token = 'valid', ...visit }: Visit) =>
  joinRoom({
    cluster: 'room',
    ...visit,
    token: () => token,
    signaling: `ws://${location.host}/v1`,
    initial: [] as string[],
    actions: { add: (list, item: string) => list.push(item) },
  });

let room: Awaited<ReturnType<typeof open>>;

const page = {
  async join(visit: Visit): Promise<readonly string[]> {
    room = await open(visit);
    return room.value;
  },
  add: (item: string) => room.actions.add(item),
  value: () => room.value,
  memberCount: () => room.node.members.length,
};

export type LogoutPage = typeof page;

Object.assign(globalThis, { page });
