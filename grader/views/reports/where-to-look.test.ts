/** A beginner's slips, as edits of the program after a step of the lesson, from the grading to the screen. */
import { describe, expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import type { Asked } from '../../grading/judge/api.ts';
import type { ProgramSource } from '../../grading/loader/read-program.ts';
import type { Baseline } from '../../grading/work/history.ts';
import { plainPage, styleOf } from './style.ts';
import { topicEntries } from './topic-entries.ts';
import { topicLines } from './topic-lines.ts';
import { failureOf, topicsOf } from './topics.ts';

const RAFT = '06-raft-replication';
const COMMIT = '02-two-phase-commit';

type Edits = Parameters<ReturnType<typeof gradingOf>['programOf']>[1];

const filesOf = (lab: string, source: ProgramSource) => Object.fromEntries(gradingOf(lab).programOf(source).files);

async function firstTopic(lab: string, source: ProgramSource, edits: Edits, asked: Asked, baselines: Baseline[] = []) {
  const { programOf, reportOf } = gradingOf(lab);
  const program = programOf(source, edits);
  const report = await reportOf({ program, quick: true, ...asked });
  const topic = topicsOf(report).find((it) => failureOf(it)?.counterexample)!;
  if (topic.kind === 'problems') return expect.unreachable();
  const notes = { files: Object.fromEntries(program.files), baselines: { [topic.id]: baselines } };
  const { claim } = topicEntries(report, topic, notes, styleOf(plainPage));
  const screen = topicLines(report, topic, { ...plainPage, width: 100, ...notes });
  const lines = claim.flatMap((it) => (it.kind === 'lines' ? it.lines : []));
  expect(lines.length).toBeLessThanOrEqual(8);
  const handlers = failureOf(topic)!.counterexample!.events.filter((it) => it.kind === 'handler');
  const sourceAt = (at?: { file: string; line: number } | null) => at && notes.files[at.file]?.split('\n')[at.line - 1];
  return { lines, screen, text: screen.join(' ').replace(/\s+/g, ' '), handlers, sourceAt };
}

const slip = (lab: string, id: string, edits: Edits, baselines?: Baseline[]) =>
  firstTopic(lab, { kind: 'after-step', id }, edits, { onlySteps: true, tests: [], part: id.charAt(0) }, baselines);

describe('without any history', () => {
  test('a NaN is followed from the call that refuses it to the handler in which it arose', async () => {
    const { lines, text, handlers, sourceAt } = await slip(RAFT, 'A5', {
      'server.ts': [['{ nextIndex, matchIndex: 0 }', '{ nextIndex }']],
    });
    expect(text).toContain('takes a whole number, not NaN.');
    expect(lines.slice(0, 2).map(({ text }) => text)).toEqual(
      expect.arrayContaining([
        expect.stringMatching(/^progress\.matchIndex = NaN \(progress\.matchIndex was undefined/),
      ]),
    );
    const { callers = [] } = handlers.at(-1)!.errorPlace!;
    expect(callers.map(sourceAt).slice(0, 2).join()).toMatch(/this\.termAt\(prevLogIndex\).*this\.replicateTo\(/);
  });

  test('an empty list is explained by the loop that ended too early', async () => {
    const { lines } = await slip(RAFT, 'A5', { 'server.ts': [['index <= last;', 'index < last;']] });
    const loop = lines.slice(0, 3).find(({ source }) => source?.includes('index < last'));
    expect(loop?.text).toBe('the loop ends at once (index = 1, last = 1), and skips code that may change entries');
  });

  test('a read before the start of a log shows its index', async () => {
    const { lines } = await slip(COMMIT, 'C1', {
      'participant.ts': [
        ['let i = log.first', 'let i = 0'],
        ["record?.kind === 'prepared'", "record.kind === 'prepared'"],
      ],
    });
    expect(
      lines
        .slice(0, 2)
        .map(({ text }) => text)
        .sort(),
    ).toEqual(['fails in record.kind (record = undefined)', 'record = undefined (log.read(0) = undefined, i = 0)']);
  });

  test('a wrong status leads to the write, and to the line that made the alias', async () => {
    const { lines, text } = await slip(COMMIT, 'C1', {
      'participant.ts': [['{ ...this.balances };', 'this.balances;']],
    });
    expect(text).toMatch(/the status of p1 has `balances\["p1\.a"\]` = \d+\./);
    expect(lines.slice(0, 3).map(({ text }) => text)).toContain('balances is the same object as this.balances');
  });

  test('every effect and every change of a field has its line', async () => {
    const { handlers, sourceAt } = await slip(RAFT, 'A5', { 'server.ts': [['index <= last;', 'index < last;']] });
    const calls = {
      send: /send|broadcast/,
      'set-timer': /setTimer/,
      'cancel-timer': /cancelTimer/,
      write: /storage|log\./,
    };
    const effects = handlers.flatMap(({ effects, places }) => effects.map((it, i) => ({ ...it, at: places?.[i] })));
    expect(new Set(effects.map(({ kind }) => kind))).toEqual(new Set(Object.keys(calls)));
    for (const { kind, at } of effects) expect(sourceAt(at)).toMatch(calls[kind as keyof typeof calls]);
    const changes = handlers.flatMap(({ cause, changes = [] }) => (cause.kind === 'start' ? [] : changes));
    expect(changes).not.toEqual([]);
    for (const { path, at } of changes) expect(sourceAt(at)).toContain(`this.${path[0]}`);
  });

  test('a run that is stuck names the message that has no effect, and the line that filled it in', async () => {
    const edit = "{ type: 'installSnapshot', term: log.snapshot.lastIncludedTerm, round,";
    const { lines, text } = await firstTopic(
      RAFT,
      { kind: 'solution' },
      { 'leader.ts': [["{ type: 'installSnapshot', term, round,", edit]] },
      { part: 'D', longTests: [] },
    );
    expect(text).toMatch(/s2 receives installSnapshot from s1 \d+ times\. .* The first is installSnapshot\(term=1, /);
    expect(lines.filter(({ source }) => source?.includes(edit))).toHaveLength(1);
  });
});

describe('with an earlier version', () => {
  test('an edit that breaks a step comes first, with what it replaced', async () => {
    const files = filesOf(RAFT, { kind: 'after-step', id: 'A5' });
    const edits: Edits = { 'server.ts': [['this.commitIndex++;', 'this.commitIndex = index;']] };
    const { screen, lines } = await slip(RAFT, 'A5', edits, [{ files, passed: 'A2' }]);
    expect(screen[2]).toMatch(/Changed +A2 worked before your last changes\./);
    expect(lines[0]).toMatchObject({ source: 'this.commitIndex = index;', removed: ['this.commitIndex++;'] });
    expect(screen.filter((it) => /^ {2}[+-] /.test(it))).toEqual([
      expect.stringMatching(/^ {2}\+ .*server\.ts:\d+$/),
      expect.stringMatching(/^ {2}- +this\.commitIndex\+\+; +\(before\)$/),
    ]);
  });

  test('an edited function that never ran is named only if its file has a part in the run', async () => {
    const lab = '00-warm-up';
    const files = filesOf(lab, { kind: 'before-step', id: 'B1' });
    const edits: Edits = {
      'client.ts': [['this.setTimer(request.id, this.options.resendMs);', '']],
      'histories.ts': [['return todo(', 'if (true) return todo(']],
    };
    const { text } = await slip(lab, 'B1', edits, [{ files, passed: 'A1' }]);
    expect(text).toMatch(/Not run .*onTimer/);
    expect(text).not.toContain('classify');
  });

  test('a new function that nothing calls is named', async () => {
    const files = filesOf(RAFT, { kind: 'before-step', id: 'A1' });
    const reply = "return this.send(leader, { type: 'appendReply', term, success: true, round, matchIndex: 0 });";
    const edits: Edits = { 'server.ts': [['return this.acceptEntries(leader, request);', reply]] };
    const { lines, text } = await slip(RAFT, 'A1', edits, [{ files }]);
    expect(lines.slice(0, 3).map(({ text }) => text)).toContain('acceptEntries never ran');
    expect(lines.slice(0, 3).map(({ source }) => source)).toContain(reply);
    expect(text).not.toContain('worked before');
  });
});
