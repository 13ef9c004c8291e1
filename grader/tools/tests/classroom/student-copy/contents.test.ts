import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { started } from '#dev/commands';
import { courseOf, tiny } from '#dev/tiny-course';
import type { GradeReport, Selection } from '#grading';
import { courseRoot, gradeLocally, labFolders, loadManifest, makeTempFolder, readProgram } from '#grading';
import { autograderFiles } from '../../../classroom/autograder.ts';
import { type Files, writeFiles } from '../../../classroom/files.ts';
import { scan } from '../../../classroom/student-copy/canaries.ts';
import { builtSuite, courseFiles, leftOut } from '../../../classroom/student-copy/contents.ts';
import { withRecord } from '../../../classroom/student-copy/record.ts';
import { linkPackages, tryCopy } from '../../../classroom/student-copy/trial.ts';
import { graphFiles } from '../../../playground/index.ts';

const whole: Selection = { labs: labFolders(), solutions: [] };
const files = await courseFiles(whole, courseRoot);
const source = (path: string) => readFileSync(join(courseRoot, path), 'utf8');
const only = (lab: string, more: Partial<Selection> = {}): Selection => ({ ...whole, labs: [lab], ...more });
const copyOf = async (selection: Selection) =>
  withRecord(await courseFiles(selection, courseRoot), selection, courseRoot);

test('it contains no solution, no hidden test source, and nothing that gives away most of a lab', () => {
  const secret =
    /^(solutions|lectures|findings|\.git)\/|^grader\/(dev|\w+\/tests|tools\/classroom\/example)\/|STRENGTH|rules\.txt/;
  expect([...files.keys()].filter((path) => secret.test(path))).toEqual([]);
  expect(scan(files, whole, 'the-course-key', courseRoot).leaks).toEqual([]);
  expect([...leftOut(files, whole.labs, courseRoot).values()].flat()).toContain('grader/dev/support/models/paxos.ts');
});

test('only the chosen labs and solutions are in it', async () => {
  const paths = [...(await copyOf(only('02-two-phase-commit', { solutions: ['02-two-phase-commit'] }))).keys()];
  expect(paths.filter((path) => /\/\d\d-/.test(path) && !path.includes('/02-'))).toEqual([]);
  expect(paths.filter((path) => path.startsWith('solutions')).length).toBe(3);
});

test('a copy with only lab 06 runs a real cluster, and the playground with its challenge', async () => {
  const lab = '06-raft-replication';
  const folder = makeTempFolder();
  writeFiles(folder, await copyOf(only(lab, { solutions: [lab] })));
  linkPackages(folder);
  const running = started(folder, 'cluster 06 --solution --servers 1 --port 0'.split(' '));
  running.type('quit');
  expect([await running.ended, running.printed()]).toEqual([0, expect.stringContaining('Ready.')]);
  writeFiles(folder, await graphFiles([lab]));
  expect(await started(folder, 'play 06 --out page.html'.split(' ')).ended).toBe(0);
});

test('hidden tests may import each other, but never a solution', async () => {
  const built = (path: string) =>
    builtSuite(
      '03-tiny',
      courseOf(
        tiny({
          'solutions/03-tiny/tests/index.ts': `export * from '${path}';`,
          'solutions/03-tiny/tests/more.ts': 'export const more = 4321;',
        }),
      ),
    );
  expect(await built('./more.ts')).toContain('4321');
  await expect(built('../one.ts')).rejects.toThrow('solutions/03-tiny/one.ts is secret');
});

const proposer = source('solutions/04-single-decree-paxos/proposer.ts');
const some = (text: string, from: number) =>
  text
    .split('\n')
    .slice(from, from + 30)
    .join('\n');

