import { usePresence } from '@doyen/react';
import { Handle, type Node, type NodeProps, NodeToolbar, Position } from '@xyflow/react';
import { useState } from 'react';
import { colorOf } from './people.tsx';
import type { Board } from './use-flow.ts';

export function Card({
  id,
  data: { title, board },
}: NodeProps<Node<{ title: string; board: Board }>>) {
  const [isEditing, setEditing] = useState(false);
  const holder = usePresence(board, (all) => all.find(({ value }) => value.drag[id])?.value.name);
  const finish = (edited?: string) => {
    setEditing(false);
    if (edited) void board.actions.rename({ id, title: edited });
  };
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: A shortcut for the Rename button.
    <div
      className="note"
      data-holder={holder}
      style={colorOf(holder ?? '')}
      onDoubleClick={() => setEditing(true)}
    >
      <Handle type="target" position={Position.Top} />
      {isEditing ? <TitleInput title={title} onFinish={finish} /> : title}
      <Handle type="source" position={Position.Bottom} />
      <NodeToolbar>
        <button type="button" className="button small nokey" onClick={() => setEditing(true)}>
          Rename
        </button>
      </NodeToolbar>
    </div>
  );
}

function TitleInput({ title, onFinish }: { title: string; onFinish: (edited?: string) => void }) {
  // Unset until this person types, so that leaving the field does not undo someone else's rename.
  const [edited, setEdited] = useState<string>();
  return (
    <input
      ref={select}
      className="nodrag"
      aria-label="Title"
      maxLength={60}
      value={edited ?? title}
      onChange={({ target }) => setEdited(target.value)}
      onBlur={() => onFinish(edited?.trim())}
      onKeyDown={({ key, currentTarget, nativeEvent }) => {
        if (key === 'Enter' && !nativeEvent.isComposing) currentTarget.blur();
        if (key === 'Escape') onFinish();
      }}
    />
  );
}

function select(input: HTMLInputElement | null): void {
  input?.focus();
  input?.select();
}
