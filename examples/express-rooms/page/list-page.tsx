import { type Listing, USERS } from '../definition.ts';
import { type Account, useSend } from './api.ts';

export function ListPage({ user, boards }: Account) {
  const { mutate, isPending, error } = useSend();
  const create = (form: FormData) => mutate(['POST', '/boards', { title: form.get('title') }]);
  return (
    <section className="card list">
      <h1>Your boards</h1>
      <ul>
        {boards.map((board) => (
          <li key={board.id}>
            <div>
              <a href={`/boards/${board.id}`}>{board.title}</a>
              <p className="quiet">{describe(board, user)}</p>
            </div>
            {board.owner === user && <OwnerButtons {...board} mutate={mutate} />}
          </li>
        ))}
        {boards.length === 0 && <li className="quiet">You have no boards yet.</li>}
      </ul>
      <form action={create}>
        <input name="title" aria-label="Title" placeholder="Title" required maxLength={60} />
        <button type="submit" className="button primary" disabled={isPending}>
          Create a board
        </button>
      </form>
      <p className="error" role="alert">
        {error?.message}
      </p>
    </section>
  );
}

function OwnerButtons(props: Listing & Pick<ReturnType<typeof useSend>, 'mutate'>) {
  const { id, title, members, mutate } = props;
  const share = (user: string) => mutate(['POST', `/boards/${id}/viewers`, { user }]);
  const remove = () => {
    if (confirm(`Delete "${title}"?`)) mutate(['DELETE', `/boards/${id}`]);
  };
  return (
    <p className="buttons">
      {USERS.filter((user) => !members.includes(user)).map((user) => (
        <button key={user} type="button" className="button small" onClick={() => share(user)}>
          Share with {user}
        </button>
      ))}
      <button type="button" className="button small danger" onClick={remove}>
        Delete
      </button>
    </p>
  );
}

function describe({ owner, members }: Listing, user: string): string {
  if (owner !== user) return `${owner}'s board · View only`;
  const viewers = members.filter((member) => member !== owner);
  return viewers.length > 0 ? `${viewers.join(' and ')} can view` : 'Private';
}
