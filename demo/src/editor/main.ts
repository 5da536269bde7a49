import { networkProblem } from '../network-probe.ts';
import { explain } from '../view/explain.ts';
import { readEditorAddress } from './address.ts';
import { EditorPage } from './editor-page.ts';
import { Replica } from './replica.ts';

declare global {
  /** Exposed for the console and for tests. */
  var doyenText: Replica | undefined;
}

const page = new EditorPage();

async function open(): Promise<void> {
  try {
    const replica = await Replica.open(readEditorAddress(new URL(location.href)));
    globalThis.doyen = replica.node;
    globalThis.doyenText = replica;
    page.show(replica);
  } catch (error) {
    page.showFailure(explain(error));
  }
}

addEventListener('hashchange', () => location.reload());
void open();
void networkProblem().then((problem) => page.showProblem(problem));
