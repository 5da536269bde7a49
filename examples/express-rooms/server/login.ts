import { IncomingMessage, ServerResponse } from 'node:http';
import { Socket } from 'node:net';
import cookieSession from 'cookie-session';
import { type Request, type Response, Router } from 'express';
import { USERS } from '../definition.ts';
import { SECRET } from './config.ts';

type Login = { user: string; expiresAt: number };

const LOGIN_MS = 7 * 24 * 60 * 60 * 1000;

// The cookie is signed and HttpOnly. Behind an HTTPS proxy, set Express's `trust proxy` to make it
// Secure too.
const session = cookieSession({
  name: 'boards',
  secret: SECRET,
  sameSite: 'lax',
  maxAge: LOGIN_MS,
});

export const login: Router = Router()
  .use(session)
  // A STAND-IN: anyone can log in as anyone. Check a password or ask your identity provider here.
  .post('/session', (request, response) => {
    const user = request.body?.user;
    if (!USERS.includes(user)) {
      response.sendStatus(400);
      return;
    }
    request.session = { user, expiresAt: Date.now() + LOGIN_MS };
    response.sendStatus(204);
  })
  .delete('/session', (request, response) => {
    request.session = null;
    response.sendStatus(204);
  })
  // Every later route needs a login.
  .use((request, response, next) => {
    response.locals['user'] = loginOf(request)?.user;
    if (response.locals['user']) next();
    else response.sendStatus(401);
  });

/**
 * Reads the login from a WebSocket request's cookie. Such a request does not pass through Express,
 * so this runs the session middleware by hand.
 */
export function loginFromCookie(cookie: string | null): Login | undefined {
  const request = new IncomingMessage(new Socket()) as Request;
  request.headers = { cookie: cookie ?? '' };
  session(request, new ServerResponse(request) as Response, () => undefined);
  return loginOf(request);
}

function loginOf(request: Request): Login | undefined {
  const { user, expiresAt = 0 } = (request.session ?? {}) as Partial<Login>;
  return user && expiresAt > Date.now() ? { user, expiresAt } : undefined;
}
