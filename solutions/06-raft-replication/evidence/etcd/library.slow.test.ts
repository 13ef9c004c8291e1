import { expect, test } from 'vitest';
import { readProgram, type TestResult } from '#grading';
import { judgeWithEtcd } from '../../../../grader/cluster/etcd.ts';
import { exportsOf } from '../../../../labs/06-raft-replication/tests/etcd/index.ts';
import { loadLibrary } from '../../../../labs/06-raft-replication/tests/etcd/library.ts';

test.for(['one', 'others', 'all'] as const)(
  'the real library passes the scenarios, storms and sweeps of lab 06 (--plays %s)',
  { timeout: 900_000 },
  async (plays) => {
    const library = await loadLibrary(process.env);
    const lab = '06-raft-replication';
    // The default of `lockstep etcd`. With only a few seeds, some storms do not reach their goals.
    const seeds = 20;
    const request = { lab, program: readProgram(lab, { kind: 'solution' }), seeds, part: undefined };
    let calls = 0;
    const counted: typeof library = (id, call) => {
      calls++;
      return library(id, call);
    };
    const results: TestResult[] = [];
    for await (const result of judgeWithEtcd(exportsOf(counted), plays, request)) results.push(result);
    expect(results.flatMap(({ id, verdict, because }) => (verdict === 'passed' ? [] : `${id}: ${because}`))).toEqual(
      [],
    );
    expect(results.length).toBeGreaterThan(20);
    expect(calls).toBeGreaterThan(1000);
  },
);
