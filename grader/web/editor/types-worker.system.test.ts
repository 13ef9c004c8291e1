/** The editor's type checker, which is another version of TypeScript than the terminal's. */
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { handInFiles } from '#dev/lab-site';
import { exampleFiles, untypedProgram } from '#dev/warning-examples';
import { diagnose } from '../../grading/diagnostics/type-checker.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { declarations, readOnlyFiles, typesWorker } from '../../teacher/site/lab-assets.ts';
import type { TypesCommand } from './lab-data.ts';

let receive: (event: { data: TypesCommand }) => void;
let answer: (message: unknown) => void;
runInNewContext(await typesWorker(), {
  URL,
  addEventListener(_: string, listener: typeof receive) {
    receive = listener;
  },
  postMessage: (message: unknown) => answer(structuredClone(message)),
});

const send = (data: TypesCommand) =>
  new Promise((resolve) => {
    answer = resolve;
    receive({ data });
  });
await send({ kind: 'load', ...declarations() });

const diagnoseInWorker = (lab: string, files: Record<string, string>) =>
  send({
    kind: 'ask',
    folder: `labs/${lab}/`,
    files,
    readOnly: readOnlyFiles(loadManifest(lab)),
    question: { kind: 'diagnose' },
  });
const nothing = { kind: 'done', reply: { typeErrors: [], warnings: [] } };

test('it gives the same warnings', async () => {
  const files = exampleFiles();
  const { warnings } = await diagnose('00-warm-up', { label: '', files }, courseRoot, new AbortController().signal);
  expect(warnings.length).toBeGreaterThan(50);
  expect(await diagnoseInWorker('00-warm-up', Object.fromEntries(files))).toMatchObject({ reply: { warnings } });
});

test('it finds the same missing types', async () => {
  const files = new Map([['bank.ts', untypedProgram]]);
  const found = await diagnose('00-warm-up', { label: '', files }, courseRoot, new AbortController().signal);
  // The two versions list the members of a union in different orders.
  const typeErrors = found.typeErrors.map(({ text, ...rest }) => rest);
  expect(typeErrors.filter((it) => it.missingType).length).toBeGreaterThan(5);
  expect(await diagnoseInWorker('00-warm-up', Object.fromEntries(files))).toMatchObject({ reply: { typeErrors } });
});

test.each(labFolders())('%s: it accepts the skeleton and the solution', async (lab) => {
  for (const kind of ['skeleton', 'solution'] as const)
    expect(await diagnoseInWorker(lab, handInFiles(lab, { kind }))).toEqual(nothing);
});

test('it knows what a program can use besides the language', async () => {
  const text = `import assert, { ok } from 'node:assert';
    import strict from 'assert/strict';
    import util, { isDeepStrictEqual } from 'node:util';
    import { createHash } from 'node:crypto';
    import { env } from 'node:process';
    const bytes = new TextEncoder().encode(process.env.DEBUG ?? env.DEBUG);
    export const sum: bigint = createHash('md5').update(bytes).digest().subarray(8).readBigUInt64BE(0);
    process.stdout.write(btoa(Buffer.from('a').toString('hex')) + performance.now());
    export function f(it?: { n: number }) {
      assert(it);
      ok(it.n > 0, 'positive');
      strict.deepEqual(structuredClone(it), it);
      console.group(util.inspect(it), isDeepStrictEqual(it, {}), Object.groupBy([1], String));
      Error.captureStackTrace(new Error('outer', { cause: it }), f);
      return new Set([it.n]).union(new Set([1])).values().map(String).toArray();
    }`;
  expect(await diagnoseInWorker('00-warm-up', { 'a.ts': text })).toEqual(nothing);
  expect(await diagnoseInWorker('00-warm-up', { 'a.ts': 'setTimeout(() => {});' })).not.toEqual(nothing);
});

test.each([
  ['send', 'send(to: NodeId, message: Message): void', 'Sends a copy of `message`'],
  ['peers', 'peers: readonly string[]', 'The other nodes.'],
  ['preVote', '(property) preVote: boolean', 'Ask for pre-votes'],
])('a hover and a completion describe %s without spelling out every message', async (name, signature, comment) => {
  const lab = '05-raft-election';
  const text = `import { Node } from '#contract';
    import type { Message, Options } from './messages.ts';
    export class Server extends Node<Message, never, never, Options> {
      used = [this.send, this.peers, this.options.preVote];
    }`;
  const program = { folder: `labs/${lab}/`, files: { 'a.ts': text }, readOnly: readOnlyFiles(loadManifest(lab)) };
  for (const completion of [undefined, name]) {
    const question = { kind: 'describe', file: 'a.ts', at: text.indexOf(name), completion } as const;
    const reply = { signature, text: expect.stringContaining(comment) };
    expect(await send({ kind: 'ask', ...program, question })).toMatchObject({ reply });
  }
});
