/** A count or limit in a guide is the one in the code, and a measurement says when it was made. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { isAppendix } from '../../grading/loader/chapters.ts';
import { listLabs } from '../../grading/loader/labs.ts';
import { kitRoot } from '../../grading/loader/root.ts';
import { defaultCpuLimit } from '../../teacher/class/grading/cpu-limit.ts';
import { chaptersIn } from '../../teacher/site/sources.ts';
import { guides, readInKit } from './guides.fixture.ts';

const WORDS = `zero one two three four five six seven eight nine ten eleven twelve thirteen fourteen fifteen sixteen
  seventeen eighteen nineteen twenty`.split(/\s+/);

/**
 * The first number that follows this name in a file of `grader/`, without a factor such as `<< 20` or `* DAY`. Reading
 * the source spares the modules from exporting their limits just for this test.
 */
function constant(file: string, name: string): number {
  const [, digits] = new RegExp(`\\b${name}(?: =|:| \\?\\?) ([\\d_.]+)`).exec(readInKit(`grader/${file}.ts`)) ?? [];
  if (digits === undefined) throw new Error(`grader/${file}.ts has no ${name}. If it has moved, update this test.`);
  return Number(digits.replaceAll('_', ''));
}

const seconds = (file: string, name: string) => constant(file, name) / 1000;
const sum = (numbers: readonly number[]) => numbers.reduce((total, number) => total + number, 0);

const labs = listLabs();
const chapters = chaptersIn(kitRoot).filter((chapter) => !isAppendix(chapter));
const translated = chapters.filter((chapter) => existsSync(join(kitRoot, 'lectures', chapter, 'notes.zh.md')));
const cpuMinutes = labs.map((lab) => defaultCpuLimit(lab) / 60);
const extraBatches = constant('grading/judge/lab/lab-job', 'EXTRA_BATCHES');

