import { QueryClient, QueryClientProvider } from '@tanstack/react-query';
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { attempt, element, showLogin, showStatus, user } from '../common/page.ts';
import { graphql } from './graphql.ts';
import { useMessages } from './use-messages.ts';

function Chat() {
  const { data = [], error } = useMessages(user);
  const sayHello = () => graphql(user).api.request({ query: 'mutation { post(text: "Hello") }' });
  return (
    <>
      <button type="button" onClick={() => attempt(sayHello)}>
        Say hello
      </button>
      <ol>
        {data.map(({ seq, text }) => (
          <li key={seq}>{text}</li>
        ))}
      </ol>
      {error && <p role="alert">{error.message}</p>}
    </>
  );
}

graphql(user).subscribe(showStatus);
showLogin(graphql(user));
createRoot(element('#app')).render(
  <StrictMode>
    <QueryClientProvider client={new QueryClient()}>
      <Chat />
    </QueryClientProvider>
  </StrictMode>,
);
