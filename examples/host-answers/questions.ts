import { defineRoom, type Room } from '@doyen/room';

export type Question = { id: string; text: string; answer?: string };
export type QuestionRoom = Room<typeof definition.initial, typeof definition.actions>;

export const definition = defineRoom({
  initial: { questions: [] as Question[] },
  actions: {
    ask(draft, text: string, call) {
      draft.questions.push({ id: call.id, text });
    },
    answer(draft, { id, answer }: { id: string; answer: string }) {
      const question = draft.questions.find((question) => question.id === id);
      if (question) question.answer ??= answer;
    },
  },
  overwrite: ['answer'], // both sides of a merge may have answered
});
