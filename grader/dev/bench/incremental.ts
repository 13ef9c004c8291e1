/** What `handout` and `check` cost after a small change to the course. */
import { appendFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { checkOut, timed } from '../support/commands.ts';
import { copyCourse } from '../support/course-copy.ts';
import { type Benchmark, cpuRatio } from './timing.ts';

export const handout: Benchmark = {
  what: '`handout` of all labs for the second time, CPU time now / at the baseline',
  baseline: '89d04d6e',
  async run(say, baseline) {
    const old = makeTempFolder();
    const now = copyCourse();
    const cpuTime = (root: string) => timed(root, 'handout students').cpu;
    try {
      checkOut(old, baseline);
      for (const root of [old, now]) cpuTime(root);
      say(`no change: ${cpuRatio({ now: cpuTime(now), before: cpuTime(old) }, 0.2)}`);
      for (const root of [old, now])
        appendFileSync(join(root, 'solutions/06-raft-replication/tests/index.ts'), 'export const changed = true;\n');
      say(`lab 06 changed: ${cpuRatio({ now: cpuTime(now), before: cpuTime(old) }, 0.35)}`);
    } finally {
      for (const folder of [old, now]) rmSync(folder, { recursive: true });
    }
  },
};

export const check: Benchmark = {
  what: '`check` of all labs, CPU time after editing comments / from cold',
  async run(say) {
    const root = copyCourse();
    const edited = [
      'labs/shared/raft/messages.ts',
      'solutions/06-raft-replication/server.ts',
      'grader/engine/index.ts',
    ];
    try {
      const before = timed(root, 'check').cpu;
      for (const path of edited) appendFileSync(join(root, path), '// A comment.\n');
      say(cpuRatio({ now: timed(root, 'check').cpu, before }, 0.1));
    } finally {
      rmSync(root, { recursive: true });
    }
  },
};