/** Guide → a phrase in it → the number that # stands for. */
const figures: Record<string, Record<string, number>> = {
  'README.md': {
    'has # labs': labs.length,
    ' # chapters fill': chapters.length,
  },
  '.github/SECURITY.md': {
    'its # MB heap': constant('grading/sandbox/process/guest-process', 'memoryMb'),
    'for # seconds of CPU': constant('grading/sandbox/process/guest-process', 'silentSecondsMax'),
    'after # GB': constant('grading/work/entries', 'unpacked') / 1e9,
  },
  'grader/docs/decisions.md': {
    'that # times as many miss': 1 + extraBatches,
    'a #-bit': constant('engine/model-checker/states/hashes', 'LANES') * 32,
    'to # replays': constant('grading/judge/runs/shrink-counterexample', 'REPLAYS_MAX'),
    'and # replayed events': constant('grading/judge/runs/shrink-counterexample', 'usual'),
    'events (# with': constant('grading/judge/runs/shrink-counterexample', 'named'),
    'up to # runs': constant('grading/judge/lab/failures', 'ATTEMPTS_MAX'),
    'to # more replayed': constant('grading/judge/runs/needed', 'usual'),
    'first # events': constant('teacher/class/quiz/survey', 'RUN_EVENTS_MAX'),
    'most # times per second': 1000 / constant('cluster/node/runtime', 'STATUS_MS'),
  },
  'grader/docs/exam.md': {
    'breaks # flawed': constant('teacher/class/exam/deal', 'FLAWS_PER_VERSION'),
    'Lockstep: # for any winning': constant('web/exam/page-data', 'run'),
    'over # kB': constant('teacher/class/exam/read-files', 'SIZE_MAX') / 1000,
    'to # different runs': constant('teacher/class/exam/mark-answers', 'RUNS_MAX'),
  },
  'grader/docs/gradebook-reference.md': {
    'about # for all': sum(labs.map(({ hours }) => hours)),
    'than # days from': constant('teacher/course/time', 'GAP_MAX'),
    'to # are tested': constant('teacher/class/grading/grade-class', 'VERSIONS_MAX'),
    'at least # students': constant('teacher/class/submissions/owners', 'CONVENTION_MIN'),
  },
  'grader/docs/quiz.md': {
    'worth # marks': constant('teacher/class/quiz/pages', 'MARKS_PER_QUESTION'),
    '*# questions are': constant('teacher/class/quiz/questions', 'QUESTIONS'),
  },
  'grader/docs/teaching.md': {
    'to # files': constant('grading/loader/program-files', 'OWN_FILES_MAX'),
    'with # MB in all': constant('grading/loader/text-file', 'SIZE_MAX') / 1e6,
    '(# minutes in lab 00': Math.min(...cpuMinutes),
    'to # in the Raft labs': Math.max(...cpuMinutes),
    'first # are shrunk': constant('grading/judge/lab/failures', 'FIRST_FAILURES'),
    'least # characters': constant('grading/loader/course-key', 'LENGTH_MIN'),
    'at most #. It can': constant('teacher/check/check-points', 'unsafe'),
    'at least #, not counting': constant('teacher/check/check-points', 'safeAndLive'),
    '(format #)': constant('grading/judge/lab/lab-report', 'format'),
    'exceeds # MB': constant('views/reports/json', 'BYTES_MAX') / 1e6,
    'the # commonest': constant('teacher/class/results/class-page', 'MISTAKES_MAX'),
    ' # are also in Chinese': translated.length,
  },
  'grader/docs/writing-a-lab.md': {
    'least # messages': constant('teacher/check/check-correct', 'deliveries'),
    'have # faults': constant('teacher/check/check-correct', 'faults'),
  },
  'grader/docs/lab-reference.md': {
    'worth # points in all': constant('grading/judge/lab/own-nodes', 'MINOR_POINTS_MAX'),
    'in # % of the runs': constant('grading/course/fault-profile', 'shareOfRuns') * 100,
    'of # deliveries': constant('teacher/check/check-correct', 'deliveries'),
    'and # faults': constant('teacher/check/check-correct', 'faults'),
    'least # runs should': constant('teacher/check/check-reach', 'REACHING_MIN'),
    'after # events': constant('engine/simulator/plan', 'eventsMax'),
    'least # times the messages': constant('teacher/check/check-correct', 'solution'),
    'and # times those': constant('teacher/check/check-correct', 'alternative'),
    'catch # % of these': constant('teacher/check/check-luck', 'ESCAPES_CAUGHT_MIN'),
    'exceed # points': constant('teacher/check/strength/variant-statistics', 'medianMax'),
    'over at least # runs': constant('teacher/check/check-correct', 'runs'),
    'within # states': constant('teacher/check/flaws', 'states'),
    'of # times the fewest': constant('teacher/check/check-exam', 'MOVES_FACTOR'),
    'than # % of its games': constant('teacher/check/check-exam', 'WIN_RATE_LIMIT') * 100,
  },
  'labs/README.md': {
    'lists the last #.': constant('web/editor/work', 'BACKUPS_MAX'),
    'seeds (# to': constant('grading/judge/kinds/quick', 'SEEDS_MIN'),
    'to #) unless': constant('grading/judge/kinds/quick', 'SEEDS_MAX'),
    'first # states': constant('grading/judge/kinds/quick', 'STATES'),
    'after # floods': constant('grading/judge/kinds/judge-test', 'FAILING_FLOODS_MAX'),
    'to # times their usual': 2 + extraBatches,
  },
  'labs/cluster.md': {
    'starts # spare': constant('../labs/07-raft-membership/tests/cluster', 'SPARE'),
    'to # MiB of UTF-8': constant('cluster/input', 'INPUT_MAX'),
    'last # ms': constant('cluster/node/work', 'TASK_MS'),
    '-p # ': constant('cli/commands/cluster', 'PORT'),
    'seconds, # clients': constant('cluster/nemesis/key-value', 'CLIENTS'),
    'Here # clients': constant('cluster/nemesis/list-append', 'CLIENTS') + 2,
    'servers for # s': seconds('cluster/experiment/trial', 'HEAL_AT') - seconds('cluster/experiment/trial', 'FAULT_AT'),
    'answer within # s': seconds('cluster/gateway/sessions', 'DEADLINE_MS'),
    ' # KiB per command': constant('cluster/redis/resp', 'COMMAND_MAX'),
    'exceeds # MiB': constant('cluster/wire', 'FRAME_MAX'),
    'under # MiB': constant('cluster/redis/server', 'BACKLOG_MAX'),
    'most # commands': constant('cluster/gateway/admission', 'QUEUE_LOAD_MAX') * 2,
    'limit of up to #,': constant('cluster/gateway/admission', 'QUEUE_LOAD_MAX'),
    'least # s to answer': seconds('cluster/gateway/admission', 'RESERVE_MS'),
    'a leader # s': seconds('cluster/gateway/sessions', 'RESEND_MS'),
    'than # ms ago':
      constant('../labs/10-sharded-store/tests/cluster', 'duplicateWindowMs') *
      constant('../labs/10-sharded-store/tests/cluster', 'PERIOD'),
    'if # entries': constant('../labs/10-sharded-store/tests/raft-host', 'PENDING_MAX'),
    'killed after # s': constant('cluster/node-process', 'SILENCE_MAX'),
    'warns you after # s': constant('cluster/node/heartbeat', 'BEATS_BEHIND'),
  },
  'labs/debugging.md': {
    'to # lines per event': constant('engine/tracer/printer', 'NOTES_MAX'),
    'to # characters': constant('engine/tracer/printer', 'TEXT_MAX'),
    'keeps # times': constant('grading/judge/runs/details', 'named') / constant('grading/judge/runs/details', 'usual'),
    'to # schedules': constant('engine/model-checker/explore', 'AUDITED'),
    'to # more events': constant('views/diagram/wait-events', 'printing'),
  },
  'labs/differences.md': {
    'steps, # million': constant('grading/course/make-world', 'stepsMax') / 1e6,
    'of # calls': constant('grading/compiler/globals', 'depthMax'),
    'has # million extra': constant('grading/compiler/wrap', 'PRINT_STEPS') / 1e6,
  },
  'labs/points.md': {
    'most # in a whole lab': constant('grading/judge/lab/own-nodes', 'MINOR_POINTS_MAX'),
  },
  'labs/testing.md': {
    'within # seconds': seconds('student/testing/cluster', 'withinMs'),
  },
  'lectures/README.md': {
    'exceeds # states': constant('teacher/site/chapter-challenges', 'states'),
    'depth of # steps': constant('teacher/site/chapter-challenges', 'depth'),
    'under # letters': constant('teacher/site/leaks', 'LINE_MIN'),
    'copies under # are': constant('teacher/site/leaks', 'WHOLE_MIN'),
  },
};

