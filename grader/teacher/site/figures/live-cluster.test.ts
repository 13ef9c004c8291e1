/** The Raft that runs on our home page, under whatever a visitor may do to it. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { courseRoot } from '../../../grading/loader/root.ts';
import { loadCluster } from '../home-cluster.ts';
import { ClusterRun } from './live-cluster.ts';

const cluster = await loadCluster(courseRoot, '05-raft-election');

const serversOf = ({ running }: ClusterRun) =>
  running.map(({ id, status }) => ({ id, ...(status as { role: string; term: number }) }));
const leadersOf = (run: ClusterRun) => serversOf(run).filter(({ role }) => role === 'leader');

const ids = cluster.nodes.map(({ id }) => id);
const taps = fc.array(fc.record({ node: fc.constantFrom(...ids), wait: fc.nat(250) }), { maxLength: 30, size: 'max' });

/** Returns a function that checks the run's present state against all earlier ones. */
function safetyCheck(run: ClusterRun): () => void {
  const winners = new Map<number, string>();
  return () => {
    for (const { id, term } of leadersOf(run)) {
      if ((winners.get(term) ?? id) !== id) expect.fail(`Term ${term} has two leaders.`);
      winners.set(term, id);
    }
  };
}

test('a term has at most one leader, and a majority that is left alone elects one and keeps it', () => {
  const property = fc.property(fc.nat(), taps, (seed, made) => {
    const run = new ClusterRun(cluster, seed);
    const check = safetyCheck(run);
    for (const { node, wait } of made) {
      run.toggle(node);
      for (let ms = 0; ms < wait; ms++) {
        run.advance(1);
        check();
      }
    }
    for (const { id, isUp } of run.scene.nodes) if (!isUp && run.running.length < 3) run.toggle(id);
    run.advance(3000);
    const leaders = leadersOf(run);
    expect(leaders).toHaveLength(1);
    run.advance(500);
    expect(leadersOf(run)).toEqual(leaders);
    expect(run.description).toMatch(
      new RegExp(`${leaders[0]?.id} (is the leader of term ${leaders[0]?.term}|leads\\.)`),
    );
  });
  fc.assert(property);
});

test('servers that crash all the time still vote only once in a term', () => {
  const property = fc.property(fc.nat(), (seed) => {
    const run = new ClusterRun({ ...cluster, startMs: 0 }, seed);
    const check = safetyCheck(run);
    for (let ms = 0; ms < 300; ms++) {
      run.advance(1);
      check();
      for (const { id, role, term } of serversOf(run)) {
        if (role !== 'follower' || term === 0) continue;
        run.toggle(id);
        run.toggle(id);
      }
    }
  });
  expect(() => fc.assert(property, { numRuns: 20 })).not.toThrow();
});

test('the sentence says who took over, until the crashed leader is back', () => {
  const run = new ClusterRun(cluster);
  const old = leadersOf(run)[0]?.id ?? '';
  run.toggle(old);
  run.advance(1000);
  const next = leadersOf(run)[0]?.id;
  expect(run.description).toContain(`You crashed ${old}, and now ${next} leads.`);
  const disk = run.scene.nodes.find(({ id }) => id === old)?.fields.map(({ disk }) => disk);
  expect(disk).toEqual([{ kind: 'term', number: 1 }, old]);
  run.toggle(old);
  expect(run.description).toContain(`${next} is the leader`);
});

test('a visitor finds a leader, and after three hours it still leads', () => {
  const run = new ClusterRun(cluster);
  const leaders = leadersOf(run);
  expect(leaders).toHaveLength(1);
  run.advance(3 * 3600 * cluster.msPerSecond);
  expect(leadersOf(run)).toEqual(leaders);
});
