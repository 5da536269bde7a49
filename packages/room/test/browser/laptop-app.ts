import { joinRoom, type Room } from '../../src/index.ts';

const actions = { add: (draft: { count: number }) => ++draft.count };
let room: Room<{ count: number }, typeof actions>;

const app = {
  async join(signaling: string): Promise<void> {
    room = await joinRoom({
      cluster: 'laptop',
      signaling,
      secret: 'none',
      initial: { count: 0 },
      actions,
      overwrite: ['add'],
    });
    await room.ready();
  },
  add: () => room.actions.add(),
  count: () => room.value.count,
  isLeader: () => room.node.leadership.isSelf,
  memberCount: () => room.node.members.length,
};

Object.assign(globalThis, { app });
