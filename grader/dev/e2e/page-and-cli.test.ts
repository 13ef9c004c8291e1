/** A student gets the same files from a lab's page, with its storage, as from the CLI, with its disk. */
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { courseOf, manifest } from '#dev/tiny-course';
import { UsageError } from '../../grading/course/errors.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { skeletonPath } from '../../grading/loader/skeletons.ts';
import { carryOver } from '../../grading/start/carry-over.ts';
import type { Texts } from '../../grading/work/lab.ts';
import { versionsIn, wantsOf } from '../../grading/work/versions.ts';
import { soughtLab } from '../../student/hand-in/hand-in.ts';
import { readTree } from '../../student/hand-in/tree.ts';
import { withRecord } from '../../student/update/record.ts';
import { planUpdate } from '../../student/update/update.ts';
import { versionsInZip, zipOf } from '../../web/editor/archive.ts';
import { soughtLabOf } from '../../web/editor/lab-data.ts';
import { FakeArea, tabOf } from '../../web/editor/storage.fixture.ts';
import type { Lab } from '../../web/editor/work.ts';

const under = (folder: string, files: Texts): Texts =>
  Object.fromEntries(Object.entries(files).map(([name, text]) => [`${folder}/${name}`, text]));

const labWith = (id: string, skeleton: Texts): Lab => ({
  id,
  handIn: Object.keys(skeleton),
  skeleton,
  course: '/',
  isOwnPath: (path) => !(path in skeleton),
});

test('the page offers the programs that `class` finds in a zip', async () => {
  const warmUp = loadManifest('00-warm-up');
  const onDisk = soughtLab(warmUp);
  const onPage = soughtLabOf({ manifest: warmUp, skeleton: onDisk.skeleton, labs: onDisk.labs, readOnly: {} });
  const folder = fc.constantFrom(
    '',
    'old/',
    'final\\',
    '00-warm/',
    'labs/00-warm-up/',
    '08-redis/',
    '__MACOSX/',
    '../',
  );
  const name = fc.constantFrom('client.ts', 'server.ts', 'server (1).ts', 'util.ts', 'notes.txt');
  const path = fc.tuple(folder, name).map((parts) => parts.join(''));
  const text = fc.constantFrom('', 'one', '\ufefftwo\r\n', "import './util.ts';", onDisk.skeleton['server.ts'] ?? '');
  await fc.assert(
    fc.asyncProperty(fc.dictionary(path, text, { minKeys: 1 }), async (files) => {
      const zip = zipOf('ada', files);
      const upload = join(courseOf({ 'ada.zip': Buffer.from(zip) }), 'ada.zip');
      const graded = versionsIn(await readTree(upload, 'ada.zip', wantsOf(warmUp)), onDisk);
      const offered = await versionsInZip(zip, onPage);
      expect(new Set(offered.map(({ label }) => label)).size).toBe(graded.length);
      for (const [place, { found }] of graded.entries()) {
        if (found.kind === 'refused') expect(() => offered[place]?.open()).toThrow();
        else expect(offered[place]?.open().files).toMatchObject(Object.fromEntries(found.handIn.files));
      }
    }),
    { numRuns: 50 },
  );
});

test('the page carries over what `start` does, and nothing if `start` refuses', () => {
  const first = labWith('01-a', { 'a.ts': '' });
  const skeleton = { 'a.ts': 'export class A {\n  // ── New in lab 02\n  step() {}\n}\n', 'log.ts': 'log' };
  const text = fc.constantFrom(
    'export class A {\n}\n',
    "import './util.ts';",
    "import './log.ts';",
    'todo("A1: do.");',
  );
  const texts = { 'a.ts': text, 'log.ts': text, 'util.ts': text };
  const histories = fc.record({
    earlier: fc.record(texts, { requiredKeys: ['a.ts'] }),
    edits: fc.dictionary(fc.constantFrom(...Object.keys(texts)), text, { maxKeys: 2 }),
    unchanged: fc.boolean(),
  });
  fc.assert(
    fc.property(histories, ({ earlier, edits, unchanged }) => {
      const second = { ...labWith('02-b', skeleton), continues: { lab: first.id, files: ['a.ts'], unchanged } };
      const present = { ...skeleton, ...edits };
      const json = ({ id, handIn, continues }: Lab) => JSON.stringify({ ...manifest, id, handIn, continues });
      const root = courseOf({
        ...under('labs/01-a', { ...earlier, 'lab.json': json(first) }),
        ...under('labs/02-b', { ...present, 'lab.json': json(second) }),
        [skeletonPath(second.id, 'a.ts')]: skeleton['a.ts'],
      });
      const carried = carriedByStart(second.id, root);

      const { load } = tabOf(new FakeArea(), first);
      load(second).replace(present, '');
      load().replace(earlier, '');
      const work = load(second);
      if (carried.some((it) => it.replacesWork)) {
        expect(work.files).toEqual(present); // running `start` is a request, and opening a page is not
        work.carryOver();
      }
      expect(work.files).toEqual({ ...present, ...Object.fromEntries(carried.map((it) => [it.name, it.text])) });
    }),
    { numRuns: 50 },
  );
});

function carriedByStart(id: string, root: string) {
  const lab = loadManifest(id, root);
  try {
    return carryOver(lab, 'handed-in', root);
  } catch (error) {
    if (error instanceof UsageError) return [];
    throw error;
  }
}

test('the page merges a new skeleton as `update` does', async () => {
  const base = { 'a.ts': 'a\nb\nc\nd\ne\n', 'b.ts': 'a\nb\nc\nd\ne\n' };
  const text = fc
    .tuple(fc.constantFrom('a', 'c', 'e', 'none'), fc.constantFrom('X', 'Y'))
    .map(([line, edit]) => base['a.ts'].replace(line, edit));
  const files = fc.record({ 'a.ts': text, 'b.ts': text, 'c.ts': text }, { requiredKeys: [] });
  const copyOf = (skeleton: Texts) =>
    Object.fromEntries(withRecord(new Map(Object.entries(under('labs/1', skeleton))), { labs: [], solutions: [] }, ''));
  const options = { labs: [], signal: new AbortController().signal };
  await fc.assert(
    fc.asyncProperty(files, files, async (edits, skeleton) => {
      const mine = { ...base, ...edits };
      const root = courseOf({ ...copyOf(base), ...under('labs/1', mine) });
      const { changes } = await planUpdate(root, courseOf(copyOf(skeleton)), 'new', options);
      const written = changes.filter(({ path }) => path.endsWith('.ts')).map((it) => [it.path, it.content?.toString()]);

      const { load } = tabOf(new FakeArea(), labWith('01-a', base));
      load().replace(mine, '');
      const work = load({ skeleton });
      expect(under('labs/1', work.files)).toEqual({ ...under('labs/1', mine), ...Object.fromEntries(written) });
      expect(work.notices).toHaveLength(changes.filter(({ kind }) => kind !== 'taken').length);
    }),
    { numRuns: 25 },
  );
});