test.each([
  ['labs/notes.md', some(proposer, 40).replaceAll('  ', '\t'), 'repeats solutions/04-single-decree-paxos/'],
  [
    'lectures/index.html',
    some(proposer, 40)
      .replace(/[&<>"']/g, (it) => `&#x${it.charCodeAt(0).toString(16)};`)
      .replaceAll('this', '<b>this</b>'),
    'repeats solutions/04',
  ],
  ['labs/more.ts', some(source('solutions/06-raft-replication/tests/appends.ts'), 40), 'repeats solutions/06'],
  ['grader/model.ts', source('grader/dev/support/models/paxos.ts'), 'repeats grader/dev/support/models/paxos.ts'],
  ['README.md', 'key: the-course-key', 'contains the course key'],
  ['labs/exam.md', '<!-- NOT-FOR-STUDENTS -->', 'is marked NOT-FOR-STUDENTS'],
])('a leak in %s is found', (path, text, words) => {
  expect(scan(new Map([[path, text]]), whole, 'the-course-key', courseRoot).leaks).toEqual([
    expect.stringContaining(words),
  ]);
});

describe('in the copy', () => {
  /** From the copy, and from this course. */
  async function reports(lab: string, own: Files, flags: string, copy: Files): Promise<GradeReport[]> {
    const folder = makeTempFolder();
    const program = makeTempFolder();
    writeFiles(folder, copy);
    writeFiles(program, own);
    linkPackages(folder);
    const found: GradeReport[] = [];
    for (const root of [folder, courseRoot]) {
      const out = join(makeTempFolder(), 'report.json');
      await started(
        root,
        ['grade', lab, '--path', program, ...flags.split(' '), '--format', 'json', '--out', out],
        [],
        program,
      ).ended;
      found.push(JSON.parse(readFileSync(out, 'utf8')));
    }
    return found;
  }

  test.each([
    ['04-single-decree-paxos', 'promise-in-memory', '--seeds 5 --states 3000'],
    ['07-raft-membership', 'match-is-next-index', '--part C --seeds 2'],
  ])('with a released solution, built tests give the report of their sources: %s', async (lab, variant, flags) => {
    const [built, original] = await reports(
      lab,
      readProgram(lab, { kind: 'variant', id: variant }).files,
      flags,
      await copyOf(only(lab, { solutions: [lab] })),
    );
    expect(built).toEqual(original);
    expect(built?.tests.some(({ visibility, verdict }) => visibility === 'hidden' && verdict === 'violated')).toBe(
      true,
    );
    expect(built?.failures[0]?.counterexample?.events.length).toBeGreaterThan(0);
  });

  test('an official counterexample with our nodes replays, but a live replay waits for the missing part', async () => {
    const lab = '04-single-decree-paxos';
    const folder = makeTempFolder();
    const program = readProgram(lab, { kind: 'variant', id: 'nothing-on-disk' });
    const outcome = await gradeLocally({
      lab,
      program: { ...program, label: 'handed in' },
      test: 'with-our-proposers',
      seed: 15,
    });
    const transcript = outcome.kind === 'graded' ? outcome.report.failures[0]?.counterexample?.transcript : undefined;
    writeFiles(
      folder,
      new Map(await copyOf(only(lab))).set('run.lockstep', Buffer.from(transcript?.base64 ?? '', 'base64')),
    );
    linkPackages(folder);
    const replay = async (...flags: string[]) => {
      const running = started(folder, ['replay', 'run.lockstep', ...flags]);
      await running.ended;
      return running.printed().replace(/\s+/g, ' ');
    };
    expect(await replay()).toContain('Only a single value is ever chosen');
    expect(await replay('--live')).toContain('Waits for part B, because it also runs your proposer.ts');
  });
});

test('the trial refuses a copy whose skeleton is a solution', async () => {
  const lab = '00-warm-up';
  const copy = new Map(await copyOf(only(lab))).set(`labs/${lab}/client.ts`, source(`solutions/${lab}/client.ts`));
  await expect(tryCopy(copy, [lab], { signal: new AbortController().signal, onStep() {} })).rejects.toThrow(
    /lab 00: the skeleton gets no points\.\nIt scores \d+ of 100 points/,
  );
});

test("a secret autograder has the solution's nodes, and a public one does not", async () => {
  const lab = loadManifest('00-warm-up');
  const secret = await autograderFiles('gradescope', lab, () => 'a key');
  const folder = makeTempFolder();
  writeFiles(folder, secret);
  const { files } = readProgram(lab.id, { kind: 'skeleton' }, folder, join(folder, 'course'));
  expect(files.get('reference-client.ts')).toBe(source('solutions/00-warm-up/client.ts'));
  const open = await autograderFiles('classroom50', lab, () => 'a key');
  expect(String(open.get('course.zip'))).toContain('labs/00-warm-up/client.ts');
  expect(String(open.get('course.zip'))).not.toContain('solutions/00-warm-up');
});
