import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { App } from './app.tsx';
import { logIn, readSession } from './login.ts';
import { Logout } from './logout.tsx';

function Login() {
  const enter = (user: string) => logIn(user).then(() => location.reload());
  return ['Ada', 'Bob'].map((user) => (
    <button key={user} type="button" onClick={() => enter(user)}>
      Log in as {user}
    </button>
  ));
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
