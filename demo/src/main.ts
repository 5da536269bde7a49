import type { DoyenNode } from '@doyen/core';
import { site } from '#site';
import { readAddress } from './address.ts';
import { type Progress, progressOf } from './computation/progress.ts';
import { Page } from './page.ts';
import { Tab } from './tab.ts';
import { ignoreDoubleClicks } from './view/double-click.ts';
import { offerPrivateRoom, showRoomLink } from './view/private-room.ts';

declare global {
  /** This tab's node. "Join again" replaces it. */
  var doyen: DoyenNode | undefined;
  var doyenDemo: { progress(): Progress };
}

await site.start();

let tab: Tab | null = null;
/** A second press of “Join again” would otherwise start a second node. */
let isJoining = false;
const page = new Page({ joinAgain: () => void join() });
ignoreDoubleClicks();
if (site.linkForOthers) offerPrivateRoom();

globalThis.doyenDemo = { progress: () => progressOf(tab?.computation.job) };

async function join(): Promise<void> {
  if (isJoining) return;
  isJoining = true;
  const old = tab;
  tab = null;
  await old?.node.leave();
  try {
    const address = readAddress(new URL(location.href));
    tab = await Tab.join(address);
    globalThis.doyen = tab.node;
    page.show(tab);
    if (address.secret !== null) void site.linkForOthers?.().then(showRoomLink);
  } catch (error) {
    page.showFailure(error);
  }
  isJoining = false;
}

addEventListener('hashchange', () => location.reload());
void join();
