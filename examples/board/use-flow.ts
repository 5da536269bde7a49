import { type RoomSnapshot, usePresence } from '@doyen/react';
import {
  type EdgeChangeset,
  type Node,
  type NodeChangeset,
  type ReactFlowProps,
  useReactFlow,
} from '@xyflow/react';
import { useState } from 'react';
import type { joinBoard } from './board.ts';
import type { Positions } from './model.ts';

export type Board = RoomSnapshot<Awaited<ReturnType<typeof joinBoard>>>;
/** What React Flow needs to remember about a card or an edge, and other people do not. */
type Local = Pick<Node, 'selected' | 'measured'>;

/** Connects a room to React Flow. Returns the props for `<ReactFlow>`. */
export function useFlow(board: Board): ReactFlowProps {
  const { preview, actions, presence } = board;
  const { screenToFlowPosition } = useReactFlow();
  const [local, setLocal] = useState<Record<string, Local>>({});
  const [ownDrag, setOwnDrag] = useState<Positions>({});
  // Compared by content, or every cursor movement would rerender the cards.
  const drags = usePresence(board, (all) => all.map(({ value }) => value.drag), isSame);
  const dragged: Positions = Object.assign({}, ...drags, ownDrag);
  const remember = (id: string, fields: Local) =>
    setLocal((all) => ({ ...all, [id]: { ...all[id], ...fields } }));

  function onChange(changes: NodeChangeset | EdgeChangeset) {
    const drag: Positions = {};
    const drop: Positions = {};
    for (const change of changes) {
      if (change.type === 'select') remember(change.id, { selected: change.selected });
      if (change.type === 'dimensions') remember(change.id, { measured: { ...change.dimensions } });
      if (change.type === 'position' && change.position)
        (change.dragging ? drag : drop)[change.id] = change.position;
    }
    if (isEmpty(drag) && isEmpty(drop)) return;
    setOwnDrag(drag);
    if (isEmpty(drop)) return presence.update({ drag });
    // Others would see the card jump back if the drag ended before the move reached them.
    // By then, another drag may have begun.
    const last = presence.value.drag;
    const end = () => isSame(presence.value.drag, last) && presence.update({ drag: {} });
    actions.move(drop).then(end, end);
  }

  return {
    nodes: Object.entries(preview.cards).map(([id, { title, position }]) => {
      const data = { title, board };
      return { id, type: 'card', data, position: dragged[id] ?? position, ...local[id] };
    }),
    edges: Object.entries(preview.edges).map(([id, edge]) => ({ id, ...edge, ...local[id] })),
    onNodesChange: onChange,
    onEdgesChange: onChange,
    onConnect: ({ source, target }) => actions.connect({ source, target }),
    onDelete: ({ nodes, edges }) => actions.remove([...nodes, ...edges].map(({ id }) => id)),
    onPointerMove: ({ clientX: x, clientY: y }) =>
      presence.update({ cursor: screenToFlowPosition({ x, y }) }),
    onPointerLeave: () => presence.update({ cursor: null }),
  };
}

const isEmpty = (positions: Positions) => Object.keys(positions).length === 0;
const isSame = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);
