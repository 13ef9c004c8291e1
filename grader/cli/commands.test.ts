/**
 * One small case of each command, as a real process. They follow a teacher through a new course folder, whose only lab
 * is the example that `new` writes, so each test builds on those before it.
 */
import { appendFileSync, cpSync, existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { type Running, started } from '#dev/commands';
import { eventually } from '#dev/real-cluster';
import { freePort } from '#dev/redis';
import { KIT_PACKAGE, kitRoot } from '../grading/loader/root.ts';
import { makeTempFolder } from '../grading/sandbox/process/temp-folder.ts';
import { writeFile } from '../student/hand-in/files.ts';
import { linkPackages } from '../teacher/handout/trial.ts';
import { fakeContext } from './fakes.fixture.ts';
import { commandsOf } from './main.ts';

const course = makeTempFolder();
const at = (path: string) => join(course, path);
const read = (path: string) => readFileSync(at(path), 'utf8');

/** Whose copy of Lockstep runs, and in which folder. */
const teacher = { kit: kitRoot, cwd: course };
const student = { kit: at('own'), cwd: at('own') };
const visitor = { kit: kitRoot, cwd: makeTempFolder() };

const tried = new Set<string | undefined>();

function start(command: string, { kit, cwd } = teacher): Running {
  const words = command.split(' ');
  tried.add(words[0]);
  const running = started(kit, words, [], cwd);
  onTestFinished(async () => void (await running.kill('SIGKILL')));
  return running;
}

/** The exit code, and everything it printed, on one line. */
async function run(command: string, user = teacher): Promise<string> {
  const running = start(command, user);
  return `${await running.ended} ${running.printed()}`.replace(/\s+/g, ' ');
}

const see = ({ printed }: Running, pattern: RegExp) => eventually(() => pattern.test(printed()), printed);

/** Edits a file until the test ends. */
function edit(path: string, from: string | RegExp, to: string): void {
  const before = read(path);
  expect(before).toMatch(from);
  writeFile(at(path), before.replace(from, to));
  onTestFinished(() => writeFile(at(path), before));
}

const startScriptIn = (root: string): string =>
  JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).scripts.start.replace('lockstep ', '');

const SOLUTION = 'solutions/20-ring/election.ts';
const SUITE = 'labs/20-ring/tests/public.suite.ts';
const VERDICTS = 'solutions/20-ring/evidence/verdicts.txt';

describe('a visitor', () => {
  test('npm start', async () => {
    expect(await run(startScriptIn(kitRoot), visitor)).toMatch(
      /^0 .*100 of 100 points.* 1 line missing - this.votedFor.*both leaders.*crashes.*lockstep watch 00.*lockstep init/,
    );
  });

  test.each(['cluster 06 --servers 1', 'node cluster.json s1'])('%s', async (command) => {
    const addresses = { s1: `127.0.0.1:${await freePort()}` };
    writeFile(join(visitor.cwd, 'cluster.json'), JSON.stringify({ name: 'one', lab: '06', servers: 1, addresses }));
    const running = start(`${command} --solution --port 0`, visitor);
    await see(running, /is the leader/);
    await see(running, /Type help/);
    running.type('put k v');
    await see(running, /\bOK\b/);
    expect(await running.kill('SIGINT')).toBe(130);
  });
});

describe('an author', () => {
  test('init and new', async () => {
    expect(await run('init .')).toMatch(/^0 /);
    // This is what `npm install` does with a path.
    mkdirSync(at('node_modules'));
    symlinkSync(kitRoot, at(KIT_PACKAGE), 'junction');
    expect(await run('new 20-ring')).toMatch(/^0 Lab 20 is a working ring election/);
    writeFile(at('course.yaml'), 'results: results\nlabs:\n  - lab: 20\n    weight: 1\n');
  });

  test('adopt', async () => {
    expect(await run('adopt labs/shared')).toMatch(/^0 .*labs\/shared/);
  });

  test('check --update records every known program', async () => {
    expect(await run('check --update')).toMatch(/^0 .*Caught: 2 variants. \S+ Updated .*verdicts.txt/);
    expect(read(VERDICTS)).toMatch(/^solution +accepted.*^variant passes-all +at most \d+ points +greatest-wins/ms);
  });

  test('strength', async () => {
    expect(await run('strength 20 --seeds 3 --jobs 1')).toMatch(/ mutants: [1-9]\d* killed/);
    expect(read('solutions/20-ring/evidence/STRENGTH.md')).toMatch(/^Measured on \d{4}-\d\d-\d\d /m);
  });

  test('after edited comments, check runs nothing, and nothing is stale', async () => {
    for (const path of [SUITE, SOLUTION]) edit(path, /^/, '// A comment.\n');
    expect(await run('check')).toMatch(/^0 .*\(cached\) No problems found/);
  });

  test('check shows a changed result as a diff, and the strength page as stale', async () => {
    edit(SUITE, /seeds: \d+/, 'seeds: 40');
    expect(await run('check')).toMatch(/^3 .*verdicts.txt is out of date.* - solution .* \+ solution .* is stale/);
  });

  test('check --update does not accept an escaped variant or a rejected alternative', async () => {
    const before = read(VERDICTS);
    const variants = 'solutions/20-ring/evidence/variants.diff';
    const alternatives = at('solutions/20-ring/evidence/alternatives.diff');
    writeFile(alternatives, read(variants).replace(/ breaks .*/g, ', part A'));
    onTestFinished(() => writeFile(alternatives, ''));
    edit(variants, 'number !== own', 'own < number');
    expect(await run('check --update')).toMatch(
      /^3 .*alternative passes-all: a quick run gives no points.*variant passes-all: NOT caught.*was not updated/,
    );
    expect(read(VERDICTS)).toBe(before);
  });

  test('play', async () => {
    expect(await run('play 20 --solution --out play.html')).toMatch(/^0 /);
    expect(read('play.html')).toContain('20-ring');
  });

  test('show', async () => {
    expect(await run('show 20 --until greatest-wins --test four-nodes')).toMatch(/^0 .*outputs/);
  });

  test('lectures', async () => {
    expect(await run('lectures build --out site')).toMatch(/^0 /);
    expect(read('site/labs/20-ring.html')).toContain('election.ts');
  });

  test('handout', async () => {
    expect(await run('handout students')).toMatch(/^0 students contains lab 20, no solution/);
    cpSync(at('students'), student.cwd, { recursive: true });
    linkPackages(student.cwd);
  });
});

