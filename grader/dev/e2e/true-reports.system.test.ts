/** Reports that once told a student something false (`grader/docs/decisions.md` lists the invariants). */
import { expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { diagnose } from '../../grading/diagnostics/type-checker.ts';
import type { Asked } from '../../grading/judge/api.ts';
import type { ProgramSource } from '../../grading/loader/read-program.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { untruthsIn } from '../../teacher/check/report-invariants.ts';
import { mainFunctionOf } from '../../views/reports/executed.ts';
import { renderText } from '../../views/reports/text.ts';

type Edits = { readonly [file: string]: readonly [string, string][] };

/** `program`: the id of a variant, or edits of the solution. `text` is the report on one line. */
async function graded(lab: string, program: string | Edits, asked: Asked, checksTypes = false) {
  const { programOf, reportOf } = gradingOf(lab);
  const source: ProgramSource = typeof program === 'string' ? { kind: 'variant', id: program } : { kind: 'solution' };
  const edited = programOf(source, typeof program === 'string' ? {} : program);
  const found = checksTypes ? await diagnose(lab, edited, courseRoot, new AbortController().signal) : undefined;
  const report = await reportOf({ program: edited, quick: true, failFast: true, ...asked });
  const lines = renderText(report, { width: 80, color: false, unicode: true, typeErrors: found?.typeErrors });
  const first = report.failures[0]!;
  const run = first.counterexample!;
  expect(untruthsIn(run)).toEqual([]);
  expect(lines).not.toMatch(/(?<![\w-])(storms?|duty|capped|caps|not established)(?![\w-])/);
  return { report, first, run, typeErrors: found?.typeErrors, text: lines.replace(/\s+/g, ' ') };
}

const CLOCKS = '01-lamport-clock';
const COMMIT = '02-two-phase-commit';
const GOSSIP = '03-gossip';
const PAXOS = '04-single-decree-paxos';
const ELECTION = '05-raft-election';
const REPLICATION = '06-raft-replication';
const MEMBERSHIP = '07-raft-membership';
const STORE = '10-sharded-store';

test('two leaders: the picture has both, and the model check has no times', async () => {
  const { text } = await graded(ELECTION, 'vote-not-restored', { test: 'three-terms' });
  expect(text).toMatch(/State after #\d+ .* s1 leader .*State at the end .* s2 leader /);
  expect(text).toContain('random() returns only');
  expect(text).not.toMatch(/\bms\b/);
});

test('a candidate counts refusals: its requests arrive, and the code that counted is named', async () => {
  const edit: [string, string] = [
    ' || term !== this.currentTerm || !granted) return;',
    ' || term !== this.currentTerm) return;',
  ];
  const { run, text } = await graded(ELECTION, { 'server.ts': [edit] }, { test: 'both-refuse' });
  expect(text).not.toMatch(/dropped|held back/);
  const effects = run.events.flatMap((it) => (it.kind === 'handler' ? it.effects : []));
  expect(effects).not.toContainEqual(expect.objectContaining({ fate: 'sent', copies: 0 }));
  expect(text).not.toContain('is not random');
  const event = run.events.find(({ n }) => n === run.focus);
  const main = event?.kind === 'handler' ? mainFunctionOf(event) : undefined;
  expect(main?.name).toBe('Server.handleVoteReply');
  expect(main?.lines).toContain(main!.from + 2);
});

test('a failure that is about a timeout says that the test has fixed it', async () => {
  const { programOf, reportOf } = gradingOf(ELECTION);
  const program = programOf({ kind: 'mistake', id: 'B3: Resetting the timer on every message' });
  const { failures } = await reportOf({ program, test: 'voices-from-the-past' });
  expect(failures[0]?.counterexample?.caveat).toContain('the election timeout is not random');
});

test('an empty log reports the current term: the cause leads, and a part with all its points is not red', async () => {
  const edits: Edits = { 'server.ts': [['last?.term ?? 0', 'last?.term ?? this.currentTerm']] };
  const { first, text } = await graded(ELECTION, edits, {});
  expect(first.id).toBe('log-reported');
  expect(text).not.toMatch(/✘ Part \w+ [^✘✔·]* (\d+) of \1 /);
  const { run } = await graded(ELECTION, edits, { test: 'one-voter' });
  expect(run.cause).toMatch(/\blogs?\b/);
  expect(run.cause).not.toMatch(/not sent|not cleared/);
});

test('storage is never read after a restart: no harmless type error is quoted, and a print never ran', async () => {
  const { run, text, typeErrors } = await graded(
    PAXOS,
    {
      'acceptor.ts': [
        ['override onStart(): void {', "recover(): void {\n    console.log('recovering');"],
        ['private refuse(to: NodeId, n: number)', 'private refuse(to, n)'],
      ],
    },
    { test: 'one-acceptor', show: { id: 'survives-crashes' } },
    true,
  );
  expect(typeErrors).not.toEqual([]);
  expect(text).toMatch(/After the restart in #\d+, a1 never read `acceptor` from its storage; `recover` never ran/);
  expect(text).toContain('never reaches the print at acceptor.ts:10');
  expect(text).not.toContain('Type error');
  expect(run.cause).not.toMatch(/\bsends?\b/);
});

test('a failed expectation says what was sent instead, and that event is the focus', async () => {
  const edit: [string, string] = ['accepted.n > (highest?.n ?? 0)', 'highest === null'];
  const { run, text } = await graded(PAXOS, { 'proposer.ts': [edit] }, { test: 'step-b2-3' });
  expect(text).toMatch(
    /Waiting for p1 to send the expected accept\(.*value=y.*Instead In #\d+, p1 sends accept\(n=\d+, value=w\)/,
  );
  expect(run.facts.at(-1)?.event).toBe(run.focus);
});

test('a livelock comes before a cost, and no premise is assumed', async () => {
  const edits: Edits = {
    'proposer.ts': [
      ["this.setTimer('again', ms + Math.round(this.random() * range));", "this.setTimer('again', ms + 0 * range);"],
      ["else if (this.phase === 'ready') this.propose();", "else if (this.phase === 'ready') this.attempt();"],
    ],
  };
  const { report, first } = await graded(PAXOS, edits, { part: 'D', failFast: false });
  expect(report.failures.map(({ id }) => id)).toContain('stable-proposer');
  expect(first.id).toBe('duels-end');
  expect((await graded(PAXOS, edits, { test: 'head-start' })).text).not.toContain('had promised');
});

test('a command that is applied twice is called that, and not a hang', async () => {
  const edits: Edits = { 'store.ts': [['seq <= last.seq', 'seq === last.seq']] };
  for (const asked of [{ part: 'C' }, { test: 'old-requests-follow' }])
    expect((await graded(REPLICATION, edits, asked)).first.id).toBe('exactly-once');
});

test('a design that needs a liberty is shown the broken step, and not the exception or a step of the lesson', async () => {
  const { run, text } = await graded(REPLICATION, 'leader-limits-commit', { part: 'A' });
  expect(run.property).not.toBeNull();
  expect(text).not.toMatch(/TypeError|Step A/);
});

test('the site that lacks the latest entry is out of date in the picture', async () => {
  for (const id of ['equal-updates', 'same-value']) {
    const { run } = await graded(GOSSIP, 'equal-hashes-cancel', { test: id });
    const stale = run.pictures?.at(-1)?.picture.rows.find(({ node }) => node === run.wait?.nodes[0]);
    expect(stale?.summary, id).toBe('out of date');
  }
});

test('no value is blamed if the program also fails with ordinary ones', async () => {
  const asked = { part: 'A', quick: false, failFast: false, show: 'all' } as const;
  const { report } = await graded(GOSSIP, 'stored-clock-goes-back', asked);
  expect(report.failures.length).toBeGreaterThan(1);
  expect(report.failures.flatMap(({ counterexample }) => counterexample?.diagnosis ?? [])).toEqual([]);
});

test("lab 10 shows the guilty group and the student's own fields", async () => {
  const { text } = await graded(STORE, 'drain-skips-readers', { test: 'slow-reader-after-move' });
  expect(text).toMatch(/State at the end .* g2 \[not served, locked by t1\]/);
  expect(text).toContain('prepare(attempt.id=t1');
  expect(text).toContain('state.branches[0]');
  expect(text).not.toMatch(/isTicking|group\.state/);
});

test('a transaction that is drawn has a beginning, and a restart that is cut short shows what was lost', async () => {
  const { text } = await graded(COMMIT, 'work-lost-in-a-crash', { test: 'recovery-cut-off' });
  expect(text).toMatch(/begin\(tx=t2.*outcome\(tx=t2/);
  expect(text).toMatch(/had the restart finished:.*70 → 100/);
});

test('the picture shows which copy of a page is bad', async () => {
  const { text } = await graded(COMMIT, 'no-read-back', { part: 'A' });
  expect(text).toMatch(/State at the end .*\(bad *\) \("a"/);
});

test('a legend is not cut off, and explains only what the picture has', async () => {
  expect((await graded(CLOCKS, 'ties-to-the-other', { part: 'B' })).text).toContain('unless it is holding.');
  const { text } = await graded(MEMBERSHIP, 'distance-from-commit', { test: 'learner-behind-a-backlog' });
  expect(text).toMatch(/\(1 \{s1,s2,s3\}\) .* A configuration reads/);
});

test('an election that starts too late is not said to be missing', async () => {
  const { text } = await graded(ELECTION, 'rival-resets-candidate', { test: 'every-case' });
  expect(text).toMatch(/to start an election, since #\d+\. That happens only in #\d+/);
});

test('a part that has lost no points is not red, although its tests violate an earlier rule', async () => {
  expect((await graded(ELECTION, 'replies-depose-nobody', {})).text).toMatch(/✘ Part A .* · Part C /);
});

test('entries that a snapshot has made stale are not said to be absent', async () => {
  const { run } = await graded(REPLICATION, 'no-repair-at-boot', { test: 'install-storm', seed: 35 });
  expect(run.because).toContain('Its log disagrees with its snapshot');
  expect(run.cause).toContain('at boot');
});

test('a follower that appends to a log which a snapshot has replaced is not told to write its entries', async () => {
  const { run } = await graded(REPLICATION, 'no-repair-at-boot', { test: 'install-storm', seed: 43 });
  expect(run.because).toContain('s1 acknowledges index 3');
  expect(run.cause).toContain('has not discarded the log that it replaces');
});

test('a record that a crash has lost is not shown as surviving', async () => {
  const { text } = await graded('09-mapreduce-gfs-bigtable', 'lazy-records', { test: 'replicas-restart' });
  expect(text).toMatch(/State at the end.*from before its crash\).* down, /);
});

test.each([
  ['a value', 'gentle-anti-entropy', 'entry.value !== null'],
  ['a death certificate', 'gentle-certificates', 'entry.value === null'],
])('the site that gives %s an earlier stamp is blamed, and not its origin', async (_, id, condition) => {
  const restamped = '{ ...entry, stamp: { ...entry.stamp, time: entry.stamp.time - 1 } }';
  const edit: [string, string] = [
    'of entries) this.resolve(entry);',
    `of entries) this.resolve(${condition} ? ${restamped} : entry);`,
  ];
  const { run } = await graded(GOSSIP, { 'anti-entropy.ts': [edit] }, { test: id });
  const [, culprit] = /once at \w+, but has two stamps: .*, and at (\w+) /.exec(run.because) ?? [];
  expect(run.cause).toContain(`${culprit} receives the stamp`);
  const blamed = run.pictures?.at(-1)?.picture.rows.filter(({ summary }) => summary === 'has a made-up entry');
  expect(blamed?.map(({ node }) => node)).toEqual([culprit]);
});
