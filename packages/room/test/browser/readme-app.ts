// Records what the README's snippet renders and does. The snippet brings its own copy of the
// library.
const app = { rendered: [] as unknown[], work: [] as unknown[] };

async function checkMail(): Promise<void> {
  if (app.work.length > 0) return void app.work.push('checked');
  app.work.push('failed');
  throw new Error('HTTP 503');
}

console.log = (line: unknown) => void app.work.push(line);
Object.assign(globalThis, {
  app,
  checkMail,
  button: document.createElement('button'),
  hint: document.createElement('p'),
  output: {
    set value(notice: string) {
      app.work.push(notice);
    },
  },
  render: (value: unknown) => app.rendered.push(value),
});