describe('a student', () => {
  const OWN = 'own/labs/20-ring/election.ts';

  test('npm start, list, hint and doctor', async () => {
    expect(await run(startScriptIn(student.cwd), student)).toMatch(/^0 Your current lab is 20 .*lockstep watch 20/);
    expect(await run('list', student)).toMatch(/^0 20 .*100 points/);
    expect(await run('hint A', student)).toMatch(/^0 .*Can a number smaller/);
    expect(await run('doctor', student)).toMatch(/^0 /);
  });

  test('grade and replay', async () => {
    writeFile(at(OWN), read(SOLUTION).replace('number > own', 'number !== own'));
    const graded = await run('grade', student);
    expect(graded).toMatch(/^1 .*greatest-wins/);
    expect(await run(/replay \S+/.exec(graded)?.[0] ?? '', student)).toMatch(/^1 .*Violation/);
  });

  test('hint --where', async () => {
    const [command = ''] =
      /hint .*--where/.exec((await run('hint A', student)).split('Where to look').at(-1) ?? '') ?? [];
    expect(await run(command, student)).toMatch(/^0 Where to look: .*onMessage +labs\/20-ring\/election.ts:\d+/s);
  });

  test('debug', async () => {
    expect(await run('debug --event 9999', student)).toMatch(/^2 This run has no event 9999. Try --event \d+/);
    const debugging = start('debug --port 0', student);
    await see(debugging, /will stop at:\s+#\d+ .*Waiting for a debugger/s);
    expect(existsSync(at('own/.vscode/launch.json'))).toBe(true);
  });

  test('watch', async () => {
    const watching = start('watch --plain', student);
    await see(watching, /greatest-wins/);
    writeFile(at(OWN), read(SOLUTION));
    expect(await see(watching, /100 of 100/)).toBe(true);
  });

  test('update and reset', async () => {
    appendFileSync(at('students/labs/20-ring/README.md'), 'A correction.\n');
    expect(await run('update ../students', student)).toMatch(/^0 /);
    expect(read('own/labs/20-ring/README.md')).toContain('A correction.');
    expect(read(OWN)).toBe(read(SOLUTION));
    expect(await run('reset --yes', student)).toMatch(/^0 /);
    expect(read(OWN)).toContain('todo(');
  });
});

describe('a teacher', () => {
  test('class and gradebook', async () => {
    writeFile(at('uploads/ada/election.ts'), read(SOLUTION));
    expect(await run('class 20 uploads')).toMatch(/^0 .* ada 100 /);
    expect(await run('gradebook')).toMatch(/^0 /);
    expect(read('results/gradebook.csv')).toMatch(/^ada,.*100/m);
  });

  test('quiz', async () => {
    expect(await run('quiz 20 uploads')).toMatch(/^0 .*1 sheet for 1 student.* file: "results\/quiz-20\/marks.csv"/);
    expect(read('results/quiz-20/key.html')).toMatch(/1\. What does your handler do.*3\. What breaks.*<svg/s);
  });

  test('autograder and autograde', async () => {
    expect(await run('autograder 20 classroom50 --out hosted')).toMatch(/^0 /);
    expect(existsSync(at('hosted/autograder.py'))).toBe(true);
    expect(await run('autograde 20 classroom50 ../uploads/ada', student)).toMatch(/^0 /);
    expect(JSON.parse(read('uploads/ada/result.json'))).toMatchObject({ score: 100 });
  });

  // The other tiers run these two with Redis and with Go.
  test('worker and etcd say what they lack', async () => {
    expect(await run(`worker --queue redis://127.0.0.1:${await freePort()}`)).toMatch(/^2 .*ECONNREFUSED/);
    expect(await run('etcd')).toMatch(/^2 .*etcd/);
  });
});

test('every command has a case here', async () => {
  const kinds = [{}, { isStudentCopy: true }, { isCourseFolder: true }];
  const commands = await Promise.all(kinds.map((kind) => commandsOf(fakeContext(kind))));
  const names = commands.flat().map((command) => command.name());
  expect(names.filter((name) => !tried.has(name))).toEqual([]);
});
