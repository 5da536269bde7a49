import type { Term } from '@doyen/room';
import { canUseApi, fetchAnswer } from './api.ts';
import type { Question, QuestionRoom } from './questions.ts';

// These are outside the job, or a restart would repeat the requests that are still running.
const busy = new Set<string>();
const failures = new Map<string, number>(); // by question, since the API last answered any
let isCutOff = false;

export async function answerQuestions(room: QuestionRoom, { signal, sleep }: Term) {
  let isSignedOut = false;

  async function send(question: Question) {
    try {
      const answer = await fetchAnswer(room.user, question);
      failures.clear();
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
  async function checkHost() {
    failures.clear();
    if (await canUseApi(room.user)) return;
    isCutOff = true;
    setTimeout(() => (isCutOff = false), 20_000);
  }

  await room.ready({ signal }); // a saved copy may lack the latest answers
  while (!room.isOutdated) {
    // If the job keeps throwing, another member takes over.
    if (isSignedOut) throw new Error('The host is signed out');
    if (isCutOff) throw new Error('The host cannot use the API');

    for (const question of room.value.questions) {
      if (question.answer !== undefined || busy.has(question.id)) continue;
      busy.add(question.id);
      const attempt = failures.get(question.id) === 2 ? checkHost() : send(question);
      void attempt.then(() => setTimeout(() => busy.delete(question.id), 10_000)); // allows a retry
    }
    await sleep(500);
  }
}
