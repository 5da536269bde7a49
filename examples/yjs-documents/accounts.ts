// A STAND-IN for your login: anyone can log in as anyone. Replace it before you deploy.
import { DatabaseSync } from 'node:sqlite';
import { Router } from 'express';

const YEAR_MS = 365 * 24 * 60 * 60 * 1000;
const db = new DatabaseSync('sessions.sqlite');
db.exec('CREATE TABLE IF NOT EXISTS sessions (token TEXT PRIMARY KEY, user TEXT)');

/** Returns the id of the user whom the token belongs to, if it is valid. */
export async function userOf(token: string): Promise<string | undefined> {
  const session = db.prepare('SELECT user FROM sessions WHERE token = ?').get(token);
  return session && String(session['user']);
}

export const accounts: Router = Router()
  .post('/sessions/:user', (request, response) => {
    const token = crypto.randomUUID();
    db.prepare('INSERT INTO sessions VALUES (?, ?)').run(token, request.params.user);
    // Only the y-websocket server reads this, which must last as long as the page's session.
    response.cookie('token', token, { httpOnly: true, sameSite: 'lax', maxAge: YEAR_MS });
    response.json({ user: request.params.user, token });
  })
  .delete('/sessions/:token', (request, response) => {
    db.prepare('DELETE FROM sessions WHERE token = ?').run(request.params.token);
    response.sendStatus(204);
  });
