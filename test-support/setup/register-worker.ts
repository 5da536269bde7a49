// Records which file this Vitest worker is running, so that `npm test` can name it after a hang.
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect } from 'vitest';

const folder = process.env['DOYEN_WORKERS'];
const { testPath = '' } = expect.getState();
if (folder) writeFileSync(path.join(folder, String(process.pid)), path.relative('.', testPath));
