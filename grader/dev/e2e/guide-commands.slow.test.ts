/**
 * Runs the commands of the guides as they are written, in a copy of the kit. `guide-commands.test.ts` looks for them in
 * this file, so write each one out. They use the guides' ports, and some need Redis, Go, Python or a registry.
 */
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { startedProgram } from '#dev/commands';
import { copyCourse, solve } from '#dev/course-copy';
import { linkKit } from '#dev/course-folder';
import { examplesIn } from '#dev/examples';
import { freePort, startRedis } from '#dev/redis';
import { freePorts } from '../../cluster/redis/ports.ts';
import { kitVersion } from '../../grading/loader/kit.ts';
import { resolveLab } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { type ProgramSource, readProgram } from '../../grading/loader/read-program.ts';
import { kitRoot } from '../../grading/loader/root.ts';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { writeFile, writeFiles } from '../../student/hand-in/files.ts';
import { readRecords } from '../../teacher/class/records/store.ts';
import { linkPackages } from '../../teacher/handout/trial.ts';
import { writeZip } from '../../teacher/handout/zip.ts';

vi.stubEnv('BROWSER', 'true'); // a program that does nothing

const top = makeTempFolder();
const clone = join(top, 'lockstep');
renameSync(copyCourse(), clone);
for (const name of ['biome.json', 'vitest.config.ts', '.github'])
  cpSync(join(kitRoot, name), join(clone, name), { recursive: true });
const binOf = (root: string, name: string) => join(root, 'node_modules/.bin', name);
for (const name of ['biome', 'tsx', 'vitest']) symlinkSync(binOf(kitRoot, name), binOf(clone, name));
rmSync(binOf(clone, 'lockstep'));
symlinkSync(join(clone, 'grader/cli/bin.mjs'), binOf(clone, 'lockstep'));
const originalNames = readdirSync(clone);

let cwd = clone;
const at = (path: string) => join(cwd, path);
const read = (path: string) => readFileSync(at(path), 'utf8');
const remove = (path: string) => rmSync(at(path), { recursive: true, force: true });

// Any test can run alone. They share only the cached bundles.
beforeEach(() => {
  cwd = clone;
  for (const name of readdirSync(top)) if (name !== 'lockstep') remove(`../${name}`);
  for (const name of readdirSync(clone)) if (!originalNames.includes(name)) remove(name);
  for (const name of ['.lockstep', 'course.yaml', 'labs', 'solutions']) remove(name);
  for (const name of ['labs', 'solutions']) cpSync(join(kitRoot, name), at(name), { recursive: true });
  remove('labs/logbook.txt');
});

const oneLine = (text: string) => text.replace(/\s+/g, ' ');

function launch(command: string) {
  // Without npx, which would take longer than many of the commands.
  const kit = existsSync(at('grader')) ? '.' : 'node_modules/lockstep';
  const running = startedProgram(['sh', '-c', command.replace('npx lockstep', `node ${kit}/grader/cli/bin.mjs`)], cwd);
  onTestFinished(async () => void (await running.kill('SIGKILL')));
  return running;
}

/** `expected` must match the exit code, followed by the output. */
async function run(command: string, expected = /^0 /): Promise<string> {
  const running = launch(command);
  const result = oneLine(`${await running.ended} ${running.printed()}`);
  expect.soft(result, `${command}\n${result.slice(0, 1000)}`).toMatch(expected);
  return result;
}

/** For a command that goes on until Ctrl-C. */
async function start(command: string, ready: RegExp) {
  const running = launch(command);
  await expect.poll(() => oneLine(running.printed()), { timeout: 180_000, message: command }).toMatch(ready);
  return {
    printed: () => running.printed(),
    stop: () => running.kill('SIGINT'),
    /** Repeats the line until it has that effect, because a real cluster may be between leaders. */
    type(line: string, reply: RegExp) {
      const from = running.printed().length;
      const attempt = () => {
        running.type(line);
        return vi.waitFor(() => expect(running.printed().slice(from), line).toMatch(reply), 8000);
      };
      return vi.waitFor(attempt, 60_000);
    },
  };
}

async function startAndStop(command: string, ready: RegExp): Promise<void> {
  const running = await start(command, ready);
  await running.stop();
}

function handInOf(number: string, source: ProgramSource, folder: string): Map<string, string> {
  const { id, handIn } = loadManifest(resolveLab(number));
  const { files } = readProgram(id, source);
  return new Map(handIn.map((name) => [`${folder}/${name}`, files.get(name) ?? '']));
}

