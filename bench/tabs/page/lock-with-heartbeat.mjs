/**
 * A Web Lock with the heartbeat that its user would add. The next tab in line pings the leader,
 * which needs no timer to answer, and steals the lock after 3 s without an answer. The leader
 * releases the lock before its page is frozen or cached.
 */
export function lockWithHeartbeat(name, { led, lost }, startInterval) {
  const channel = new BroadcastChannel(name);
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
      stopInterval();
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
    const stopInterval = startInterval(() => {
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
}

/** Chromium runs this only once a minute after the page has been hidden for five minutes. */
export function pageInterval(callback, ms) {
  const timer = setInterval(callback, ms);
  return () => clearInterval(timer);
}

/** Browsers do not throttle a worker's timers. */
export function workerInterval(callback, ms) {
  const script = new Blob([`setInterval(() => postMessage(0), ${ms})`], {
    type: 'text/javascript',
  });
  const worker = new Worker(URL.createObjectURL(script));
  worker.onmessage = callback;
  return () => worker.terminate();
}
