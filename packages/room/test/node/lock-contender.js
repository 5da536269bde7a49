// Competes for the locks of several folders, and reports each one that it wins.
import { FolderLock } from '../../src/node/folder-lock.ts';

let isClosing = false;
let attempts = [];
const user = {
  operation: 'createRoomServer()',
  isClosing: () => isClosing,
  onError: console.error,
};

async function compete(folder) {
  await new FolderLock(folder, user).acquire();
  process.send({ type: 'won', folder });
}

function ignoreDefeat(error) {
  if (!error.message.includes('another process')) throw error;
}

process.on('message', async ({ type, folders }) => {
  isClosing = type === 'give-up';
  if (isClosing) {
    await Promise.all(attempts);
    process.send({ type: 'idle' });
  } else {
    attempts = folders.map((folder) => compete(folder).catch(ignoreDefeat));
  }
});
process.send({ type: 'idle' });
