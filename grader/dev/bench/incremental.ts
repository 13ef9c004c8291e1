/** What `check` costs after a small change to the course. */
import { appendFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { timed } from '../support/commands.ts';
import { copyCourse } from '../support/course-copy.ts';
import { type Benchmark, cpuRatio } from './timing.ts';

export const check: Benchmark = {
  what: '`check` of all labs, CPU time after editing comments / from cold',
  async run(say) {
    const root = copyCourse();
    const edited = [
      'labs/shared/raft/messages.ts',
      'solutions/06-raft-replication/server.ts',
      'grader/engine/simulator/world.ts',
    ];
    try {
      const cold = timed(root, 'check').cpu;
      for (const path of edited) appendFileSync(join(root, path), '// A comment.\n');
      say(cpuRatio(timed(root, 'check').cpu, cold, 0.1));
    } finally {
      rmSync(root, { recursive: true });
    }
  },
};
