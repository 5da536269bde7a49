// Records what the README's snippet renders and does. The snippet brings its own copy of the
// library.
const app = { rendered: [] as unknown[], work: [] as unknown[], isLoggedOut: false };

const record = (line: unknown) => app.work.push(line instanceof Error ? line.message : line);

/** The snippet uses these in place of the globals, which Doyen itself keeps. */
const stubs = {
  console: { log: (value: unknown) => app.rendered.push(value), warn: record, error: record },
  async fetch(): Promise<Response> {
    const isRefused = app.work.length === 0 || app.isLoggedOut;
    record(isRefused ? 'failed' : 'checked');
    return Response.json([], { status: isRefused ? 401 : 200 });
  },
};

Object.assign(globalThis, { app, stubs });
