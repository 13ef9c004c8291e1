/**
 * A term with real commands, in a copy of the course. Its class does the lab that `new` writes, because it is quick to
 * grade.
 */
import { execFileSync } from 'node:child_process';
import { appendFileSync, cpSync, existsSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { contentsOf, type Running, started } from '#dev/commands';
import { copyCourse } from '#dev/course-copy';
import { startRedis } from '#dev/redis';
import { writeFile, writeFiles } from '../../student/hand-in/files.ts';
import { readTree } from '../../student/hand-in/tree.ts';
import { courseFiles } from '../../teacher/handout/contents.ts';
import { linkPackages } from '../../teacher/handout/trial.ts';
import { writeZip, zipOf } from '../../teacher/handout/zip.ts';

const root = copyCourse();
const running: Running[] = [];
afterAll(async () => {
  await Promise.all(running.map((it) => it.kill('SIGKILL')));
  rmSync(root, { recursive: true });
});

const at = (...path: string[]) => join(root, ...path);
const read = (...path: string[]) => readFileSync(at(...path), 'utf8');
const edit = (path: string, from: string, to: string) => writeFile(at(path), read(path).replace(from, to));
const until = (holds: () => unknown) => vi.waitUntil(holds, { timeout: 100_000, interval: 20 });

function start(command: string, course = root): Running {
  running.push(started(course, command.split(' ')));
  return running.at(-1) as Running;
}

/** The exit code, and everything it printed, on one line. */
async function run(command: string, course = root): Promise<string> {
  const one = start(command, course);
  return `${await one.ended} ${one.printed()}`.replace(/\s+/g, ' ');
}

const moodle = (name: string, id: number) => `${name}_${id}_assignsubmission_file/election.ts`;
let right: string;
let wrong: string;
const SIZE = 9;

beforeAll(async () => {
  expect(await run('new 20-ring')).toMatch(/^0 /);
  right = read('solutions/20-ring/election.ts');
  wrong = right.replace("if (type === 'elected') this.output(number);", '');
  await writeZip(at('class.zip'), [
    [moodle('=Ada Lovelace', 1), right],
    [moodle('Bob Wrong', 2), wrong],
    [moodle('Cy Broken', 3), 'export class {'],
    [moodle('Di Lost', 4).replace('.ts', '.pdf'), ''],
    ...[5, 6, 7, 8, 9].map((id) => [moodle(`学生 ${id}`, id), `${id % 2 ? right : wrong}// ${id}\n`] as const),
  ]);
});

test('a new lab passes the check, and nothing is overwritten', async () => {
  expect(await run('check 20 --verbose')).toMatch(/^0 .*variant passes-all: caught.*No problems found in the course/);
  expect(await run('new 20-other')).toBe(
    '2 20-ring already exists. Use the next free number: npx lockstep new 21-other ',
  );
});

describe('a class', () => {
  const out = 'class-results/20';

  test('gets points, feedback and files for its platform', async () => {
    const printed = await run('class 20 class.zip');
    expect(printed).toContain('lab 20 is graded with its public tests only');
    expect(printed).toMatch(
      /^0 .* =Ada Lovelace 100 100 near-copy Bob Wrong 0 0 no points, .* Cy Broken 0 0 cannot run Di Lost - - no grade/,
    );
    expect(read(out, 'moodle-all.csv')).toContain("Participant 1,'=Ada Lovelace,100,");
    const feedback = contentsOf(at(out, 'feedback/Bob-Wrong-2'));
    expect(Object.values(feedback).join()).not.toMatch(new RegExp(`${dirname(root)}/|Lovelace|the-key-of`));
    const upload = await readTree(at(out, 'moodle-feedback.zip'), '', () => false);
    expect(upload.map(({ path }) => path.join('/'))).toContain(
      'Bob Wrong_2_assignsubmission_file_feedback.zip/feedback.html',
    );
    const [, replay = ''] = /npx lockstep replay (\S+)/.exec(feedback['feedback.txt'] ?? '') ?? [];
    expect(await run(`replay ${out}/feedback/Bob-Wrong-2/${replay}`)).toMatch(/^1 .*has output nothing/);
  });

  test('has the seeds of an official run, and the same results however often it is interrupted', async () => {
    const seedsIn = (json: string) => json.match(/"failingSeed": \d+/g);
    writeFile(at('bob/election.ts'), wrong);
    expect(seedsIn(await run('grade 20 --path bob --official --format json'))).toEqual(
      seedsIn(read(out, 'feedback/Bob-Wrong-2/report.json')),
    );
    const cached = () =>
      existsSync(at('pieces/.lockstep/cache')) ? readdirSync(at('pieces/.lockstep/cache')).length : 0;
    for (const signal of ['SIGINT', 'SIGKILL', 'SIGKILL'] as const) {
      const one = start('class 20 class.zip --out pieces --jobs 1');
      const before = cached();
      await until(() => cached() > before);
      expect(await one.kill(signal)).toBe(signal === 'SIGINT' ? 130 : null);
      expect(one.printed().includes('Nothing is lost')).toBe(signal === 'SIGINT');
    }
    expect(await run('class 20 class.zip --out pieces')).toMatch(/Reused from an earlier run: \d results?\./);
    expect(contentsOf(at('pieces'))).toEqual(contentsOf(at(out)));
  });

  test('is the same from a queue, although a worker is killed and the server forgets everything', async () => {
    let redis = await startRedis();
    try {
      const teacher = start(`class 20 class.zip --out queued --queue ${redis.url}`);
      await until(() => teacher.printed().includes('No worker is listening on the queue'));
      const graded = (worker: Running) => worker.printed().match(/^Lab 20, /gm)?.length ?? 0;
      const first = start(`worker --queue ${redis.url} --jobs 1`);
      await until(() => graded(first) >= 1);
      await first.kill('SIGKILL');
      await redis.stop();
      redis = await startRedis(redis.port);
      // With two tasks in progress, at least one is unfinished, and this time only its expiring lock can bring it back.
      const second = start(`worker --queue ${redis.url} --jobs 2`);
      await until(() => graded(second) >= 1);
      await second.kill('SIGKILL');
      const third = start(`worker --queue ${redis.url} --jobs 1`);
      expect(await teacher.ended).toBe(0);
      expect(contentsOf(at('queued'))).toEqual(contentsOf(at(out)));
      expect(await third.kill('SIGINT')).toBe(130);
    } finally {
      await redis.stop();
    }
    expect(await run(`class 20 class.zip --out queued --queue ${redis.url}`)).toMatch(
      /^2 .*cannot be used \(ECONNREFUSED\)/,
    );
  });

  test('two students with one mistake get the same counterexample', () => {
    const seedsOf = (name: string) => read(out, 'feedback', name, 'report.json').match(/"failingSeed": \d+/g);
    expect(seedsOf('Bob-Wrong-2')).not.toBeNull();
    expect(seedsOf('Bob-Wrong-2')).toEqual(seedsOf('学生-6-6'));
  });

  test.runIf(existsSync('/dev/full'))('still gets its table on a full disk', async () => {
    rmSync(at('pieces/grades.csv'));
    symlinkSync('/dev/full', at('pieces/grades.csv'));
    expect(await run('class 20 class.zip --out pieces')).toMatch(
      new RegExp(`^2 (?=.*the disk is full).*Graded: ${SIZE - 1} of ${SIZE}`),
    );
  });

  test('shows who gains when a test is changed', async () => {
    const suite = read('labs/20-ring/tests/public.suite.ts');
    edit('labs/20-ring/tests/public.suite.ts', 'nodes.length === 0', 'nodes.length >= 0');
    expect(await run('class 20 class.zip')).toContain('Add --diff');
    expect(await run('class 20 class.zip --diff')).toContain(
      'Gained: 3. Lost: 0. Unchanged: 6. +40 Bob Wrong: 0 → 40 (A everybody-learns +40)',
    );
    writeFile(at('labs/20-ring/tests/public.suite.ts'), suite);
  });

  test("keeps the teacher's remarks: in place while the result stays, and in edited/ when it changes", async () => {
    const same = 'feedback/Cy-Broken-3/feedback.txt';
    const other = 'feedback/Bob-Wrong-2/feedback.txt';
    for (const path of [same, other]) appendFileSync(at(out, path), 'See me.');
    expect(await run('class 20 class.zip')).toMatch(/^2 .*Bob Wrong, lab 20: from 40 to 0\./);
    expect(await run('class 20 class.zip --allow-lower')).toContain('edited/ files you edited');
    const remarked = Object.entries(contentsOf(at(out))).flatMap(([path, text]) =>
      text.endsWith('See me.') ? path : [],
    );
    expect(remarked).toEqual([`edited/${other}`, same]);
  });

  test('never overwrites other files, and is not regraded with a different key', async () => {
    const elsewhere = started(root, ['class', '20', 'class.zip'], ['env', 'LOCKSTEP_KEY=the-key-of-another-course']);
    expect([await elsewhere.ended, elsewhere.printed()]).toEqual([
      2,
      expect.stringContaining('a different course key'),
    ]);
    expect(await run('class 20 class.zip --out labs')).toContain('2 labs contains other files.');
    writeFile(at('other/ada/client.ts'), 'export {};');
    expect(await run(`class 00 other --out ${out}`)).toContain('contains the results of lab 20-ring.');
  });
});

describe('an autograder runs as its platform starts it', () => {
  // Here npm installs nothing: the packages are linked instead.
  const npm = `#!/bin/sh\n[ "$1" = ci ] && ln -s "${at('packages/node_modules')}" node_modules\n`;
  beforeAll(async () => {
    writeFile(at('bin/npm'), npm);
    const copy = await courseFiles({ labs: [], solutions: [] }, root);
    const { dependencies } = JSON.parse(String(copy.get('package.json'))); // as with --omit=dev
    writeFile(at('packages/package.json'), JSON.stringify({ dependencies }));
    linkPackages(at('packages'));
  });
  const platform = (folder: string, command: string, more: object = {}) =>
    execFileSync('sh', ['-c', command], {
      cwd: at(folder),
      stdio: 'pipe', // otherwise its stderr is copied to ours; a failure still includes it
      env: { PATH: `${at('bin')}:${process.env.PATH}`, ...more },
    });

  test('Gradescope', async () => {
    expect(await run('autograder 20 gradescope')).toMatch(/^0 /);
    const entries = await readTree(at('.lockstep/gradescope-20.zip'), '', () => true);
    writeFiles(at('gs/source'), new Map(entries.map(({ path, bytes }) => [path.join('/'), Buffer.from(bytes ?? [])])));
    expect(entries.filter(({ path }) => path.includes('solutions'))).toEqual([]);
    writeFile(at('gs/submission/lab.zip'), await zipOf([['lab/election.ts', wrong]]));
    platform('gs', 'source/setup.sh && source/run_autograder', { AUTOGRADER: at('gs') });
    const { score, tests } = JSON.parse(read('gs/results/results.json'));
    expect([score, tests[1].output]).toEqual([0, expect.stringContaining('has output nothing')]);
    expect(read('gs/source/course/.course-key')).toMatch(/^[0-9a-f]{64}\n$/); // not the course's own
  });

  test('PrairieLearn', async () => {
    expect(await run('autograder 20 prairielearn --out pl')).toMatch(/^0 /);
    writeFile(at('pl/student/election.ts'), right);
    platform('pl', JSON.parse(read('pl/info.json')).externalGradingOptions.entrypoint.replace('/grade', at('pl')));
    expect(JSON.parse(read('pl/results/results.json'))).toMatchObject({ gradable: true, score: 1 });
  });

  test('Classroom 50, whose files are public and so contain no key', async () => {
    expect(await run('autograder 20 classroom50 --out c50')).toMatch(/^0 /);
    expect((await readTree(at('c50'), '', () => false)).filter(({ path }) => path.includes('.course-key'))).toEqual([]);
    writeFile(at('checkout/labs/20-ring/election.ts'), right);
    platform('checkout', 'python3 ../c50/autograder.py', { OWNER: 'ada' });
    expect(JSON.parse(read('checkout/result.json'))).toMatchObject({ owner: 'ada', score: 100, 'max-score': 100 });
  });
});

test('the student copy works, can be updated, and never overwrites manual edits', {
  timeout: 300_000,
}, async () => {
  cpSync(at('solutions/00-warm-up/client.ts'), at('labs/00-warm-up/client.ts')); // the teacher has tried the lab
  expect(await run('handout students --up-to 00')).toMatch(
    /^3 .* If the original is still the skeleton, run: cp .* npx lockstep reset 00 $/,
  );
  await run('reset 00 --yes');
  writeFile(at('labs/00-warm-up/exam.ts'), '');
  const made = await run('handout students --up-to 00');
  expect(made).toMatch(/^0 students contains lab 00, no solution.* labs\/00-warm-up\/exam.ts, which nothing imports/);
  expect(read('students/README.md')).not.toMatch(/lockstep (\w+ 0[1-9]|check)/);
  expect(read('students/lectures/00-warm-up/notes.md')).toMatch(
    /^## .*\n\n\[Read this in your browser\]\(index\.html#/m,
  );

  const pages = Object.entries(contentsOf(at('students/lectures')));
  expect(pages.filter((page) => /labs\/0[1-9][\w-]+\.html/.test(page.join())).map(([path]) => path)).toEqual([]);

  const own = at('own');
  cpSync(at('students'), own, { recursive: true });
  linkPackages(own);
  expect(await run('--help', own)).toMatch(/^0 (?!.*handout).* update /);
  expect(await run('grade 00 --format html', own)).toMatch(/^1 .*The report is in/);
  expect(await run('doctor', own)).toMatch(/^0 /);
  appendFileSync(join(own, 'labs/00-warm-up/client.ts'), '// mine\n');
  edit('students/labs/00-warm-up/client.ts', 'import {', '// corrected\nimport {');
  expect(await run('update ../students', own)).toContain('Merged labs/00-warm-up/client.ts');
  expect(read('own/labs/00-warm-up/client.ts')).toMatch(/^\/\/ corrected\n.*\/\/ mine\n$/s);

  // The command builds the notes before it can refuse, and one chapter is enough for that.
  writeFile(at('course.yaml'), 'results: results\nlabs:\n  - lab: 00\n    weight: 1\ncontents: [00]\n');
  expect(await run('handout students')).toContain(
    '2 Files in students have been edited, so nothing was written: labs/00-warm-up/client.ts',
  );
  expect(await run('handout bob')).toContain('2 bob already exists and is not a student copy.');
});
