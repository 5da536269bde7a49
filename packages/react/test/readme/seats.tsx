import type { DoyenNode } from '@doyen/core';
import { useNode } from '@doyen/react';
import { useReplicated, useReplicatedReady } from '@doyen/react/room';
import { type Actions, replicated } from '@doyen/room/replicated';
import { useMemo, useState } from 'react';

const initial: { sold: Record<string, string> } = { sold: {} };
const actions = {
  buy(draft, seat: string, call) {
    if (draft.sold[seat]) throw new Error('Seat taken');
    draft.sold[seat] = call.from.id;
  },
} satisfies Actions<typeof initial>;

export function openSeats(node: DoyenNode) {
  return replicated(node, 'seats', initial, { actions });
}

function useSeats() {
  const node = useNode('theater'); // null while joining, and on the server
  return useMemo(() => node && openSeats(node), [node]); // every component gets the same state
}

function Seat({ id }: { id: string }) {
  const seats = useSeats();
  const isSold = useReplicated(seats, ({ sold }) => id in sold); // rerenders only for this seat
  const [notice, setNotice] = useState('');
  const buy = () => {
    setNotice('');
    seats?.actions.buy(id).catch(({ message }) => setNotice(message));
  };
  return (
    <p>
      <button type="button" disabled={isSold} onClick={buy}>
        {id} is {isSold ? 'sold' : 'free'}
      </button>
      <output>{notice}</output>
    </p>
  );
}

export function Theater() {
  const isReady = useReplicatedReady(useSeats());
  if (!isReady) return <p>Loading…</p>;
  return ['A1', 'A2', 'A3'].map((id) => <Seat key={id} id={id} />);
}
