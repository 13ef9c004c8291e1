/** What lab 05 promises beyond its verdicts: the paper's numbers, and what the next labs build on. */
import { expect, test } from 'vitest';
import {
  backendOf,
  boundsOf,
  buildProgram,
  compileProtocol,
  counterexampleOf,
  entriesIn,
  gradeLocally,
  judgeRun,
  loadUnsandboxed,
  readProgram,
} from '#grading';
import * as raft from '#lab/05-raft-election';
import { distributionLines } from '../../../grader/views/reports/distributions.ts';
import { plainPage, sanitised, styleOf } from '../../../grader/views/reports/style.ts';

const lab = '05-raft-election';

test('the solution reproduces Figure 16, and the report draws it', async () => {
  const outcome = await gradeLocally({ lab, program: readProgram(lab, { kind: 'solution' }), part: 'C', seeds: 1 });
  const tests = outcome.kind === 'graded' ? outcome.report.tests : [];
  const [none, narrow, ...wide] = tests.flatMap(({ measured }) => measured?.[0]?.row ?? []);
  expect(none?.found.p5).toBe(10_000);
  expect(wide).toHaveLength(3);
  for (const { found, published } of wide) {
    for (const metric of ['p50', 'mean'] as const)
      expect(Math.abs(found[metric] / published[metric] - 1)).toBeLessThan(0.1);
    expect(narrow?.found.p50).toBeGreaterThan(1.5 * found.p50);
  }
  const ascii = distributionLines(sanitised(tests, false), styleOf({ width: 60, color: false, unicode: false }));
  for (const line of ascii) expect(line).toMatch(/^[ -~]{0,60}$/);
  await expect([...distributionLines(tests, styleOf(plainPage)), ...ascii, ''].join('\n')).toMatchFileSnapshot(
    'figure-16.txt',
  );
});

test('part A earns its points before there are heartbeats or random timeouts', async () => {
  const solution = readProgram(lab, { kind: 'solution' });
  const text = (solution.files.get('server.ts') ?? '')
    .replaceAll('this.sendHeartbeats();', ';')
    .replace('this.random()', '0');
  const program = { ...solution, files: new Map(solution.files).set('server.ts', text) };
  expect(await gradeLocally({ lab, program, part: 'A', seeds: 30 })).toMatchObject({ report: { points: 36 } });
});

test('a later lab names the violated rule of lab 05, and its notes', async () => {
  const kept = raft.electionRulesKept(raft.requestsAnswered);
  const later = raft.partA.scenario({
    id: 'later',
    title: '',
    ownRule: kept[0]!,
    properties: kept,
    world: raft.amongScripted(3, 50),
    script: ['p1', 'p2'].map((candidate) => raft.says(candidate, raft.requestVote(1))),
  });
  const { files } = readProgram(lab, { kind: 'variant', id: 'votes-for-all' });
  const built = await buildProgram({ files, entries: entriesIn({ lab, public: [later], hidden: [] }) });
  if (built.kind === 'rejected') throw new Error('does not build');
  const live = { start: loadUnsandboxed(built.program.code), classes: raft.protocol.roles, where: () => undefined };
  const judged = judgeRun(later, { seed: 1, choices: [] }, backendOf(later, live, boundsOf({})), boundsOf({}));
  const next = { id: '06-next', lecture: '06-next', parts: [] };
  expect(counterexampleOf(later, 1, { judged, events: [] }, next)).toMatchObject({
    property: 'election-safety-kept',
    rule: raft.oneVotePerTerm.rule,
    because:
      's1 voted for p1 in term 1. In the same term it votes for p2. This is one-vote-per-term, one of the rules from lab 05.',
    lecture: '05-raft-election/notes.md#votes',
    spec: '05-raft-election/spec.md#one-vote-per-term',
  });
});

test('the messages of the later labs compile, and include those of this one', () => {
  const { message } = compileProtocol({ ...raft.protocol, message: raft.RaftMessage });
  for (const sent of [raft.heartbeat(1), { type: 'timeoutNow', term: 1 }]) expect(message.copy(sent)).toEqual(sent);
});
