// The board's page, with a server in place of signaling. Unlike the demo, it has React's
// development build, in which StrictMode mounts everything twice.
import { boardSecret } from '../board.ts';
import { mount } from '../main.tsx';

const server = String(new URLSearchParams(location.search).get('server'));
const props = { secret: boardSecret(), server, name: 'Ada', invitation: location.href };
mount(document.body, props, (error) => document.body.append(String(error)));
