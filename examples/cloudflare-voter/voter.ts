import { combine, join } from '@doyen/core';
import { indexedDbStore } from '@doyen/core/store';
import { websocket } from '@doyen/core/websocket';
import { webrtc } from '@doyen/webrtc';
import { attempt, element, listItem } from '../common/page.ts';
import { openTickets, VOTERS } from './tickets.js';

const query = new URLSearchParams(location.search);
const secret = new URLSearchParams(location.hash.slice(1)).get('room') ?? '';
const id = query.get('id') ?? 'ada';
element('h1').textContent = document.title = `Tickets: ${id}`;

// The direct link keeps the two browsers together while the Durable Object is down.
const transport = combine(
  websocket({ url: `ws://${location.hostname}:${query.get('port') ?? 8790}`, secret }),
  webrtc({ signaling: `ws://${location.host}/v1`, secret }),
);
const node = await join({ ...VOTERS, id, transport, store: indexedDbStore() });
const tickets = openTickets(node);

function render(): void {
  const { current } = node.leadership;
  element('#status').textContent =
    current && tickets.isReady
      ? `${current.id} leads. Tickets issued: ${tickets.value.issued}.`
      : 'Waiting for the other voters…';
}

tickets.subscribe(render);
node.leadership.addEventListener('change', render);

const button = element<HTMLButtonElement>('button');
button.disabled = false;
button.onclick = () =>
  attempt(async () => element('#list').append(listItem(`Ticket ${await tickets.actions.take()}`)));
