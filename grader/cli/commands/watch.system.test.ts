/** A student's session with `lockstep watch`, in a real pseudo-terminal of 80 × 24, in a copy of the course. */
import { chmodSync, cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { spawn } from '@lydell/node-pty';
import xterm from '@xterm/headless';
import { afterAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { copyCourse, solve } from '#dev/course-copy';
import { logbookPath } from '../../grading/loader/logbook.ts';
import { courseRoot } from '../../grading/loader/root.ts';

const root = copyCourse();
afterAll(() => rmSync(root, { recursive: true, force: true }));

const LAB = '00-warm-up';
const client = `labs/${LAB}/client.ts`;
const read = (path: string) => readFileSync(join(root, path), 'utf8');
const write = (path: string, text: string) => writeFileSync(join(root, path), text);

// The tests share the copy, which is costly to make, but each starts as a new student.
beforeEach(() => {
  for (const path of ['.lockstep', logbookPath]) rmSync(join(root, path), { recursive: true, force: true });
  cpSync(join(courseRoot, 'labs', LAB), join(root, 'labs', LAB), { recursive: true });
});

/** The limit only turns a hang into a message that shows the screen. */
const patiently = { timeout: 300_000 };

function session(args: readonly string[], more: Readonly<Record<string, string>> = {}) {
  const env = { PATH: process.env.PATH ?? '', LANG: 'C.UTF-8', ...more };
  const size = { cols: 80, rows: 24 };
  const terminal = new xterm.Terminal({ ...size, allowProposedApi: true });
  const pty = spawn(process.execPath, ['grader/cli/bin.mjs', ...args], {
    ...size,
    name: 'xterm-256color',
    cwd: root,
    env,
  });
  let bytes = '';
  pty.onData((data) => {
    bytes += data;
    terminal.write(data);
  });
  const exited = new Promise<number>((done) => pty.onExit(({ exitCode }) => done(exitCode)));
  onTestFinished(async () => {
    pty.kill();
    await exited;
  });
  const text = () => {
    const { active } = terminal.buffer;
    return Array.from({ length: active.length }, (_, i) => active.getLine(i)?.translateToString(true)).join('\n');
  };
  const shows = (wanted: string | RegExp) => expect.poll(text, patiently).toMatch(wanted);
  return { pty, terminal, exited, text, shows, bytes: () => bytes };
}

test('edit, fail, hint, fix, pass, next lab; and after kill -9 it resumes', async () => {
  write('vi', '#!/bin/sh\necho "$@" > edited\nprintf "Editing: "\nread line\necho "$line" >> edited\n');
  chmodSync(join(root, 'vi'), 0o755);
  const first = session(['watch'], { EDITOR: './vi' });
  await first.shows(`Write         ${client}:20`);
  first.pty.write('ee');
  await first.shows('Editing:');
  first.pty.write('the editor gets all keys\r');
  await first.shows('q quit');
  expect(read('edited')).toMatch(/^\+20 .*client\.ts\nthe editor gets all keys\n$/);

  write(
    client,
    read(client).replace(/todo\(".*/, "this.output({ type: 'answered', id: message.id, ticket: message.ticket });"),
  );
  await first.shows(/1 of 4 steps done.*Part A is done.*Part B · Next: B1\..*the network loses/s);
  write(client, read(client).replace(/todo\('B.*/g, 'false;'));
  await first.shows(/Part B · B1 does not work yet.*did not repeat/s);
  first.pty.write('h');
  await first.shows('Hint 1 of');
  await expect.poll(() => read('labs/logbook.txt'), patiently).toMatch(/^hints 00-warm-up B\/B1\/\S+ 1$/m);
  first.pty.kill('SIGKILL');
  await first.exited;

  const { pty, terminal, shows, text, exited } = session(['watch']);
  await shows(/A ✔ 20 of 20.*B1 does not work yet/s);
  expect(text()).not.toContain('is done');
  pty.write('h');
  await shows('Hint 1 of');
  pty.resize(100, 40);
  terminal.resize(100, 40);
  await shows(/B ✘ \d+ of 50/);
  pty.write('t');
  await shows(/only [a-z]+-/);
  solve(root, LAB, ['client.ts']);
  await shows(/Part B is done.*passes now/s);
  solve(root, LAB, ['histories.ts']);
  await shows(/Lab 00 is complete.*Next: lab 01/s);
  pty.write('l\r');
  await shows('labs/01-lamport-clock/lamport-clock.ts:10');
  pty.write('q');
  expect(await exited).toBe(0);
  await shows(/^0 of 13 steps done.*npx lockstep grade 01\s*$/s);
  expect(read('labs/logbook.txt')).toContain('current 01-lamport-clock');
});

test('NO_COLOR, on a file system that reports no changes; a reset keeps the work', async () => {
  write(
    'silent.cjs',
    "require('node:fs').watch = () => Object.assign(new (require('node:events'))(), { close() {} });\n" +
      "require('node:module').syncBuiltinESMExports();\n",
  );
  solve(root, LAB);
  const { pty, shows, bytes } = session(['watch', '00', '--part', 'A'], {
    NO_COLOR: '1',
    NODE_OPTIONS: '--require ./silent.cjs',
  });
  await shows('Every rule holds.');
  write(client, `${read(client)}}`);
  await shows('The program cannot run yet');
  pty.write('xy');
  await shows(/Your work is in \.lockstep\/before-reset\/00-1.*Next: A1/s);
  expect(read('.lockstep/before-reset/00-1/client.ts')).toMatch(/\n\}$/);
  expect(bytes()).not.toMatch(/\[[\d;]*m/);
});

test('p serves the playground once, until watch ends', async () => {
  solve(root, LAB);
  // Without a PATH, no browser can be found.
  const { pty, shows, text, exited } = session(['watch', '00', '--part', 'A'], { PATH: '' });
  const open = async () => {
    await shows('Every rule holds. Now see it work: press p');
    pty.write('p');
    await shows(/http:\/\/\S+/);
    return /http:\/\/\S+/.exec(text())?.[0] ?? '';
  };
  const address = await open();
  expect((await fetch(address)).status).toBe(200);
  pty.write('r');
  await expect.poll(text, patiently).not.toContain('http:');
  expect(await open()).toBe(address);
  pty.write('q');
  expect(await exited).toBe(0);
});

test('when the tests change, as after `git pull`, the program is graded with the new ones', async () => {
  solve(root, LAB);
  const path = `labs/${LAB}/lab.json`;
  const manifest = read(path);
  const { pty, shows, exited } = session(['watch', '00', '--part', 'A']);
  await shows('Every rule holds.');
  write(path, manifest.replace('"title": "', '"title": "Updated '));
  await shows(/Updated.*only part A.*The course has changed.*Every rule holds/s);
  pty.write('q');
  expect(await exited).toBe(0);
});

test('--plain prints sentences, and never moves the cursor', async () => {
  solve(root, LAB);
  write(client, read(client).replace('if (!this.waiting.delete(id)) return;', 'this.waiting.delete(id);'));
  const { pty, shows, bytes, exited } = session(['watch', '00', '--plain']);
  await shows(/Likely.*Keys:.*Part A, The first line: 20 of 20\./s);
  pty.write('h');
  await shows(/Hint \d of/);
  pty.write('\u0003');
  await exited;
  expect(bytes()).toMatch(/^[ -~\r\n]*$/);
});
