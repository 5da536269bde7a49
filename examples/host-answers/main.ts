import { joinRoom, secretFromUrl } from '@doyen/room';
import { attempt, element } from '../common/page.ts';
import { answerQuestions } from './host.ts';
import { definition } from './questions.ts';

const room = await joinRoom({
  ...definition,
  cluster: 'questions',
  secret: secretFromUrl(), // the page's link is now the invitation
  signaling: `${location.origin.replace('http', 'ws')}/v1`,
});

void room.node.leadership.lead((term) => answerQuestions(room, term));

room.subscribe(showQuestions);
room.node.leadership.addEventListener('change', showRole);
showRole();

element('form').onsubmit = (event) => {
  event.preventDefault();
  const input = element<HTMLInputElement>('input');
  attempt(() => room.actions.ask(input.value));
  input.value = '';
};
element<HTMLButtonElement>('button').disabled = false;

function showQuestions(): void {
  const rows = room.preview.questions.flatMap(({ text, answer }) => [
    Object.assign(document.createElement('dt'), { textContent: text }),
    Object.assign(document.createElement('dd'), { textContent: answer ?? 'Thinking…' }),
  ]);
  element('dl').replaceChildren(...rows);
}

function showRole(): void {
  const { isSelf } = room.node.leadership;
  const line = element('#status');
  line.textContent = isSelf ? 'This tab is the host, and calls the API.' : 'This tab is a guest.';
  line.setAttribute('data-leader', String(isSelf));
}
