import { expect, test } from 'vitest';
import { readProgram } from '../course/catalogue.ts';
import { UsageError } from '../course/errors.ts';
import type { TestResult } from '../judge/report.ts';
import { isLong } from '../tidy/form.ts';
import { onPath } from '../tidy/system-program.ts';
import { judgeBeside, loadLibrary } from './index.ts';

test('without Go, the error says what is missing and that no points depend on it', async () => {
  const loading = loadLibrary({ PATH: import.meta.dirname });
  await expect(loading).rejects.toBeInstanceOf(UsageError);
  await expect(loading).rejects.toThrow(/`go` was not found.*needs Go 1\.24.*No points depend on it/);
});

test.runIf(isLong).for(['one', 'others', 'all'] as const)(
  'the real library passes the scenarios and storms of lab 06 (--plays %s)',
  { timeout: 900_000 },
  async (plays, { skip }) => {
    skip(onPath('go', 'go.exe') === undefined, 'Go is not installed');
    const library = await loadLibrary(process.env);
    const lab = '06-raft-replication';
    const request = { lab, program: readProgram(lab, { kind: 'solution' }), seeds: 3, part: undefined };
    let calls = 0;
    const counted: typeof library = (id, call) => {
      calls++;
      return library(id, call);
    };
    const results: TestResult[] = [];
    for await (const result of judgeBeside(counted, plays, request)) results.push(result);
    expect(results.flatMap(({ id, verdict, because }) => (verdict === 'passed' ? [] : `${id}: ${because}`))).toEqual(
      [],
    );
    expect(results.length).toBeGreaterThan(20);
    expect(calls).toBeGreaterThan(1000);
  },
);
