import type { DoyenNode } from '@doyen/core';
import type { DoyenProvider } from '@doyen/yjs';

/** Lets this person choose a name, and lists everyone who is here. */
export function showPeople(node: DoyenNode, { awareness }: DoyenProvider) {
  const input = document.getElementById('name') as HTMLInputElement;
  const list = document.getElementById('people') as HTMLElement;

  function introduce() {
    const name = input.value.trim() || `Guest ${awareness.clientID % 1000}`;
    const cursor = { name, color: colorOf(name), colorLight: colorOf(name, 0.25) };
    node.setMeta(name);
    awareness.setLocalStateField('user', cursor);
  }

  function render() {
    const present = node.members.filter(({ status }) => status === 'alive');
    const items = present.map(({ id, meta = 'Guest' }) => {
      const item = document.createElement('li');
      item.textContent = id === node.leadership.current?.id ? `${meta} · leader` : `${meta}`;
      item.style.backgroundColor = colorOf(`${meta}`);
      return item;
    });
    list.replaceChildren(...items);
  }

  for (const change of ['join', 'update', 'suspect', 'alive', 'leave'] as const) {
    node.addEventListener(`member${change}`, render);
  }
  node.leadership.addEventListener('change', render);

  input.value = localStorage.getItem('name') ?? '';
  input.onchange = () => {
    localStorage.setItem('name', input.value);
    introduce();
  };
  introduce();
  render();
}

function colorOf(name: string, opacity = 1) {
  const hue = [...name].reduce((hash, letter) => ((hash + letter.charCodeAt(0)) * 31) % 359, 0);
  return `oklch(52% 0.14 ${hue} / ${opacity})`;
}
