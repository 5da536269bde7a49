// The only part of Cloudflare's types that needs a module. It does not appear in the published
// types.
declare module 'cloudflare:workers' {
  export const env: unknown;
  export class DurableObject {
    constructor(ctx: unknown, env: unknown);
  }
}
