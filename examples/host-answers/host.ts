import type { Term } from '@doyen/room';
import { canUseApi, fetchAnswer } from './api.ts';
import type { Question, QuestionRoom } from './questions.ts';

// These are outside the job, or a restart would repeat the requests that are still running.
const busy = new Set<string>();
const failures = new Map<string, number>(); // by question, since the API last answered any
let isCutOff = false;
let passedOnId: string | undefined; // the last question that this host left to another

export async function answerQuestions(room: QuestionRoom, { signal, sleep }: Term) {
  let isSignedOut = false;
  let handover: { id: string; at: number } | undefined; // unless the API answers first

  async function send(question: Question) {
    try {
      const answer = await fetchAnswer(room.user, question);
      failures.clear();
      handover = undefined;
      await room.actions.answer({ id: question.id, answer });
    } catch (error) {
      if ((error as Error).name === 'SignedOutError') isSignedOut = true;
      else {
        console.warn(error);
        failures.set(question.id, (failures.get(question.id) ?? 0) + 1);
      }
    }
  }

  // Finds out whether the question or this host is at fault. It takes the place of a retry.
  async function checkHost({ id }: Question) {
    failures.clear();
    if (await canUseApi(room.user)) {
      // Only another host can tell. Wait longer the second time, because it may fail everywhere.
      const isRepeat = waiting().some((question) => question.id === passedOnId);
      handover ??= { id, at: room.now + (isRepeat ? 600_000 : 20_000) };
    } else {
      isCutOff = true;
      setTimeout(() => (isCutOff = false), 20_000);
    }
  }

  const waiting = () => room.value.questions.filter(({ answer }) => answer === undefined);

  await room.ready({ signal }); // a saved copy may lack the latest answers
  while (!room.isOutdated) {
    // If the job keeps throwing, another member takes over.
    if (isSignedOut) throw new Error('The host is signed out');
    if (isCutOff) throw new Error('The host cannot use the API');

    const canHandOver = room.node.members.length > 1;
    if (canHandOver && handover && room.now >= handover.at && !busy.has(handover.id)) {
      passedOnId = handover.id; // the next host's attempt takes the place of a retry
      await room.node.leadership.resign();
      signal.throwIfAborted();
    }

    for (const question of waiting()) {
      if (busy.has(question.id)) continue;
      busy.add(question.id);
      const attempt = failures.get(question.id) === 2 ? checkHost(question) : send(question);
      void attempt.then(() => setTimeout(() => busy.delete(question.id), 10_000)); // allows a retry
    }
    await sleep(500);
  }
}
