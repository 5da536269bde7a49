import { useMutation } from '@tanstack/react-query';
import { USERS } from '../definition.ts';
import { send, useAccount, useSend } from './api.ts';
import { BoardPage } from './board-page.tsx';
import { afterLogout } from './copies.ts';
import { ListPage } from './list-page.tsx';

const id = /^\/boards\/([^/]+)$/.exec(location.pathname)?.[1];

export function App() {
  const { data: account, isError } = useAccount();
  const logout = useMutation({ mutationFn: () => send('DELETE', '/session').then(afterLogout) });
  return (
    <>
      <nav>
        <a href="/">Boards</a>
        {account?.user}
        {account && (
          <button type="button" className="button small" onClick={() => logout.mutate()}>
            Log out
          </button>
        )}
      </nav>
      <p className="error" role="alert">
        {logout.error?.message ?? (isError && 'Could not load your boards. Retrying…')}
      </p>
      <main key={account?.user}>
        {account === null && <Login />}
        {account && (id ? <BoardPage {...account} id={id} /> : <ListPage {...account} />)}
      </main>
    </>
  );
}

function Login() {
  const { mutate, error } = useSend();
  return (
    <section className="card notice">
      <h2>Who are you?</h2>
      <p className="quiet">This is a stand-in for your login, so it asks for no password.</p>
      <p className="buttons">
        {USERS.map((user) => (
          <button
            key={user}
            type="button"
            className="button primary"
            onClick={() => mutate(['POST', '/session', { user }])}
          >
            {user}
          </button>
        ))}
      </p>
      <p className="error" role="alert">
        {error?.message}
      </p>
    </section>
  );
}
