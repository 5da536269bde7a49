import assert from 'node:assert/strict';
import { chromium } from 'playwright-core';
import { headlessOptions } from '../../test-support/browsers/chromium-options.mjs';
import { Sandbox } from './sandbox.mjs';

/** Follows the guide's Markdown in an empty project, using the section for `bundler`. */
export async function followGuide({ guide, bundler, env }) {
  const project = new Sandbox();
  for (const [, code, name] of guide.matchAll(/^```\w+\n((?:\/\/|<!--) (\w+\.\w+).*?)^```/gms)) {
    project.write(name, code);
  }
  const lines = ['npm init -y', 'npm install @doyen/core', ...commandsUnder(guide, bundler)];
  for (const line of lines.slice(0, -1)) await project.run(line, env);
  await checkFailover(await project.serve(lines.at(-1), env));
}

function commandsUnder(guide, heading) {
  const section = guide.split(/^#+ /m).find((text) => text.startsWith(`${heading}\n`)) ?? '';
  const [, block] = /^```sh\n(.*?)\n```/ms.exec(section) ?? [];
  assert.ok(block, `The guide has no sh block under "${heading}".`);
  return block.split('\n');
}

async function checkFailover(url) {
  const browser = await chromium.launch(headlessOptions());
  try {
    const context = await browser.newContext();
    const errors = [];
    context.on('weberror', (event) => errors.push(event.error()));
    const [first, second] = [await context.newPage(), await context.newPage()];
    await first.goto(url);
    await countOf(first, /Leader/);
    await second.goto(url);
    const before = await countOf(second, /Follower: [3-9]/);
    await first.close();
    const after = await countOf(second, /Leader/);
    assert.ok(after >= before, `The failover reset the count from ${before} to ${after}.`);
    await countOf(second, new RegExp(`Leader: (?!${after}$)`));
    await second.getByRole('button').click();
    await countOf(second, /Leader: [0-2]$/);
    assert.deepEqual(errors, []);
    console.log(`  The second tab took over at ${after} and kept counting.`);
  } finally {
    await browser.close();
  }
}

/** Waits for the page to show `pattern`, and returns its count. */
async function countOf(page, pattern) {
  return Number(/\d+/.exec(await page.getByText(pattern).textContent()));
}
