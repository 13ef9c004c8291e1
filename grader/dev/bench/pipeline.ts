/**
 * Guest and judge on two cores against everything in one process without recording, and the bytes that an event takes
 * on its way from the guest to the judge.
 */

import { Writer } from '../../engine/base/bytes.ts';
import { Recorder } from '../../engine/simulator/answers.ts';
import { LiveBackend } from '../../engine/simulator/live-backend.ts';
import { blind } from '../../engine/simulator/observer.ts';
import { buildProgram } from '../../grading/compiler/build-program.ts';
import { boundsOf, makeWorld } from '../../grading/course/make-world.ts';
import { allTests } from '../../grading/course/suite.ts';
import { entriesIn } from '../../grading/judge/lab/lab-files.ts';
import { gradeLocally } from '../../grading/judge/workers/grade-locally.ts';
import { openJudge } from '../../grading/judge/workers/open-judge.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { loadUnsandboxed } from '../../grading/sandbox/guest/load-unsandboxed.ts';
import { whereIn } from '../../grading/sandbox/guest/where.ts';
import { LAB } from './mutex-world.ts';
import { type Benchmark, fixed, medianTimesMs } from './timing.ts';

export const pipeline: Benchmark = {
  what: 'lab 01 graded by guest and judge against the in-process runner, wall time (aim: ≤ 2×; ≤ 16 bytes per event)',
  async run(say) {
    const program = readProgram(LAB, { kind: 'solution' });
    const judge = openJudge({ warm: true });
    const request = { lab: LAB, program, part: 'B', seeds: 3000 };
    const [guest = 0, local = 0] = await medianTimesMs(
      3,
      () => judge.grade(request),
      () => gradeLocally(request),
    );
    await judge.close();
    say(
      `part B, 3,000 seeds per storm: guest and judge ${fixed(guest, 0)} ms, in process ${fixed(local, 0)} ms: ` +
        `${fixed(guest / local)}×`,
    );
    for (const [test, { bytes, events }] of await channelTraffic())
      say(`${test}: ${fixed(bytes / events, 1)} bytes per event on the channel (${events} events)`);
  },
};

async function channelTraffic(): Promise<Map<string, { bytes: number; events: number }>> {
  const found = new Map<string, { bytes: number; events: number }>();
  const { files } = readProgram(LAB, { kind: 'solution' });
  const built = await buildProgram({ files, entries: entriesIn(await loadSuite(LAB)) });
  if (built.kind === 'rejected') throw new Error('the solution does not build');
  const start = loadUnsandboxed(built.program.code, built.program.stateless);
  for (const test of allTests(await loadSuite(LAB))) {
    if (test.kind !== 'storm') continue;
    let bytes = 0;
    let events = 0;
    for (let seed = 1; seed <= 20; seed++) {
      const writer = new Writer();
      const backend = new LiveBackend({ start, classes: test.protocol.roles, where: whereIn(built.program) });
      const world = makeWorld(test, { seed, choices: [] }, new Recorder(backend, writer), () => blind, boundsOf({}));
      world.run();
      bytes += writer.length;
      events += world.event + 1;
    }
    found.set(test.id, { bytes, events });
  }
  return found;
}
