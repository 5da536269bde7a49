import { type RoomSnapshot, usePresence } from '@doyen/react/room';
import {
  type EdgeChangeset,
  type Node,
  type NodeChangeset,
  type ReactFlowProps,
  useReactFlow,
} from '@xyflow/react';
import { useMemo, useRef, useState } from 'react';
import type { joinBoard } from './board.ts';
import type { Card, Edge, Moves, Positions } from './model.ts';
import { toPeople } from './presence.ts';

export type Board = RoomSnapshot<Awaited<ReturnType<typeof joinBoard>>>;
/** What React Flow needs to remember about a card or an edge, and other people do not. */
type Local = Pick<Node, 'selected' | 'measured'>;
type Locals = Record<string, Local>;

const toNode = (id: string, data: Card): Node => ({
  id,
  type: 'card',
  data,
  position: data.position,
});
const toEdge = (id: string, edge: Edge) => ({ id, ...edge });

/** Connects a room to React Flow. Returns the props for `<ReactFlow>`. */
export function useFlow(board: Board, hasViewers: boolean): ReactFlowProps {
  const { preview, actions, presence, room } = board;
  const { screenToFlowPosition } = useReactFlow();
  const [local, setLocal] = useState<Locals>({});
  const [ownDrag, setOwnDrag] = useState<Positions>({});
  /** The `lastMove` of each held card when its drag began. The drag hides any later one. */
  const held = useRef<Record<string, string>>({});
  const nodes = useItems(preview.cards, local, toNode);
  const edges = useItems(preview.edges, local, toEdge);
  // Compared by content, or every cursor movement would rerender the canvas.
  const others = usePresence(
    board,
    (all) => toPeople(hasViewers ? [] : all).map(({ name, drag }) => ({ name, drag })),
    isSame,
  );
  const dragged: Positions = Object.assign({}, ...others.map(({ drag }) => drag), ownDrag);

  function withDrag(node: Node): Node {
    const position = dragged[node.id];
    if (!position) return node;
    const holder = others.find(({ drag }) => drag[node.id])?.name;
    return { ...node, position, data: { ...node.data, holder } };
  }

  function onChange(changes: NodeChangeset | EdgeChangeset) {
    const changed: Locals = {};
    const drag: Positions = {};
    const drop: Moves = {};
    const stillHeld: Record<string, string> = {};
    for (const change of changes) {
      if (change.type === 'select') changed[change.id] = { selected: change.selected };
      if (change.type === 'dimensions') changed[change.id] = { measured: { ...change.dimensions } };
      if (change.type !== 'position' || !change.position) continue;

      const { id, position, dragging } = change;
      const after = held.current[id] ?? room.preview.cards[id]?.lastMove ?? '';
      if (dragging) [drag[id], stillHeld[id]] = [position, after];
      else drop[id] = { ...position, after };
    }
    // React Flow unselects only what it shows, but a deleted item can come back.
    if (Object.values(changed).some(({ selected }) => selected)) {
      for (const [id, { selected }] of Object.entries(local)) {
        if (selected && !preview.cards[id] && !preview.edges[id]) changed[id] = { selected: false };
      }
    }
    if (!isEmpty(changed)) setLocal((all) => merge(all, changed));
    if (isEmpty(drag) && isEmpty(drop)) return;
    held.current = stillHeld;
    setOwnDrag(drag);
    if (isEmpty(drop)) return presence.update({ drag });
    // Others would see the card jump back if the drag ended before the move reached them.
    // By then, another drag may have begun.
    const last = presence.value.drag;
    const end = () => isSame(presence.value.drag, last) && presence.update({ drag: {} });
    actions.move(drop).then(end, end);
  }

  return {
    nodes: nodes.map(withDrag),
    edges,
    onNodesChange: onChange,
    onEdgesChange: onChange,
    isValidConnection: ({ source, target }) => source !== target,
    onPointerMove: ({ clientX: x, clientY: y }) =>
      presence.update({ cursor: screenToFlowPosition({ x, y }) }),
    onPointerLeave: () => presence.update({ cursor: null }),
  };
}

/**
 * Converts cards or edges for React Flow, which rerenders every item that is a new object.
 * An action copies only what it changes, so the other values find their items in the cache.
 */
function useItems<Value extends object, Item extends { id: string }>(
  values: Record<string, Value>,
  local: Locals,
  convert: (id: string, value: Value) => Item,
): Item[] {
  const [cache] = useState(() => new WeakMap<Value, { item: Item; fields: Local | undefined }>());
  return useMemo(
    () =>
      Object.entries(values).map(([id, value]) => {
        const known = cache.get(value);
        if (known?.item.id === id && known.fields === local[id]) return known.item;
        const item = { ...convert(id, value), ...local[id] };
        cache.set(value, { item, fields: local[id] });
        return item;
      }),
    [values, local, convert, cache],
  );
}

function merge(all: Locals, changed: Locals): Locals {
  const next = { ...all };
  for (const id in changed) next[id] = { ...all[id], ...changed[id] };
  return next;
}

const isEmpty = (items: object) => Object.keys(items).length === 0;
const isSame = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);