const writeBug = (number: string, id: string) =>
  writeFiles(clone, handInOf(number, { kind: 'variant', id }, `labs/${resolveLab(number)}`));
const solveLab = (number: string) => solve(clone, resolveLab(number));

const ADDRESS = /http:\/\//;
const DEBUGGER = /Waiting for a debugger/;
const READY = /Ready\..*Type help/;
const VIOLATION = /^1 .*Violation/;

describe('a student', () => {
  test('looks around', async () => {
    await run('npx lockstep --version', /^0 \d+\.\d+/);
    await run('npx lockstep help grade', /^0 Usage/);
    await run('npx lockstep doctor');
    await run('npx lockstep list', /^0 .*Warm-up/);
    await run('npx lockstep start');
    await run('npx lockstep grade 01 --full', /^1 Lab 01/);
    await run('npx lockstep grade 04', /^1 .*A1/);
    await run('npx lockstep grade all', /^1 .*Gossip/);
    await run('npx vitest labs/01', /^1 .*Tests \d+ failed/);
    await startAndStop('npx lockstep watch 01', /A1/);
    solveLab('05');
    await run('npx lockstep start 06');
    await run('npx lockstep grade 06', /^1 .*A1/);
  });

  test('debugs lab 00', async () => {
    solveLab('00');
    await run('npx lockstep grade 00 --full --verbose', /^0 .*answered-once/);
    writeBug('00', 'no-duplicate-check');
    const report = await run('npx lockstep grade 00 --verbose', VIOLATION);
    const file = /lockstep replay (\S+)/.exec(report)?.[1];
    await run(`npx lockstep replay ${file}`, VIOLATION);
    await run(`npx lockstep replay ${file} --full`, VIOLATION);
    await run(`npx lockstep replay ${file} --format json`, /^1 \{/);
    await run(`npx lockstep play ${file} --out demo.html`);
    await startAndStop(`npx lockstep play ${file}`, ADDRESS);
    await startAndStop('npx lockstep play', ADDRESS);
    await run('npx lockstep grade 00 --test hello', /^0 .*outputs/);
    await run('npx lockstep grade 00 --test lossy-storm --seed 17', /^[014] .*seed 17/);
    await run('npx lockstep grade --format problems', /^1 .*client.ts:\d+/);
    await startAndStop('npx lockstep debug 00', DEBUGGER);
    await startAndStop('npx lockstep debug 00 --test hello --event 4', DEBUGGER);
  });

  test('debugs lab 01', async () => {
    writeBug('01', 'majority-is-enough');
    await run('npx lockstep grade 01', VIOLATION);
    await run('npx lockstep grade 01 --show gc1-one-holder', VIOLATION);
    await run('npx lockstep grade 01 --format html', /^1 .*\.html/);
    await run('npx lockstep grade 01 --format junit --out report.xml', /^1 /);
    expect(read('report.xml')).toContain('<failure');
    await run('npx lockstep hint 01 B');
    await startAndStop('npx lockstep debug 01', DEBUGGER);
    await startAndStop('npx lockstep play 01', ADDRESS);
    await startAndStop('npx lockstep play 01 --faults', ADDRESS);
    await run('npx lockstep reset 01', /^2 .*Cannot ask for confirmation without a terminal/);
  });

  test('joins etcd', async () => {
    solveLab('06');
    await run('npx lockstep etcd');
  });
});

describe('a cluster', () => {
  test('of lab 06 takes commands', async () => {
    await startAndStop('npx lockstep cluster 06 --solution', READY);
    await startAndStop('npx lockstep cluster 06 --solution --option compactAfter=null', READY);
    solveLab('06');
    const { type } = await start('npx lockstep cluster 06', READY);
    await type('put greeting hello', /OK/);
    await type('kill leader', /Killed/);
    await type('get greeting', /"hello"/);
    await type('restart all', /Restarted/);
    await type('partition leader s1', /Cut off/);
    await type('partition s1 s2', /Cut off/);
    await type('pause s1', /Paused/);
    await type('heal', /No node/);
    await type('put a 1', /OK/);
    await type('put a 2', /OK/);
    await type('get a', /"2"/);
    await type('cas a 2 3', /OK|Not swapped/);
    await type('append a 4', /OK/);
    await type('poweroff s1', /Powered off/);
    await type('restart s1', /Restarted/);
    await type('kill s1', /Killed/);
    await type('replace s1', /Replaced/);
    await type('kill s2', /Killed/);
    await type('replace s2', /Replaced/);
  });

  test('of lab 06 takes a benchmark', async () => {
    solveLab('06');
    const { type } = await start('npx lockstep cluster 06', READY);
    await type('get counter', /""/);
    await run('redis-benchmark -p 7379 -n 50000 APPEND counter x');
    await run('redis-cli -p 7379 GET counter | wc -c', /^0 50001 /);
  });

  test('of labs 01, 04, 07 and 09', async () => {
    for (const number of ['01', '04', '07', '09']) solveLab(number);
    await startAndStop('npx lockstep cluster 01', READY);
    const paxos = await start('npx lockstep cluster 04', READY);
    await paxos.type('help', /propose/);
    await paxos.type('p1 propose value=red', /outputs.*red/);
    await paxos.stop();
    const raft = await start('npx lockstep cluster 07', READY);
    await raft.type('add s4', /OK/);
    await raft.type('transfer s2', /OK/);
    await raft.type('remove s1', /OK/);
    await raft.stop();
    for (const name of ['a.txt', 'b.txt']) writeFile(at(name), read('LICENSE'));
    await run('npx lockstep cluster 09 --input a.txt b.txt');
  });

  test('of lab 08', async () => {
    solveLab('08');
    const replicas = await start('npx lockstep cluster 08', READY);
    await replicas.type('a SET n 7', /OK/);
    await replicas.type('b GET n', /"7"/);
    await replicas.type('b REPLICAOF NO ONE', /OK/);
    await replicas.type('c REPLICAOF 127.0.0.1 7380', /c is now a replica of b/);
    await replicas.stop();
    const sentinels = await start('npx lockstep cluster 08 --part B', READY);
    await sentinels.type('s1 SENTINEL MASTERS', /mymaster/);
    await sentinels.stop();
    const shards = await start('npx lockstep cluster 08 --part C', READY);
    const client = await start('redis-cli -p 7379 -c', /^/);
    await client.type('SET foo 1', /OK/);
    await shards.type('a2 CLUSTER FAILOVER TAKEOVER', /a2 is now a master/);
  });

  test('of lab 08 fails over under the Python client', async () => {
    solveLab('08');
    // These keep the package out of this machine's Python.
    vi.stubEnv('PIP_TARGET', at('../python'));
    vi.stubEnv('PYTHONPATH', at('../python'));
    await run('pip install redis');
    writeFile(at('../client.py'), examplesIn('labs/cluster.md', 'python').join(''));
    const sentinels = await start('npx lockstep cluster 08 --part B', READY);
    const client = await start('python3 -u ../client.py', /written; .*7379/);
    await sentinels.type('kill master', /Killed/);
    await expect.poll(client.printed, { timeout: 60_000 }).toMatch(/written; .*738[01]/);
  });

  test('of lab 10', async () => {
    solveLab('10');
    const { type } = await start('npx lockstep cluster 10', READY);
    await type('put a/alice 100', /OK/);
    await type('put b/bob 100', /OK/);
    const client = await start('redis-cli -p 7379', /^/);
    await client.type('MULTI', /OK/);
    await client.type('SET a/alice 90', /QUEUED/);
    await client.type('SET b/bob 110', /QUEUED/);
    await client.type('EXEC', /OK\s+OK/);
    await start('redis-cli -p 7379 -r -1 -i 0.2 MGET a/alice b/bob', /90 110/);
    await type('shard b/bob', /in shard b/);
    await type('move a g2', /Moved/);
    await type('kill g2.leader', /Killed/);
  });

  test('of separate servers', async () => {
    solveLab('07');
    const ports = await freePorts(0, 3);
    const addresses = Object.fromEntries(ports.map((port, n) => [`s${n + 1}`, `127.0.0.1:${port}`]));
    writeFile(at('cluster.json'), JSON.stringify({ name: 'table-four', lab: '07', servers: 3, addresses }));
    const first = await start('npx lockstep node cluster.json s1 --port 0', READY);
    await start('npx lockstep node cluster.json s3 --port 0', READY);
    await startAndStop('npx lockstep node cluster.json s2', READY);
    await first.type('put a 1', /OK/);
    await startAndStop('npx lockstep node cluster.json s2 --replace', /Copied the data/);
  });

  test('of one server that listens on another address', async () => {
    solveLab('07');
    const port = await freePort();
    const addresses = { s1: `127.0.0.2:${port}` };
    writeFile(at('cluster.json'), JSON.stringify({ name: 'behind-nat', lab: '07', servers: 1, addresses }));
    // The guide has 0.0.0.0, but tests listen only on loopback.
    await start('npx lockstep node cluster.json s1 --listen 127.0.0.1', READY);
    const socket = connect(port, '127.0.0.1');
    onTestFinished(() => void socket.destroy());
    await once(socket, 'connect');
  });

  test('under faults', async () => {
    for (const number of ['06', '08', '10']) solveLab(number);
    await run('npx lockstep cluster 06 --nemesis 60');
    await run('npx lockstep cluster 10 --nemesis 60');
    await run('npx lockstep cluster 08 --experiment');
  });
});

describe('a teacher', () => {
  const skeleton = { kind: 'skeleton' } as const;

  function startTerm(...labs: string[]): void {
    const entries = labs.map((lab) => `  - { lab: ${lab}, weight: 1 }\n`).join('');
    writeFile(at('course.yaml'), `results: ../results\nroster: ../lab1.csv\nlabs:\n${entries}`);
    writeFile(at('../lab1.csv'), 'id,name\nada,Ada\nbob,Bob\n');
  }

  test('grades', async () => {
    startTerm('01', '09, parts: [A]', '09, parts: [B]');
    await writeZip(at('../lab1.zip'), handInOf('01', skeleton, 'ada'));
    await run('npx lockstep class 01 ../lab1.zip --roster ../lab1.csv', /^0 .*Ada/);
    cpSync(at('../lab1.zip'), at('../submissions.zip'));
    await run('npx lockstep class 01 ../submissions.zip --diff');
    writeFiles(top, handInOf('01', skeleton, '2025/cy'));
    await writeZip(at('../2026.zip'), handInOf('01', skeleton, 'dee'));
    await run('npx lockstep class 01 ../lab1.zip --earlier ../2025 ../2026.zip --released none', /^0 .*Ada/);
    writeFiles(top, handInOf('01', skeleton, 'lab1-late/bob'));
    await run('npx lockstep class 01 ../lab1-late --add', /^0 .*Bob/);
    await writeZip(at('../gfs.zip'), handInOf('09', skeleton, 'ada'));
    await run('npx lockstep class 09B ../gfs.zip', /^0 .*Ada/);
    remove('../results/01/lockstep-records.json');
    await run('npx lockstep gradebook --recover ../results/01');
    await run('npx lockstep gradebook', /^0 .*09B/);
    await run('npx lockstep appeal bob 01', /^0 .*is the same as/);
    await startAndStop('npx lockstep desk', ADDRESS);
    await run('npx lockstep grade 01 --path ../lab1-late/bob --official', /^1 Lab 01/);
    await run('npx lockstep grade 00 --variant no-retry --test lost-answer --seed 1', /^1 .*every-question-answered/);
    const redis = await startRedis();
    onTestFinished(redis.stop);
    await startAndStop(`npx lockstep worker --queue ${redis.url}`, /Waiting on the queue/);
  });

  test('examines', async () => {
    startTerm('05', '06');
    await writeZip(at('../lab6.zip'), handInOf('06', { kind: 'solution' }, 'ada'));
    await run('npx lockstep quiz 06 ../lab6.zip', /^0 .*1 sheet/);
    writeFiles(top, handInOf('06', { kind: 'solution' }, 'lab6-late/bob'));
    await run('npx lockstep quiz 06 ../lab6-late --add', /^0 .*2 sheets/);
    await run('npx lockstep quiz 05 --exam');
    const [exam] = readRecords(at('../results/exam-05'))?.exam?.exams ?? [];
    const answer = { moves: [], cause: 'I ran out of time.' };
    const handIn = { exam: 'exam 05', student: exam?.id, code: exam?.code, answers: [answer, answer] };
    writeFile(at('../hand-ins/exam.json'), JSON.stringify(handIn));
    await run('npx lockstep quiz 05 --exam ../hand-ins');
    const refusal = await run(`npx lockstep appeal ${exam?.id} exam-05`, /^2 .*under "marks:"/);
    const [entry] = /- \{.*?\}/.exec(refusal) ?? [];
    writeFile(at('course.yaml'), `${readFileSync(at('course.yaml'), 'utf8')}marks:\n  ${entry}\n`);
    expect(await run(`npx lockstep appeal ${exam?.id} exam-05`)).toContain(answer.cause);
  });

  test('hands out', async () => {
    await run('npx lockstep autograder 01 gradescope');
    await run('npx lockstep autograder 01 prairielearn');
    await run('npx lockstep autograder 01 classroom50');
    await run('npx lockstep handout ../raft --up-to 06 --solutions 05');
    expect(existsSync(at('../raft/solutions/05-raft-election/server.ts'))).toBe(true);
    await run('npx lockstep handout ../students --up-to 01');
    writeFile(at('labs/points.md'), `${read('labs/points.md')}\nA correction.\n`);
    await run('npx lockstep handout ../students.zip --up-to 01');
    cwd = at('../students');
    linkPackages(cwd);
    await run('npx lockstep update ../students.zip');
    expect(read('labs/points.md')).toContain('A correction.');
    await run('npx lockstep lectures', /^0 Opening/);
  });

  test('lectures', async () => {
    await run('npx lockstep show 05 --until role=leader', /^0 .*leader/);
    await run('npx lockstep lectures run 05 election', /^0 Each event/);
    await startAndStop('npx lockstep lectures', ADDRESS);
    await startAndStop('npx lockstep lectures --edition students --date 2027-03-01', ADDRESS);
    await startAndStop('npx lockstep play 05 --challenge two-leaders', ADDRESS);
    await startAndStop('npx lockstep play 06 --solution', ADDRESS);
    await run('npx lockstep play 06 --solution --out raft.html');
    await run('npx lockstep play 06 --challenge lose-an-entry --out puzzle.html');
  });

  test('publishes', async () => {
    await run('npx lockstep lectures check 05', /^0 .*no problems/);
    await run('npx lockstep lectures build');
    expect(existsSync(at('.lockstep/site/index.html'))).toBe(true);
  });

  test('writes a lab', async () => {
    await run('npx lockstep init ../my-course');
    cwd = at('../my-course');
    linkKit(cwd);
    startTerm('00');
    await run('npx lockstep reset 00');
    await run('npx lockstep adopt lectures/00-warm-up');
    await run('npx lockstep adopt 00');
    await run('npx lockstep new 20-name');
    await run('npx lockstep check 20 --update');
    await run('npx lockstep check 20');
    await run('npx lockstep grade 20 --variant passes-all', VIOLATION);
    await startAndStop('npx lockstep play 20', ADDRESS);
    await run('npx lockstep strength 20', /^0 .*mutants/);
    await run('npx lockstep check 00');
    await run('npx lockstep check --update');
  });

  test('counts cells', async () => {
    await run('npx lockstep strength 05 --cells', /^0 .*cells: \d+ in all/);
  });

  test('installs', async () => {
    const version = kitVersion();
    await run('npm pack');
    cwd = at('../my-course');
    mkdirSync(cwd);
    renameSync(join(clone, `lockstep-${version}.tgz`), at(`lockstep-${version}.tgz`));
    // Our own .npmrc tells npx to install nothing, and npm passes that on to the tests. A teacher would say yes.
    const { npm_config_yes: original } = process.env;
    vi.stubEnv('npm_config_yes', 'true');
    onTestFinished(() => void vi.stubEnv('npm_config_yes', original));
    await run(`npx --package ./lockstep-${version}.tgz lockstep init .`);
    await run('npm install');
    await run('npx lockstep list', /^0 .*Warm-up/);
    await run('npm install ../lockstep');
    await run('npx lockstep list', /^0 .*Warm-up/);
  });

  test.for(['a folder', 'a tarball', 'a Git address'] as const)('starts a course from %s', async (kind) => {
    const sources = {
      'a folder': '../lockstep',
      'a tarball': `lockstep-${kitVersion()}.tgz`,
      'a Git address': `git+${pathToFileURL(kitRoot).href}#HEAD`, // the last commit, not the working tree
    };
    if (kind === 'a tarball') await run('npm pack');
    await run(`npx lockstep init ../my-course --from "${sources[kind]}"`);
    cwd = at('../my-course');
    await run('npm install');
    await run('npx lockstep list', /^0 .*Warm-up/);
  });
});

describe('a contributor', () => {
  test('tests', async () => {
    await run('npx vitest run docs.test -u');
    await run('npx vitest run grader/engine');
    await run('npx lockstep check 05 --update');
  });

  test('formats', async () => {
    await run('npm run format');
  });

  test('measures', async () => {
    await run('npm run pictures -- challenge', /^0 .*challenge\.png/);
    await run('npm run pictures', /^0 .*preview\.png/);
    await run('npm run bench -- step');
    await run('npm run bench -- lines');
    await run('npm run bench');
  });

  test('saves the files of a release, but only once', async () => {
    remove('grader/dev/stability/saved');
    await run('npx tsx grader/dev/stability/save.ts', /^0 Saved/);
    await run('npx tsx grader/dev/stability/save.ts', /^2 .*exists/);
  });
});
