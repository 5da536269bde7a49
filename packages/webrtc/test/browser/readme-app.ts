// Records what the README's snippet renders and logs. The snippet brings its own copy of the library.
const app = { leaders: [] as unknown[], work: [] as unknown[] };

console.log = (line: unknown) => void app.work.push(line);
Object.assign(globalThis, { app, render: (id: unknown) => app.leaders.push(id) });
