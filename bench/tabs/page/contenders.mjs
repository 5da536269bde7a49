import { join } from '@doyen/core/tabs';
import { BroadcastChannel, createLeaderElection } from 'broadcast-channel';
import { Tab } from 'tab-election';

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

  /**
   * A Web Lock with the heartbeat that its user would add. The next tab in line pings the leader,
   * which needs no timer to answer, and steals the lock after 3 s without an answer. The leader
   * releases the lock before its page is frozen or cached.
   */
  'locks-heartbeat'(name, { led, lost }) {
    const channel = new globalThis.BroadcastChannel(name);
    let isLeader = false;
    let release;
    let silentSeconds = 0;
    channel.onmessage = ({ data }) => {
      if (data === 'pong') silentSeconds = 0;
      else if (isLeader) channel.postMessage('pong');
    };

    document.addEventListener('freeze', () => {
      if (!isLeader) return;
      isLeader = false;
      lost();
      release();
      document.addEventListener('resume', queue, { once: true });
    });

    function watchLeader(onLeading) {
      const waiting = new AbortController();
      const lead = () => {
        clearInterval(timer);
        isLeader = true;
        led();
        onLeading();
        return new Promise((resolve) => {
          release = resolve;
        });
      };
      const onLoss = () => {
        if (!isLeader) return;
        isLeader = false;
        lost();
        queue();
      };

      silentSeconds = 0;
      const timer = setInterval(() => {
        channel.postMessage('ping');
        if (++silentSeconds !== 3) return;
        waiting.abort();
        navigator.locks.request(name, { steal: true }, lead).catch(onLoss);
      }, 1000);
      navigator.locks.request(name, { signal: waiting.signal }, lead).catch(onLoss);
    }

    // Without this second lock, all waiting tabs would steal the first from each other.
    const queue = () => navigator.locks.request(`${name}/next`, () => new Promise(watchLeader));
    void queue();
    return channel;
  },
};
