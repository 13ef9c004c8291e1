/** The examples of labs/testing.md, run as it says. */
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { copyCourse } from '#dev/course-copy';
import { courseOf } from '#dev/tiny-course';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { courseFiles } from '../../teacher/handout/contents.ts';
import { linkPackages } from '../../teacher/handout/trial.ts';

const labs = ['00-warm-up', '05-raft-election'];

/** What a student tries before reading the guide. */
const firstTry = `import { expect, test } from 'vitest';
import { Client } from '../client.ts';

test('a question waits', () => {
  const client = new Client();
  client.onRequest({ type: 'ask', id: 'q1' });
  expect(client.status.waiting).toBe(1);
});
`;

const mistyped = `import { startNode } from '#testing';
import { Client } from '../client.ts';

const client = await startNode(Client, { options: { resend: 1 } });
client.request({ type: 'ask' });
client.receive('s', { type: 'answer', id: 'q1' });
client.status.wating;
client.outputs[0]?.tiket;
`;

const node = (root: string, script: string, ...words: string[]) =>
  spawnSync(process.execPath, [join(courseRoot, 'node_modules', script), ...words], {
    cwd: root,
    encoding: 'utf8',
    env: { ...process.env, NO_COLOR: '1' },
  });
const vitest = (root: string) => node(root, 'vitest/vitest.mjs', 'run', 'mine.test', '--reporter=default');

function solve(root: string): void {
  for (const lab of labs)
    for (const name of loadManifest(lab).handIn)
      cpSync(join(courseRoot, 'solutions', lab, name), join(root, 'labs', lab, name));
}

test('the examples pass in a student copy, and only mistakes are type errors', async () => {
  const root = courseOf(Object.fromEntries(await courseFiles({ labs, solutions: labs }, courseRoot)));
  linkPackages(root);
  solve(root);
  const examples = [...readFileSync(join(root, 'labs/testing.md'), 'utf8').matchAll(/```ts\n(.*)\n([\s\S]*?)```/g)];
  for (const [, comment = '', code = ''] of examples) writeFileSync(join(root, comment.replace('// ', '')), code);
  const { stdout, stderr } = vitest(root);
  expect(stdout + stderr).toContain(`Tests  ${examples.length} passed (${examples.length})`);
  expect(stdout).toMatch(/100 ms, c1.*no answer yet/);

  writeFileSync(join(root, 'labs/00-warm-up/tests/mistyped.ts'), mistyped);
  const errors = node(root, 'typescript/bin/tsc').stdout.match(/[\w.-]+\(\d+(?=,)/g);
  expect(errors).toEqual([4, 5, 6, 7, 8].map((line) => `mistyped.ts(${line}`));
});

test('this repository finds a test in a lab too, and `new Client()` shows the right way', () => {
  const root = copyCourse();
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  cpSync(join(courseRoot, 'vitest.config.ts'), join(root, 'vitest.config.ts'));
  solve(root);
  writeFileSync(join(root, 'labs/00-warm-up/tests/mine.test.ts'), firstTry);
  expect(vitest(root).stderr).toMatch(/await startNode\(.*labs\/testing\.md/s);
});
