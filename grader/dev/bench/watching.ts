/**
 * The times from a save to the first result and to the report, in the real watch loop: real files, a real watcher, warm
 * judges.
 */
import { appendFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import type { CachedResults } from '#grading';
import { affectedTests, allTests, listLabs, loadSuite, type Manifest, openJudge, readProgram } from '#grading';
import { type WatchState, watchLab } from '#tools';
import { copyCourse, solve } from '../support/course-copy.ts';
import { type Benchmark, fixed, median } from './timing.ts';

const SAVES = 20;
/** The full run is under way by then, as it usually is when the next save comes. */
const PAUSE_MS = 400;

export const watching: Benchmark = {
  what:
    `median of ${SAVES} saves, each file in turn (aims: first result ≤ 300 ms; ` +
    'report ≤ 1 s in labs 00, 01, 02, 04, else ≤ 3 s)',
  async run(say) {
    const root = copyCourse();
    for (const lab of listLabs()) {
      solve(root, lab.id);
      const { first, whole } = await timesOf(lab, root);
      const ms = (times: number[]) => `${fixed(median(times), 0)} ms (at most ${fixed(Math.max(...times), 0)})`;
      say(`lab ${lab.id.slice(0, 2)}: first result ${ms(first)}, report ${ms(whole)}`);
    }
    rmSync(root, { recursive: true });
  },
};

async function timesOf(lab: Manifest, root: string) {
  const tests = allTests(await loadSuite(lab.id));
  const read = () => readProgram(lab.id, { kind: 'handed-in' }, root, root);
  const [first, whole]: [number[], number[]] = [[], []];
  const stop = new AbortController();
  let savedAt: number | undefined;
  /** The results of other tests are cached, and arrive immediately. */
  let affected: readonly string[] = [];
  const save = () => {
    const file = lab.handIn[whole.length % lab.handIn.length] ?? '';
    affected = affectedTests(tests, read().files, [file]).map(({ id }) => id);
    savedAt = performance.now();
    appendFileSync(join(root, 'labs', lab.id, file), `// save ${whole.length}\n`);
  };
  let wasQuick = false;
  const draw = ({ phase }: WatchState) => {
    const isQuick = phase.kind === 'grading' && phase.depth === 'quick';
    const hasEnded = wasQuick && !isQuick && phase.kind !== 'saving';
    const hasResult = hasEnded || (isQuick && affected.some((id) => id in phase.ended));
    wasQuick = isQuick;
    if (savedAt !== undefined && hasResult && first.length === whole.length) first.push(performance.now() - savedAt);
    if (!hasEnded) return;
    if (savedAt !== undefined) whole.push(performance.now() - savedAt);
    if (whole.length < SAVES) setTimeout(save, PAUSE_MS);
    else stop.abort();
  };
  const [quick, longer] = [openJudge({ warm: true, workers: Math.min(availableParallelism(), 4) }), openJudge()];
  const cached: CachedResults = new Map();
  await watchLab({
    labs: [lab],
    lab,
    logbook: '',
    view: { width: 80, height: 24, color: false, unicode: true, diagrams: true, keys: false },
    folderOf: () => join(root, 'labs', lab.id),
    read: async () => read(),
    grade: (request, depth) => (depth === 'quick' ? quick : longer).grade({ ...request, cached }),
    run: async () => undefined,
    draw,
    signal: stop.signal,
  });
  await Promise.all([quick.close(), longer.close()]);
  return { first, whole };
}
