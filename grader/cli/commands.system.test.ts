/**
 * One small case of each command, as a real process. Most run in a new course folder, whose only lab is the example
 * that `new` writes. Each test starts by putting that folder into the state that it needs, so any test can run alone.
 */
import { appendFileSync, cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest';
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
const at = (path: string) => resolve(course, path);
const read = (path: string) => readFileSync(at(path), 'utf8');

/** Whose copy of Lockstep runs, and in which folder. */
const teacher = { kit: kitRoot, cwd: course };
const handedOut = makeTempFolder();
const own = makeTempFolder();
const student = { kit: own, cwd: own };
const visitor = { kit: kitRoot, cwd: makeTempFolder() };

function start(command: string, { kit, cwd } = teacher): Running {
  const running = started(kit, command.split(' '), [], cwd);
  onTestFinished(async () => void (await running.kill('SIGKILL')));
  return running;
}

/** The exit code, and everything it printed, on one line. */
async function run(command: string, user = teacher): Promise<string> {
  const running = start(command, user);
  return `${await running.ended} ${running.printed()}`.replace(/\s+/g, ' ');
}

const see = ({ printed }: Running, pattern: RegExp) => eventually(() => pattern.test(printed()), printed);

function edit(path: string, from: string | RegExp, to: string): void {
  const before = read(path);
  expect(before).toMatch(from);
  writeFile(at(path), before.replace(from, to));
}

const startScriptIn = (root: string): string =>
  JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).scripts.start.replace('lockstep ', '');

const clusterCommands = ['cluster 06 --servers 1', 'node cluster.json s1'];

const SOLUTION = 'solutions/20-ring/election.ts';
const SUITE = 'labs/20-ring/tests/public.suite.ts';
const VERDICTS = 'solutions/20-ring/evidence/verdicts.txt';

/** Leaves node_modules, with its cached bundles. */
function copyCourse(from: string, to: string): void {
  const isCopied = (path: string) => basename(path) !== 'node_modules';
  for (const name of readdirSync(to).filter(isCopied)) rmSync(join(to, name), { recursive: true });
  cpSync(from, to, { recursive: true, filter: isCopied });
}

/** Returns a function that puts the course into the state that `reach` leaves it in. `reach` runs only once. */
function state(reach: () => Promise<string>): () => Promise<string> {
  const snapshot = makeTempFolder();
  let printed: string | undefined;
  return async () => {
    if (printed === undefined) {
      printed = await reach();
      copyCourse(course, snapshot);
    } else copyCourse(snapshot, course);
    return printed;
  };
}

const created = state(async () => {
  expect(await run('init .')).toMatch(/^0 /);
  // This is what `npm install` does with a path.
  mkdirSync(at('node_modules'));
  symlinkSync(kitRoot, at(KIT_PACKAGE), 'junction');
  // Without our chapters, which would install all of our labs.
  writeFile(at('course.yaml'), 'results: results\nlabs:\n  - lab: 00\n    weight: 1\n');
  const printed = await run('new 20-ring');
  writeFile(at('course.yaml'), 'title: CS 1\nresults: results\nlabs:\n  - lab: 20\n    weight: 1\n');
  return printed;
});

const checked = state(async () => {
  await created();
  return run('check --update');
});

const measured = state(async () => {
  await checked();
  return run('strength 20 --seeds 3 --jobs 1');
});

const released = state(async () => {
  await checked();
  const printed = await run(`handout ../${basename(handedOut)}`);
  cpSync(handedOut, own, { recursive: true });
  linkPackages(own);
  return printed;
});

/** Also gives the student an untouched copy. */
async function startTerm(): Promise<void> {
  await released();
  rmSync(join(own, '.lockstep'), { recursive: true, force: true });
  copyCourse(join(handedOut, 'labs'), join(own, 'labs'));
}

