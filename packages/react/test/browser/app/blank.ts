const app = {
  async run(code: string): Promise<void> {
    await import(URL.createObjectURL(new Blob([code], { type: 'text/javascript' })));
  },
};
Object.assign(globalThis, { app });

export type App = typeof app;
