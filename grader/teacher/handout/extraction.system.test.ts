/** Hands in the programs that can be found in the student copy. The slow test tries every one in every role. */

import { gzipSync } from 'node:zlib';
import { transformSync } from 'esbuild';
import { describe, expect, test } from 'vitest';
import type { Extracted } from '#dev/extract-programs';
import { courseRoot } from '../../grading/loader/root.ts';
import { courseFiles } from './contents.ts';
import { earnings, extract, handInsOf, isSkeleton, labs, lookAlikes, source } from './extraction.fixture.ts';

const extracted = await extract(await courseFiles({ labs, solutions: [] }, courseRoot));

/** The programs that the slow test has graded. */
const known = [
  /^labs\/\d\d-[^/]+\/tests\/(scripted|plain-server|played|played-coordinator|played-participant)\.ts$/,
  /^labs\/shared\/raft\/tests\/rules\/configurations\.ts$/,
];

describe('no program in the copy earns points', () => {
  test.each(labs)('in lab %s', { timeout: 900_000 }, async (lab) => {
    const isNew = (it: Extracted) => !isSkeleton(it) && !known.some((pattern) => pattern.test(it.path));
    // These labs have scripted partners in the student's own roles.
    const isPartner = (it: Extracted) => /^0[04]-/.test(lab) && it.path.includes(lab);
    // A challenge's program speaks only its own lab's protocol, so the other labs are left to the slow test.
    const isForeign = (it: Extracted) => it.path.includes('/flawed/') && !it.path.includes(lab);
    const handIns = handInsOf(
      lab,
      extracted.filter((it) => (isNew(it) || isPartner(it)) && !isForeign(it)),
    );
    expect(await earnings(lab, handIns, { quick: true })).toEqual([]);
  });

  test('a packed solution would be found', async () => {
    const lab = '04-single-decree-paxos';
    const path = 'labs/04-single-decree-paxos/tests/more/a.js';
    const { code } = transformSync(source(`solutions/${lab}/acceptor.ts`), { loader: 'ts', minify: true });
    const programs = await extract(new Map([[`${path}.gz`, gzipSync(code)]]));
    expect(await earnings(lab, handInsOf(lab, programs), { part: 'A', quick: true })).toEqual([
      `${path} as Acceptor: 20`,
    ]);
  });
});

describe("no class in the copy has the members of one of a solution's helpers", () => {
  test('as it is', () => expect(lookAlikes(extracted)).toEqual([]));

  test("a renamed copy of lab 06's store would be found", async () => {
    const renamed = source('solutions/06-raft-replication/store.ts').replace('class Store', 'class StateMachine');
    const programs = await extract(new Map([['labs/06-raft-replication/tests/rules/model.ts', renamed]]));
    expect(lookAlikes(programs)).toContain('StateMachine is like Store');
  });
});
