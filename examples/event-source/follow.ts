import { feed } from './feed.ts';
import { type Message, readEvents } from './read-events.ts';

/**
 * Passes each event's data to `listener`, until the returned function is called. A tab that has
 * missed events reads from the server itself, until it is in step with the leader again.
 */
export function follow(listener: (data: string) => void): () => void {
  let seen = ''; // the ID of this tab's latest event
  let catchUp: AbortController | undefined;
  let deadline: ReturnType<typeof setTimeout> | undefined;

  function receive({ data, id, after }: Message) {
    if (seen && after !== seen) return; // a repeat, or it follows a gap
    seen = id;
    listener(data);
  }

  function review() {
    const { value, status } = feed.getSnapshot();
    if (!seen || !value) seen = value; // a new tab, or site data was cleared
    if (seen === value || status !== 'ready') stopCatchUp();
    else if (!catchUp) startCatchUp();
  }

  function startCatchUp() {
    catchUp = new AbortController();
    // A request that fails or stalls would block this tab. The next one resumes where it stopped.
    deadline = setTimeout(() => {
      console.warn('Still trying to catch up after another 10 s');
      stopCatchUp();
      review();
    }, 10_000);
    void readEvents(seen, {
      signal: catchUp.signal,
      onMessage(message) {
        receive(message);
        review();
      },
      onError(error, code) {
        const isTemporary = !code || code === 429 || code >= 500;
        if (isTemporary) return console.warn('Still trying to catch up', error);
        console.error('Could not fetch the missed events', error);
        seen = ''; // skips them, or this tab would never get another
        review();
      },
    });
  }

  function stopCatchUp() {
    clearTimeout(deadline);
    catchUp?.abort();
    catchUp = undefined;
  }

  const unsubscribe = feed.subscribe(review);
  const stop = feed.listen(receive);
  return () => {
    unsubscribe();
    stop();
    stopCatchUp();
  };
}
