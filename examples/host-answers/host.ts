import type { Term } from '@doyen/room';
import { fetchAnswer } from './api.ts';
import type { Question, QuestionRoom } from './questions.ts';

// This is outside the job, or a restart would repeat the requests that are still running.
const busy = new Set<string>();

export async function answerQuestions(room: QuestionRoom, { signal, sleep }: Term) {
  let isSignedOut = false;

  async function send(question: Question) {
    busy.add(question.id);
    try {
      const answer = await fetchAnswer(room.user, question);
      await room.actions.answer({ id: question.id, answer });
    } catch (error) {
      if ((error as Error).name === 'SignedOutError') isSignedOut = true;
      else console.warn(error);
    }
    setTimeout(() => busy.delete(question.id), 10_000); // allows a retry
  }

  await room.ready({ signal }); // a saved copy may lack the latest answers
  while (!room.isOutdated) {
    for (const question of room.value.questions) {
      if (question.answer === undefined && !busy.has(question.id)) void send(question);
    }

    await sleep(500);
    if (isSignedOut) throw new Error('The host is signed out'); // another member will take over
  }
}
