import { indexedDbJournal } from '@doyen/core/internal';
import { shared, sharedFeed } from '@doyen/core/shared';
import { browserKey, join } from '@doyen/core/tabs';
import { blockFor } from '../../../../../test-support/in-page/block.ts';
import { joinRoom } from '../../../src/index.ts';
import { replicated } from '../../../src/replicated/index.ts';

const SECRET = 'YdWHEXBTahrezloi1IDnDi-KFohfb1xuS0pToVdcL6o';

const actions = {
  add(texts: string[], text: string) {
    texts.push(text);
  },
};

/** Everything that Doyen has logged. A fault is logged unless it has a listener. */
const warnings: string[] = [];
console.warn = (...parts: unknown[]) => void warnings.push(parts.join(' '));

const page = {
  warnings,
  blockFor,
  browserKey,
  indexedDbJournal,
  join,
  shared,
  sharedFeed,

  room: (options: { user?: string; persist?: boolean } = {}) =>
    joinRoom({
      cluster: 'texts',
      secret: SECRET,
      signaling: `ws://${location.host}/v1`,
      initial: [] as string[],
      actions,
      ...options,
    }),

  async amongTabs() {
    const state = replicated(await join({ cluster: 'texts' }), 'texts', [] as string[], {
      actions,
    });
    await state.ready();
    return state;
  },
};

export type PlatformPage = typeof page;

Object.assign(globalThis, { page });