describe('a visitor', () => {
  test('npm start', async () => {
    expect(await run(startScriptIn(kitRoot), visitor)).toMatch(
      /^0 .*100 of 100 points.* 1 line missing - this.votedFor.*crashes.*both act as leader.*voted twice.*lockstep watch 00.*teaching.md/,
    );
  });

  test.each(clusterCommands)('%s', async (command) => {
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
    expect(await created()).toMatch(/^0 Lab 20 is a working ring election/);
  });

  test('adopt', async () => {
    await created();
    expect(await run('adopt labs/shared')).toMatch(/^0 .*labs\/shared/);
  });

  test('check --update records every known program', async () => {
    expect(await checked()).toMatch(/^0 .*Caught: 2 variants. \S+ Updated .*verdicts.txt/);
    expect(read(VERDICTS)).toMatch(/^solution +accepted.*^variant passes-all +at most \d+ points +greatest-wins/ms);
  });

  test('strength', async () => {
    expect(await measured()).toMatch(/ mutants: [1-9]\d* killed/);
    expect(read('solutions/20-ring/evidence/STRENGTH.md')).toMatch(/^Measured on \d{4}-\d\d-\d\d /m);
  });

  test('after edited comments, check runs nothing, and nothing is stale', async () => {
    await measured();
    for (const path of [SUITE, SOLUTION]) edit(path, /^/, '// A comment.\n');
    expect(await run('check')).toMatch(/^0 .*\(cached\) No problems found/);
  });

  test('check shows a changed result as a diff, and the strength page as stale', async () => {
    await measured();
    edit(SUITE, /seeds: \d+/, 'seeds: 40');
    expect(await run('check')).toMatch(/^3 .*verdicts.txt is out of date.* - solution .* \+ solution .* is stale/);
  });

  test('check --update does not accept an escaped variant or a rejected alternative', async () => {
    await checked();
    const before = read(VERDICTS);
    const variants = 'solutions/20-ring/evidence/variants.diff';
    const alternatives = at('solutions/20-ring/evidence/alternatives.diff');
    writeFile(alternatives, read(variants).replace(/ breaks .*/g, ', part A'));
    edit(variants, 'number !== own', 'own < number');
    expect(await run('check --update')).toMatch(
      /^3 .*alternative passes-all: a quick run gives no points.*variant passes-all: NOT caught.*was not updated/,
    );
    expect(read(VERDICTS)).toBe(before);
  });

  test('check --sample says what it has checked, and never passes for the whole check', async () => {
    await checked();
    edit('solutions/20-ring/evidence/variants.diff', 'number !== own', 'own < number');
    expect(await run('check --sample a')).toMatch(
      /^0 .*a sample of 1 out of 2 variants \((?!passes-all)\S+\).*No problems found in the course, with --sample a/,
    );
    expect(await run('check')).toMatch(/^3 .*variant passes-all: NOT caught/);
    expect(await run('check --sample c')).toMatch(/^3 .*variant passes-all: NOT caught/);
    expect(await run('check --sample a --update')).toMatch(/^2 .*--sample.*--update/);
  });

  test('play', async () => {
    await created();
    expect(await run('play 20 --solution --out play.html')).toMatch(/^0 /);
    expect(read('play.html')).toContain('20-ring');
  });

  test('show', async () => {
    await created();
    expect(await run('show 20 --until greatest-wins --test four-nodes')).toMatch(/^0 .*outputs/);
  });

  test('lectures', async () => {
    await checked();
    expect(await run('lectures build --out site')).toMatch(/^0 /);
    expect(read('site/labs/20-ring.html')).toContain('election.ts');
  });

  test('handout', async () => {
    expect(await released()).toMatch(/^0 \S+ contains lab 20, no solution/);
  });
});

