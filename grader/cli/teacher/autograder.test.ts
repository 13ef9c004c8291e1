import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { contentsOf, testKey } from '#dev/commands';
import { failingEveryWrite } from '#dev/failing-writes';
import { courseOf, manifest } from '#dev/tiny-course';
import { writeFiles } from '../../student/hand-in/files.ts';
import { autograderFiles } from '../../teacher/handout/autograder.ts';
import { writeZip } from '../../teacher/handout/zip.ts';
import { fakeContext, sampleCourse, sampleManifest } from '../fakes.fixture.ts';
import { main } from '../main.ts';

vi.mock(import('../../teacher/handout/autograder.ts'), () => ({ autograderFiles: vi.fn() }));

test('whichever write fails, the same `autograder` command finishes its folder', async () => {
  const files = {
    'tests/course/a': 'a',
    'tests/run.sh': '#! autograde 01-lamport-clock prairielearn',
    'info.json': '{}',
  };
  vi.mocked(autograderFiles).mockResolvedValue(new Map(Object.entries(files)));
  const command = (root: string) => main(['autograder', '01', 'prairielearn', '--out', root], fakeContext());
  for await (const { root, where } of failingEveryWrite(() => courseOf({}), command))
    expect([await command(root), contentsOf(root)], where).toEqual([
      0,
      { ...files, '.prairielearn-01.autograder': '' },
    ]);
});

test.each([
  ['index.ts', false],
  ['storms.ts', true],
])('with only %s in the folder of hidden tests, there is a warning: %s', async (name, isWarned) => {
  vi.mocked(autograderFiles).mockResolvedValue(new Map());
  const root = courseOf({ [`solutions/${sampleManifest.id}/tests/${name}`]: '' });
  const context = fakeContext({ cwd: root, course: async () => ({ ...sampleCourse, root }) });
  const err = vi.spyOn(context.terminal, 'err');
  expect(await main(['autograder', '01', 'prairielearn'], context)).toBe(0);
  expect(err.mock.calls.join().includes('lab 01 is graded with its public tests only')).toBe(isWarned);
});

describe.each([
  ['gradescope', 'out.zip', 'run_autograder'],
  ['prairielearn', 'out', 'tests/run.sh'],
  ['classroom50', 'out', 'autograder.py'],
])('%s', (platform, out, script) => {
  const filesOf = (id: string) =>
    new Map([
      [script, `bin.mjs autograde ${id} ${platform}`],
      [`course/labs/${id}/lab.json`, ''],
    ]);

  function build(root: string, id: string, ...flags: string[]) {
    vi.mocked(autograderFiles).mockResolvedValue(filesOf(id));
    const course = async () => ({ ...sampleCourse, root, lab: async () => ({ ...sampleManifest, id }) });
    return main(['autograder', id, platform, '--out', out, ...flags], fakeContext({ cwd: root, course }));
  }

  test("an autograder replaces its own lab's, but not another's", async () => {
    const root = courseOf({});
    expect([await build(root, '01-one'), await build(root, '01-one')]).toEqual([0, 0]);
    const before = contentsOf(root);
    expect([await build(root, '02-two'), contentsOf(root)]).toEqual([2, before]);
  });

  test('an autograder from an earlier version is recognised by its lab', async () => {
    const root = courseOf({});
    const write = platform === 'gradescope' ? writeZip : writeFiles;
    await write(join(root, out), filesOf('01-one'));
    expect([await build(root, '02-two'), await build(root, '01-one')]).toEqual([2, 0]);
  });

  test('the parts of a split lab do not replace each other', async () => {
    const entry = (part: string) => `  - { lab: 03, weight: 1, parts: [${part}] }\n`;
    const courseWithParts = () =>
      courseOf({
        'labs/03-tiny/lab.json': JSON.stringify(manifest),
        'course.yaml': `results: results\nlabs:\n${entry('A')}${entry('B')}`,
      });
    const root = courseWithParts();
    const buildPart = (part: string, folder = root) => build(folder, '03-tiny', '--part', part);
    expect([await buildPart('A'), await buildPart('A'), await buildPart('B', courseWithParts())]).toEqual([0, 0, 0]);
    const before = contentsOf(root);
    expect([await buildPart('B'), contentsOf(root)]).toEqual([2, before]);
  });
});

test.each([
  ['03', 'A,B'],
  ['03A', 'A'],
  ['03B', 'A,B'],
])("`autograder %s` has the parts %s and the course key, and keeps the teacher's question", async (name, parts) => {
  const root = courseOf({
    'labs/03-tiny/lab.json': JSON.stringify(manifest),
    'course.yaml': 'results: results\nlabs: [{ lab: 3, weight: 1, parts: [A] }, { lab: 3, weight: 1, parts: [B] }]',
  });
  const course = async () => ({ ...sampleCourse, root, lab: async () => manifest as typeof sampleManifest });
  for (const text of ['old', 'new']) {
    vi.mocked(autograderFiles).mockResolvedValue(
      new Map(['info.json', 'question.html', 'other'].map((it) => [it, text])),
    );
    await main(
      ['autograder', name, 'prairielearn', '--out', 'out'],
      fakeContext({ cwd: root, course, env: { LOCKSTEP_KEY: testKey } }),
    );
  }
  const [platform, lab, key] = vi.mocked(autograderFiles).mock.lastCall ?? [];
  expect([platform, lab?.parts.map(({ id }) => id).join(), key?.()]).toEqual(['prairielearn', parts, testKey]);
  expect(contentsOf(join(root, 'out'))).toMatchObject({ 'info.json': 'old', 'question.html': 'old', other: 'new' });
});

test.each<[string, Record<string, string>, Record<string, string>]>([
  ['its file', { '.course-key': testKey }, {}],
  ['the environment', {}, { LOCKSTEP_KEY: testKey }],
])('an autograder is scanned for the course key from %s', async (_, files, env) => {
  vi.mocked(autograderFiles).mockResolvedValue(new Map());
  const root = courseOf(files);
  const context = fakeContext({ cwd: root, env, course: async () => ({ ...sampleCourse, root }) });
  expect(await main(['autograder', '01', 'classroom50'], context)).toBe(0);
  expect(autograderFiles).toHaveBeenLastCalledWith('classroom50', expect.anything(), expect.anything(), [testKey]);
});
