/**
 * A property of stopped clusters: after an operator's slips, each server either refuses to start and says why, or the
 * cluster has every acknowledged write. labs/cluster.md lists what cannot be detected, and no such slip is generated.
 */
import { cpSync, existsSync, readFileSync, renameSync, rmSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { eventually } from '#dev/real-cluster';
import type { KeyValueStore } from '../grading/course/deployment.ts';
import { UsageError } from '../grading/course/errors.ts';
import { type ProgramSource, readProgram } from '../grading/loader/read-program.ts';
import { makeTempFolder } from '../grading/sandbox/process/temp-folder.ts';
import { Cluster } from './cluster.ts';
import { type Input, type Outcome, Sessions } from './gateway/sessions.ts';
import { type ClusterPlan, planCluster } from './plan.ts';
import { Shell } from './shell.ts';

const nodes = ['s1', 's2', 's3'] as const;
/** The same folder at two earlier times, and the folders of other clusters. */
const sources = ['stopped', 'running', 'other cluster', 'other lab', 'other program'] as const;

type Slip = { readonly node: string } & (
  | { readonly kind: 'delete' }
  | { readonly kind: 'cut'; readonly percent: number }
  | { readonly kind: 'swap' | 'copy'; readonly other: string }
  | { readonly kind: 'restore'; readonly from: (typeof sources)[number]; readonly withPosition: boolean }
  | { readonly kind: 'restore owner'; readonly from: (typeof sources)[number] }
);

const node = fc.constantFrom(...nodes);
const from = fc.constantFrom(...sources);
const restore = (withPosition: boolean) =>
  fc.record({ kind: fc.constant('restore' as const), node, from, withPosition: fc.constant(withPosition) });
const slip: fc.Arbitrary<Slip> = fc.oneof(
  fc.record({ kind: fc.constant('delete' as const), node }),
  fc.record({ kind: fc.constant('cut' as const), node, percent: fc.integer({ min: 0, max: 99 }) }),
  fc.record({ kind: fc.constantFrom('swap' as const, 'copy' as const), node, other: node }),
  fc.record({ kind: fc.constant('restore owner' as const), node, from }),
  restore(false),
);
/** Only peers can notice that a log has been restored together with its position file, so theirs stay intact. */
const slips: fc.Arbitrary<Slip[]> = fc.oneof(fc.array(slip, { minLength: 1, maxLength: 3 }), fc.tuple(restore(true)));

const examples: Slip[][] = [
  [
    { kind: 'copy', node: 's2', other: 's3' },
    { kind: 'delete', node: 's1' },
  ],
  [
    { kind: 'cut', node: 's1', percent: 60 },
    { kind: 'restore', node: 's2', from: 'running', withPosition: false },
  ],
  [{ kind: 'restore', node: 's2', from: 'running', withPosition: true }],
  [{ kind: 'restore', node: 's1', from: 'other cluster', withPosition: true }],
];

function apply(slip: Slip, data: string, root: string): void {
  const log = join(data, `${slip.node}.wal`);
  const bring = (source: string, name: string) => cpSync(join(root, source, name), join(data, name));
  if (slip.kind === 'restore owner') return bring(slip.from, 'owner.txt');
  if (slip.kind === 'restore') {
    if (slip.withPosition) bring(slip.from, `synced/${slip.node}`);
    return bring(slip.from, `${slip.node}.wal`);
  }
  if (slip.kind === 'delete' || !existsSync(log)) return rmSync(log, { force: true });
  if (slip.kind === 'cut') {
    const used = readFileSync(log).findLastIndex((byte) => byte !== 0) + 1;
    return truncateSync(log, Math.floor((used * slip.percent) / 100));
  }
  const other = join(data, `${slip.other}.wal`);
  if (other === log || !existsSync(other)) return;
  renameSync(log, `${log}.tmp`);
  cpSync(other, log);
  if (slip.kind === 'swap') renameSync(`${log}.tmp`, other);
}

async function planOf(lab: string, source: ProgramSource = { kind: 'solution' }): Promise<ClusterPlan> {
  const plan = await planCluster({ lab, servers: 3 }, readProgram(lab, source));
  if (!('nodes' in plan)) throw new Error('The program does not build.');
  return plan;
}

type Insist = (input: Input) => Promise<Outcome>;

async function running(plan: ClusterPlan, data: string, use: (cluster: Cluster, insist: Insist) => Promise<unknown>) {
  const cluster = new Cluster(plan, { data, program: data.endsWith('other program') ? 'another' : 'solution' });
  const session = new Sessions(cluster.links, plan.deployment.store as KeyValueStore).take();
  const insist: Insist = async (input) => {
    let outcome: Outcome;
    await eventually(async () => {
      outcome = await session.execute(input);
      return outcome !== undefined;
    });
    return outcome;
  };
  try {
    await use(cluster, insist);
  } finally {
    await cluster.stop();
  }
}

/** In the folder "current", s3 lacks the last two writes, so it could overwrite them with the help of a stale peer. */
async function prepare(plan: ClusterPlan, root: string): Promise<void> {
  const current = join(root, 'current');
  const put = (key: string): Input => ({ kind: 'put', key, value: key });
  const backUp = (name: string) => cpSync(current, join(root, name), { recursive: true });
  await running(plan, current, (cluster, insist) => cluster.start().then(() => insist(put('a'))));
  backUp('stopped');
  await running(plan, current, async (cluster, insist) => {
    await cluster.start(['s1', 's2']);
    await insist(put('b'));
    backUp('running');
    await insist(put('c'));
  });
  await running(plan, join(root, 'other cluster'), (cluster, insist) => cluster.start().then(() => insist(put('x'))));
  await running(plan, join(root, 'other program'), (cluster) => cluster.start([]));
  await running(await planOf('07-raft-membership'), join(root, 'other lab'), (cluster) => cluster.start([]));
}

async function check(cluster: Cluster, insist: Insist, list: readonly Slip[]): Promise<void> {
  const touched = list.flatMap((it) =>
    it.kind === 'restore owner' ? nodes : it.kind === 'swap' ? [it.node, it.other] : it.node,
  );
  const refusals = new Map<string, unknown>();
  cluster.on('failed', (id, { problem }) => refusals.set(id, problem));
  try {
    await cluster.start();
  } catch (error) {
    expect(error).toBeInstanceOf(UsageError);
    return expect(String(error)).toMatch(/belongs to another cluster/);
  }
  for (const problem of refusals.values()) expect(problem).toMatch(/^refuses to start: .*"replace s\d"/);
  const up = nodes.filter((id) => cluster.stateOf(id) === 'up');
  expect([...up, ...refusals.keys()].sort()).toEqual(nodes);
  expect(touched, 'an intact server was refused').toEqual(expect.arrayContaining([...refusals.keys()]));
  if (up.length < 2) return;
  const shell = new Shell(cluster, undefined, async () => true);
  for (const id of [...refusals.keys()])
    await eventually(async () => /^Replaced/.test(await shell.run(`replace ${id}`)));
  // This leaves the server whose log was wrong, or has been replaced, with one that may be behind.
  await cluster.kill([touched.includes('s1') ? 's2' : 's1']);
  for (const key of 'abc') expect(await insist({ kind: 'get', key })).toBe(key);
}

/** `runs`: how many lists of slips to generate, in addition to the examples. */
export function testSlips(runs: number): void {
  test('slips with the files of a stopped cluster end in a refusal, or lose nothing', {
    timeout: 60_000 + 10_000 * runs,
  }, async () => {
    const root = makeTempFolder();
    const plan = await planOf('06-raft-replication');
    await prepare(plan, root);
    const property = fc.asyncProperty(slips, async (list: readonly Slip[]) => {
      const data = join(root, 'slipped');
      rmSync(data, { recursive: true, force: true });
      cpSync(join(root, 'current'), data, { recursive: true });
      for (const each of list) apply(each, data, root);
      await running(plan, data, (cluster, insist) => check(cluster, insist, list));
    });
    await fc.assert(property, { seed: 65, numRuns: examples.length + runs, examples: examples.map((it) => [it]) });
  });
}
