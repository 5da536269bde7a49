import { DurableObject } from 'cloudflare:workers';

/** Stands in for your login server. Each user has one token, which starts with their name. */
export class Accounts extends DurableObject {
  async invite(user) {
    const token = `${user}.${crypto.randomUUID()}`;
    await this.ctx.storage.put(user, token);
    return token;
  }

  async revoke(user) {
    await this.ctx.storage.delete(user);
  }

  async verify(token = '') {
    const [user] = token.split('.');
    return (await this.ctx.storage.get(user)) === token && { user };
  }
}