describe('a student', () => {
  const OWN = join(own, 'labs/20-ring/election.ts');
  const writeBug = () => writeFile(OWN, read(SOLUTION).replace('number > own', 'number !== own'));
  beforeEach(startTerm);

  test('npm start, list, hint and doctor', async () => {
    expect(startScriptIn(own)).toBe('start');
    expect(await run('start', student)).toMatch(/^0 Your current lab is 20 .*lockstep watch 20/);
    expect(await run('list', student)).toMatch(/^0 CS 1 20 .*100 points/);
    expect(await run('hint A', student)).toMatch(/^0 .*Can a number smaller/);
    expect(await run('doctor', student)).toMatch(/^0 /);
  });

  test('grade and replay', async () => {
    writeBug();
    const graded = await run('grade', student);
    expect(graded).toMatch(/^1 .*greatest-wins/);
    expect(await run(`replay ${/replay (\S+)/.exec(graded)?.[1]}`, student)).toMatch(/^1 .*Violation/);
  });

  test('debug', async () => {
    writeBug();
    expect(await run('debug --event 9999', student)).toMatch(/^2 This run has no event 9999. Try --event \d+/);
    const debugging = start('debug --port 0', student);
    await see(debugging, /will stop at:\s+#\d+ .*Waiting for a debugger/s);
    expect(existsSync(join(own, '.vscode/launch.json'))).toBe(true);
  });

  test('watch', async () => {
    writeBug();
    const watching = start('watch --plain', student);
    await see(watching, /greatest-wins/);
    writeFile(OWN, read(SOLUTION));
    expect(await see(watching, /100 of 100/)).toBe(true);
  });

  test('update and reset', async () => {
    writeFile(OWN, read(SOLUTION));
    const newer = makeTempFolder();
    cpSync(handedOut, newer, { recursive: true });
    appendFileSync(join(newer, 'labs/20-ring/README.md'), 'A correction.\n');
    expect(await run(`update ../${basename(newer)}`, student)).toMatch(/^0 /);
    expect(read(join(own, 'labs/20-ring/README.md'))).toContain('A correction.');
    expect(read(OWN)).toBe(read(SOLUTION));
    expect(await run('reset --yes', student)).toMatch(/^0 /);
    expect(read(OWN)).toContain('todo(');
  });
});

describe('a teacher', () => {
  beforeEach(async () => {
    await startTerm();
    writeFile(at('uploads/ada/election.ts'), read(SOLUTION));
  });

  test('class and gradebook', async () => {
    expect(await run('class 20 uploads')).toMatch(/^0 .* ada 100 /);
    expect(await run('gradebook')).toMatch(/^0 /);
    expect(read('results/gradebook.csv')).toMatch(/^ada,.*100/m);
  });

  test('appeal and desk', async () => {
    expect(await run('class 20 uploads')).toMatch(/^0 /);
    expect(await run('appeal ada')).toMatch(/^0 .*election\.ts .*100 of 100, which is the same as/);
    const desk = start('desk --no-open');
    await see(desk, /Ctrl-C/);
    const response = await fetch(`${/http\S+/.exec(desk.printed())}api/overview`, { method: 'POST', body: 'null' });
    expect(await response.json()).toMatchObject({ rows: [{ id: 'ada', cells: [100] }] });
  });

  test('quiz', async () => {
    expect(await run('quiz 20 uploads')).toMatch(/^0 .*1 sheet for 1 student.* file: "results\/quiz-20\/marks.csv"/);
    expect(read('results/quiz-20/key.html')).toMatch(/1\. What does your handler do.*3\. What breaks.*<svg/s);
  });

  test('autograder and autograde', async () => {
    expect(await run('autograder 20 classroom50 --out hosted')).toMatch(/^0 /);
    expect(existsSync(at('hosted/autograder.py'))).toBe(true);
    expect(await run(`autograde 20 classroom50 ../${basename(course)}/uploads/ada`, student)).toMatch(/^0 /);
    expect(JSON.parse(read('uploads/ada/result.json'))).toMatchObject({ score: 100 });
  });

  // The other tiers run these two with Redis and with Go.
  test('worker and etcd say what they lack', async () => {
    expect(await run(`worker --queue redis://127.0.0.1:${await freePort()}`)).toMatch(/^2 .*ECONNREFUSED/);
    expect(await run('etcd')).toMatch(/^2 .*etcd/);
  });
});

test('every command has a case here', async () => {
  const written = readFileSync(import.meta.filename, 'utf8').match(/(?<=\b(run|start)\(['`])[a-z]+/g) ?? [];
  const tried = new Set([...written, ...clusterCommands, startScriptIn(kitRoot)].map((it) => it.split(' ')[0]));
  const kinds = [{}, { isStudentCopy: true }, { isCourseFolder: true }];
  const commands = await Promise.all(kinds.map((kind) => commandsOf(fakeContext(kind))));
  const names = commands.flat().map((command) => command.name());
  expect(names.filter((name) => !tried.has(name))).toEqual([]);
});
