import { join } from '@doyen/core/tabs';
import { BroadcastChannel, createLeaderElection } from 'broadcast-channel';
import { Tab } from 'tab-election';
import { lockWithHeartbeat, pageInterval, workerInterval } from './lock-with-heartbeat.mjs';

/**
 * Sets up each library as documented, with its defaults. Calls `led` on gaining leadership and, if
 * the library reports it, `lost` on losing it.
 */
export const contenders = {
  async doyen(name, { led, lost }) {
    const node = await join({ cluster: name });
    void node.leadership.lead(async ({ signal }) => {
      led();
      const ended = new Promise((resolve) => signal.addEventListener('abort', resolve));
      // Report synchronously, because no other task runs before a freeze.
      signal.addEventListener('abort', lost);
      await ended;
    });
    return node;
  },

  /** Uses Web Locks when available, as here. It does not report lost leadership. */
  'broadcast-channel'(name, { led }) {
    const channel = new BroadcastChannel(name);
    const elector = createLeaderElection(channel);
    elector.awaitLeadership().then(led);
    return elector;
  },

  'tab-election'(name, { led, lost }) {
    const tab = new Tab(name);
    tab.waitForLeadership(led).then(lost, lost);
    return tab;
  },

  locks(name, { led, lost }) {
    const forever = new Promise(() => undefined);
    const lead = () => {
      led();
      return forever;
    };
    navigator.locks.request(name, lead).catch(lost);
  },

  'locks-heartbeat': (name, callbacks) => lockWithHeartbeat(name, callbacks, pageInterval),
  'locks-worker': (name, callbacks) => lockWithHeartbeat(name, callbacks, workerInterval),
};
