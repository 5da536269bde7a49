import { useLeader } from '@doyen/react';
import { usePresence } from '@doyen/react/room';
import { useViewport, ViewportPortal } from '@xyflow/react';
import { type CSSProperties, useState } from 'react';
import { Limit } from './limit.tsx';
import { MAX_NAME_LENGTH, toPeople } from './presence.ts';
import { saveName } from './saved-name.ts';
import type { Board } from './use-flow.ts';

/** Sets `--color` to a person's color, which is dark enough for white text. */
export function colorOf(name: string): CSSProperties {
  const hue = [...name].reduce((hash, letter) => (hash * 31 + letter.charCodeAt(0)) % 360, 0);
  return { '--color': `oklch(0.5 0.16 ${hue})` } as CSSProperties;
}

export function Cursors({ board }: { board: Board }) {
  const others = usePresence(board, toPeople);
  const { zoom } = useViewport();
  return (
    <ViewportPortal>
      {others.map(
        ({ id, name, cursor }) =>
          cursor && (
            <div
              key={id}
              className="cursor"
              style={{
                ...colorOf(name),
                translate: `${cursor.x}px ${cursor.y}px`,
                scale: `${1 / zoom}`,
              }}
            >
              <svg viewBox="0 0 20 20" aria-hidden="true">
                <path d="m1 1 17 7-7.5 2.5L8 18z" />
              </svg>
              <span>{name}</span>
            </div>
          ),
      )}
    </ViewportPortal>
  );
}

export function People({ board }: { board: Board }) {
  const { presence, room } = board;
  const others = usePresence(board, toPeople);
  const host = useLeader(room.node);
  const [name, setName] = useState(presence.value.name);
  const rename = (typed: string) => {
    setName(typed);
    presence.update({ name: typed.trim() || 'Anonymous' });
    saveName(presence.value.name);
  };
  const badge = (id: string) => id === host?.id && <span className="badge leader">Host</span>;
  return (
    <ul className="people" aria-label="People">
      <li style={colorOf(presence.value.name)}>
        <span className="dot" />
        <input
          aria-label="Your name"
          placeholder="Anonymous"
          maxLength={MAX_NAME_LENGTH}
          value={name}
          onChange={({ target }) => rename(target.value)}
        />
        {badge(room.node.id)}
        <Limit text={name} maxLength={MAX_NAME_LENGTH} />
      </li>
      {others.map((person) => (
        <li key={person.id} style={colorOf(person.name)}>
          <span className="dot" />
          {person.name} {badge(person.id)}
        </li>
      ))}
    </ul>
  );
}
