import { StrictMode, useState } from 'react';
import { createRoot } from 'react-dom/client';
import { App } from './app.tsx';
import { logIn, readSession } from './login.ts';
import { Logout } from './logout.tsx';

function Login() {
  const [hasFailed, setHasFailed] = useState(false);
  function enter(user: string) {
    setHasFailed(false);
    logIn(user).then(
      () => location.reload(),
      () => setHasFailed(true),
    );
  }

  return (
    <header>
      {['Ada', 'Bob'].map((user) => (
        <button key={user} type="button" onClick={() => enter(user)}>
          Log in as {user}
        </button>
      ))}
      <p role="alert">{hasFailed && 'Cannot log in now.'}</p>
    </header>
  );
}

const user = readSession()?.user;
createRoot(document.querySelector('main') as HTMLElement).render(
  <StrictMode>
    {user ? (
      <>
        <Logout user={user} />
        <App user={user} />
      </>
    ) : (
      <Login />
    )}
  </StrictMode>,
);
