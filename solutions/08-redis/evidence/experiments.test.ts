/** What lab 08 promises beyond its verdicts: the losses, the CAP table, and times like those of the real systems. */
import { expect, test } from 'vitest';
import { type Json, statisticalTest, typed } from '#course';
import type { JsonTypes } from '#engine';
import {
  type Asked,
  backendOf,
  boundsOf,
  buildProgram,
  entriesIn,
  gradeLocally,
  judgeRun,
  loadUnsandboxed,
  type ProgramSource,
  readProgram,
} from '#grading';
import { plainPage } from '../../../grader/views/reports/style.ts';
import { renderText } from '../../../grader/views/reports/text.ts';
import { renderHtml } from '../../../grader/web/report/html.ts';
import type { Output } from '../../../labs/06-raft-replication/messages.ts';

import { protocol } from '../../../labs/06-raft-replication/tests/parts.ts';
import {
  type Answers,
  columnOf,
  machines,
  operations,
  scheduleOf,
} from '../../../labs/08-redis/tests/scenarios/cap.ts';
import { losses } from '../../../labs/08-redis/tests/scenarios/losses.ts';

const lab = '08-redis';

async function grade(asked: Asked, source: ProgramSource = { kind: 'solution' }) {
  const outcome = await gradeLocally({ lab, program: readProgram(lab, source), ...asked });
  if (outcome.kind !== 'graded') throw new Error(JSON.stringify(outcome));
  return outcome.report;
}

test("Raft's column is what lab 06's solution does in the same partitions (-u records it again)", async () => {
  const common = { heartbeatInterval: 100, preVote: true, checkQuorum: true, maxEntries: 64, compactAfter: null };
  // a times out first, so that it leads, as it does under Redis. The others wait at least `downAfter`.
  const nodes = machines.map((id) => {
    const [electionTimeoutMin, electionTimeoutMax] = id === 'a' ? [150, 160] : [200, 400];
    return { id, role: 'server', options: { ...common, electionTimeoutMin, electionTimeoutMax } };
  });
  const requests = operations.map(({ at, node, id, key, isWrite }) => {
    const operation = isWrite ? { type: 'command', op: { type: 'put', key, value: 'v' } } : { type: 'read', key };
    return { at, node, request: { ...operation, client: `${id}`, seq: 1 } as Json };
  });
  const raft = statisticalTest({
    id: 'cap',
    title: '',
    part: 'C',
    protocol,
    runs: 1,
    metrics: [],
    world: () => ({ plan: { nodes, requests, ...scheduleOf((id) => [id]) } }),
    fold: typed<JsonTypes & { output: Output }>().fold<Answers>({
      initial: () => ({}),
      on: {
        output: (answers, { at, value }) =>
          value?.type === 'reply'
            ? { [value.client]: { at: at / 1000, isFound: value.result !== '' }, ...answers }
            : answers,
      },
    }),
  });
  const { files } = readProgram('06-raft-replication', { kind: 'solution' });
  const built = await buildProgram({ files, entries: entriesIn({ lab, public: [raft], hidden: [] }) });
  if (built.kind === 'rejected') throw new Error('does not build');
  const live = { start: loadUnsandboxed(built.program.code), classes: protocol.roles, where: () => undefined };
  const judged = judgeRun(raft, { seed: 1, choices: [] }, backendOf(raft, live, boundsOf({})), boundsOf({}));
  const column = columnOf(judged.folds.stateOf() as Answers);
  expect(judged.ending.kind).toBe('held');
  for (const rows of column) expect(rows).toMatchObject({ 'acknowledged writes lost': '0', 'stale reads': '0' });
  await expect(`${JSON.stringify(column, null, 2)}\n`).toMatchFileSnapshot(
    '../../../labs/08-redis/tests/scenarios/cap-raft.json',
  );
});

test('the report shows the tables and draws a loss', async () => {
  const reports = [];
  for (const test of ['cap', 'sentinel-times', 'cluster-times', 'lost-split-brain'])
    reports.push(await grade({ test }));
  await expect(reports.map((it) => renderText(it, plainPage)).join('\n')).toMatchFileSnapshot('experiments.txt');
  for (const report of reports) {
    const narrow = renderText(report, { width: 60, color: false, unicode: false }).split('\n');
    expect(narrow.filter((line) => !/^[ -~]{0,60}$|notes\.md/.test(line))).toEqual([]);
    expect(await renderHtml(report)).toContain(report.tests[0]?.table ? '"caption":' : '"demonstration":{');
  }
});

test("the solution's median times, except that of ODOWN, lie within the ranges measured for Redis", async () => {
  const { tests } = await grade({ tests: ['sentinel-times', 'cluster-times'] });
  const rows = tests.flatMap(({ table }) => table?.rows.slice(1) ?? []);
  const outside = rows.filter(([, ours = '', redis = '']) => {
    const [, median = 0] = ours.split(' ').map(Number);
    const [least = 0, , greatest = 0] = redis.split(' ').map(Number);
    return !(least <= median && median <= greatest);
  });
  expect(rows).toHaveLength(9);
  // A killed master's connections are reset, so all real sentinels start counting at once. The notes explain this.
  expect(outside.map(([label]) => label)).toEqual(['killed: first ODOWN']);
});

test('the solution loses a write in every way, and fails nothing', async () => {
  const { tests, failures } = await grade({ tests: losses.map(({ id }) => id) });
  expect(failures).toEqual([]);
  expect(tests.filter((it) => it.demonstration).map(({ id }) => id)).toEqual(losses.map(({ id }) => id));
});

test('a program may keep a write, but a wrong loss is never shown as allowed', async () => {
  const kept = await grade({ test: 'lost-empty-master' }, { kind: 'alternative', id: 'persistent' });
  expect(kept.tests).toMatchObject([{ verdict: 'passed', demonstration: null }]);
  const [wrong] = (await grade({ test: 'lost-split-brain' }, { kind: 'variant', id: 'demotion-flushes' })).tests;
  expect(wrong?.verdict).toBe('violated');
  expect(wrong).not.toHaveProperty('demonstration');
});
