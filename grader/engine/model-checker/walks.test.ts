import { describe, expect, test } from 'vitest';
import { request, setting, walk } from '#dev/model-checking/local-nodes';
import { buildProgram } from '../../grading/compiler/build-program.ts';
import { loadUnsandboxed } from '../../grading/sandbox/guest/load-unsandboxed.ts';
import { LocalStates } from './nodes/local-states.ts';
import { walkTests } from './walks.fixture.ts';

describe('05-raft-election', () => walkTests('05-raft-election', [{ kind: 'solution' }]));

describe('a program that deadlocks early', () =>
  walkTests('01-lamport-clock', [{ kind: 'variant', id: 'ties-to-the-other' }]));

test('constants outside the nodes are not copied, not even functions', async () => {
  const text = `import { Node } from '#contract';
    const follower = { name: 'role' }, idle = { name: 'role' }; const other = { name: 'role' };
    const leader = other;
    const table = { up: (n: number) => n + 1, down: (n: number) => n - 1 };
    export class Tried extends Node<{}, { text: string }, {}> {
      role = follower;
      step = table.up;
      held = [table];
      seen = 0;
      onRequest({ text }) {
        if (text === 'lead') this.role = leader;
        if (this.held[0] !== table || (this.role !== leader && this.role !== follower)) throw new Error('copied');
        this.seen = this.step(this.seen);
        if (this.role === leader) this.step = table.down;
      }
      get status() { return { seen: this.seen }; }
    }`;
  const built = await buildProgram({
    files: new Map([['tried.ts', text]]),
    entries: [{ file: 'tried.ts', export: 'Tried' }],
  });
  if (built.kind === 'rejected') throw new Error(JSON.stringify(built.problems));
  const { code, stateless } = built.program;
  expect(stateless).toBe(true);
  for (const fresh of [loadUnsandboxed(code), undefined]) {
    const start = loadUnsandboxed(code, fresh !== undefined);
    const classes = { node: { file: 'tried.ts', export: 'Tried' } };
    const of = new LocalStates(setting, { start, classes, where: () => undefined, ...(fresh ? { fresh } : {}) });
    const { answers, history } = walk(of, ['a', 'b', 'lead', 'c', 'd'].map(request));
    expect(answers.map(({ status }) => status)).toEqual([0, 1, 2, 3, 2, 1].map((seen) => ({ seen })));
    expect(new Set(history.states).size).toBe(6); // the roles are different objects with equal fields
    expect(of.audit(history)).toBe(undefined);
  }
});
