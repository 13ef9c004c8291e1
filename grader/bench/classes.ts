/** Classes of 180: how fast `class` is, what interruptions and a larger class cost it, and what a second worker brings. Linux only. */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { labFolders } from '../course/catalogue.ts';
import { makeTempFolder } from '../sandbox/process/temp-folder.ts';
import { startRedis } from '../tidy/redis.ts';
import { BEFORE, checkOut, contentsOf, type Running, started, timed } from './commands.ts';
import { copyCourse } from './course-copy.ts';
import { writeClass } from './sample-class.ts';
import { type Benchmark, fixed, type Say, wall } from './timing.ts';

const SIZE = 180;
type Timed = Readonly<Record<'wall' | 'cpu', number>>;
const sum = (all: readonly Timed[], of: keyof Timed) => all.reduce((total, it) => total + it[of], 0);

/** In a copy, so that nobody's edits disturb it. */
const inCopy = (run: (root: string, say: Say) => Promise<void>) => async (say: Say) => {
  const root = copyCourse();
  await run(root, say).finally(() => rmSync(root, { recursive: true }));
};

/** Some wrong programs take five times as long as others, so both sides grade the very same submissions. */
export const wholeClass: Benchmark = {
  what: `${SIZE} submissions over all labs; submissions an hour with \`class\` / one by one at commit ${BEFORE} (aim: ≥ 4)`,
  run: inCopy(async (root, say) => {
    const old = makeTempFolder();
    checkOut(old);
    const labs = labFolders();
    const [all, inClass, oneByOne]: [Timed[], Timed[], Timed[]] = [[], [], []];
    for (const [place, lab] of labs.entries()) {
      const folder = join(root, `class-${lab}`);
      const names = writeClass(folder, lab, Math.floor((SIZE + place) / labs.length), false);
      const each = (seconds: number) => `${fixed(seconds / names.length, 1)} s each`;
      const whole = timed(root, `class ${lab} ${folder}`);
      all.push(whole);
      say(`${lab}: ${each(whole.wall)}`);
      if (!existsSync(join(old, 'labs', lab))) continue;
      const before = names.map((it) => timed(old, `grade ${lab} --path ${folder}/${it} --official --student ${it}`));
      inClass.push(whole);
      oneByOne.push(...before);
      say(`  ${fixed(sum(before, 'wall') / whole.wall)} × one by one (${each(sum(before, 'wall'))})`);
    }
    const ratio = (of: keyof Timed) => fixed(sum(oneByOne, of) / sum(inClass, of));
    say(`all labs of that commit: ${ratio('wall')} × one by one, which takes ${ratio('cpu')} × the CPU time`);
    const time = sum(all, 'wall');
    say(
      `wall time / (CPU time / cores): ${fixed((time * availableParallelism()) / sum(all, 'cpu'))} (aim: ≤ 1.1; ${fixed(time / 60, 1)} min)`,
    );
  }),
};

const doneIn = (out: string): number =>
  existsSync(join(out, 'feedback')) ? readdirSync(join(out, 'feedback')).length : 0;

/** In MB, with its guests. */
const memoryOf = ({ pid }: Running): number =>
  execFileSync('ps', ['-e', '-o', 'pgid=,rss='], { encoding: 'utf8' })
    .split('\n')
    .map((line) => line.trim().split(/ +/).map(Number))
    .reduce((sum, [group, kilobytes = 0]) => sum + (group === pid ? kilobytes / 1024 : 0), 0);

export const interruptedClass: Benchmark = {
  what: `${SIZE} submissions of lab 00, each with files of its own: in one go, and interrupted three times`,
  run: inCopy(async (root, say) => {
    writeClass(join(root, 'class'), '00-warm-up', SIZE, true);
    const start = (out: string) => started(root, ['class', '00', 'class', '--out', out]);
    const peaks = [0, 0, 0, 0];
    const whole = await wall(async () => {
      const running = start('whole');
      const watching = setInterval(() => {
        const quarter = Math.min(3, Math.floor((4 * doneIn(join(root, 'whole'))) / SIZE));
        peaks[quarter] = Math.max(peaks[quarter] ?? 0, memoryOf(running));
      }, 1000);
      await running.ended.finally(() => clearInterval(watching));
    });
    say(`memory in each quarter of the class: ${peaks.map((it) => fixed(it, 0)).join(', ')} MB`);
    const pieces = await wall(async () => {
      for (const [place, signal] of (['SIGINT', 'SIGKILL', 'SIGKILL'] as const).entries()) {
        const running = start('pieces');
        while (doneIn(join(root, 'pieces')) < ((place + 1) * SIZE) / 4) await sleep(200);
        await running.kill(signal);
      }
      await start('pieces').ended;
    });
    const [one, other] = ['whole', 'pieces'].map((out) => contentsOf(join(root, out)));
    say(
      `interrupted / in one go: ${fixed(pieces / whole)} (${fixed(whole / 1000, 0)} s); ${Object.keys(one ?? {}).length} files, ${isDeepStrictEqual(one, other) ? 'the same byte for byte' : 'DIFFERENT'}`,
    );
    say(`once more, with nothing to grade: ${fixed((await wall(() => start('whole').ended)) / whole)}`);
  }),
};

export const queuedClass: Benchmark = {
  what: 'submissions an hour with two workers / with one, each on a core of its own (aim: ≥ 1.8)',
  run: inCopy(async (root, say) => {
    const size = 48;
    writeClass(join(root, 'class'), '00-warm-up', size, true);
    const redis = await startRedis();
    const worker = (core: number) => started(root, ['worker', '--queue', redis.url], ['taskset', '-c', `${core}`]);
    const round = async (out: string, cores: readonly number[], killEveryMs?: number) => {
      const workers = cores.map(worker);
      while (!workers.every((it) => it.printed().includes('Waiting'))) await sleep(200);
      let kills = 0;
      const kill = () => void workers.splice(kills % 2, 1, worker(kills++ % 2))[0]?.kill('SIGKILL');
      const killing = killEveryMs === undefined ? undefined : setInterval(kill, killEveryMs);
      const ms = await wall(() => started(root, ['class', '00', 'class', '--out', out, '--queue', redis.url]).ended);
      clearInterval(killing);
      await Promise.all(workers.map((it) => it.kill('SIGINT')));
      return { ms, kills, contents: contentsOf(join(root, out)) };
    };
    try {
      const [one, two] = [await round('one', [0]), await round('two', [0, 1])];
      say(
        `${fixed(one.ms / two.ms)} (${size} submissions in ${fixed(two.ms / 1000, 0)} s / ${fixed(one.ms / 1000, 0)} s)`,
      );
      const killed = await round('killed', [0, 1], 30_000);
      const isSame = [two, killed].every(({ contents }) => isDeepStrictEqual(contents, one.contents));
      say(
        `with one killed every 30 s (${killed.kills} times): ${fixed(one.ms / killed.ms)}; all results are ${isSame ? 'the same byte for byte' : 'DIFFERENT'}`,
      );
    } finally {
      await redis.stop();
    }
  }),
};
