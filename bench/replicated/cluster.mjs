import { fork } from 'node:child_process';
import { once } from 'node:events';

/** Runs `work` with `processes` Node processes that are connected by loopback WebSockets. */
export async function withCluster({ contender, shape, processes }, work) {
  const ids = [...'abcde'].slice(0, processes);
  const members = ids.map(startMember);
  try {
    const url = await members[0].ask('listen');
    await Promise.all(members.map(({ id, ask }) => ask('join', { id, ids, url })));
    await askAll(members, 'open', { contender, shape });
    return await work(members);
  } finally {
    await Promise.all(members.map(({ stop }) => stop()));
  }
}

export function askAll(members, ...command) {
  return Promise.all(members.map(({ ask }) => ask(...command)));
}

function startMember(id) {
  const child = fork(new URL('member.mjs', import.meta.url));
  const exited = once(child, 'exit');
  return {
    id,
    async ask(...command) {
      child.send(command);
      const [reply] = await Promise.race([once(child, 'message'), exited]);
      if (!Array.isArray(reply)) throw new Error(`Member ${id} exited during ${command[0]}().`);
      return reply[0];
    },
    async stop() {
      if (child.connected) child.disconnect();
      await exited;
    },
  };
}