test.each(Object.entries(figures))('%s has the numbers of the code', (guide, phrases) => {
  const text = readInKit(guide).replace(/\s+/g, ' ').toLowerCase();
  const missing = Object.entries(phrases).filter(([phrase, value]) => {
    const spellings = [String(value), value.toLocaleString('en'), WORDS[value] ?? []].flat();
    return !spellings.some((number) => text.includes(phrase.toLowerCase().replace('#', number)));
  });
  expect(missing).toEqual([]);
});

test.each(labs)("the README lists $id, and the students' guide has its points", ({ id, parts }) => {
  const bonus = sum(parts.flatMap((part) => (part.bonus ? Object.values(part.points) : [])));
  const row = readInKit('labs/README.md')
    .split('\n')
    .find((line) => line.startsWith('|') && line.includes(id));
  expect(row).toContain(bonus === 0 ? '| 100 |' : `| 100 + ${bonus} ★ |`);
  expect(readInKit('README.md')).toContain(`(labs/${id}/README.md)`);
});

test('the guides ask for the version of Node that package.json does', () => {
  const asked = guides.flatMap((guide) => readInKit(guide).match(/(?<=Node\.js\s)[\d.]+(?=\sor\snewer)/g) ?? []);
  expect(`>=${[...new Set(asked)]}`).toBe(JSON.parse(readInKit('package.json')).engines.node);
});

test('a paragraph that reads like a measurement has a date and a commit', () => {
  const measurement = /\babout [\d.]+ (seconds|minutes|hours|[kMG]B|%)|\d times (as long|as fast|that|the)\b/;
  const dateAndCommit = /\d{4}-\d\d-\d\d\b.{1,20}\b[0-9a-f]{7,}\b/;
  const paragraphs = guides
    .flatMap((guide) => readInKit(guide).split(/\n(?:\n|- )/))
    .map((it) => it.replace(/\s+/g, ' '));
  const measured = paragraphs.filter((it) => measurement.test(it));
  expect(measured.filter((it) => !dateAndCommit.test(it))).toEqual([]);
  expect(measured).not.toEqual([]);
});
