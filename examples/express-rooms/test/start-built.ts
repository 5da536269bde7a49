// Like start.mjs, but serves the built pages beside this script, as a deployment would.
import path from 'node:path';
import express from 'express';
import { app, listen } from '../server.ts';

const root = path.join(import.meta.dirname, 'public');
app.use(express.static(root));
app.get('/boards/:id', (_, response) => response.sendFile('index.html', { root }));
console.log(await listen());
