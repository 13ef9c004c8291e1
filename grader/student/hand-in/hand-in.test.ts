import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { Header, type HeaderData } from 'tar';
import { describe, expect, test } from 'vitest';
import { courseOf } from '#dev/tiny-course';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { wantsOf } from '../../grading/work/versions.ts';
import { readEarlier } from '../../teacher/class/similarity/earlier-terms.ts';
import { zipOf } from '../../teacher/handout/zip.ts';
import type { Content } from './files.ts';
import { findHandIn } from './hand-in.ts';
import { readTree } from './tree.ts';

type Tree = Record<string, Content>;

const lab = loadManifest('00-warm-up');
const filesOf = (kind: 'skeleton' | 'solution') =>
  Object.fromEntries([...readProgram(lab.id, { kind }).files].filter(([name]) => lab.handIn.includes(name)));
const skeleton = filesOf('skeleton');
const own = filesOf('solution');
const under = (folder: string, files: Record<string, string>, change = (text: string) => text): Tree =>
  Object.fromEntries(Object.entries(files).map(([name, text]) => [folder + name, change(text)]));
const zip = (tree: Tree) => zipOf(Object.entries(tree));

/** One header and no contents: it can only claim to be large. */
function tarOf(header: HeaderData): Buffer {
  const bytes = Buffer.alloc(1536);
  new Header({ type: 'File', size: 0, mode: 0o644, ...header }).encode(bytes, 0);
  return bytes;
}

function listed(archive: Buffer, change: (entry: Buffer) => unknown): Buffer {
  for (let at = archive.indexOf('PK\x01\x02'); at >= 0; at = archive.indexOf('PK\x01\x02', at + 1))
    change(archive.subarray(at));
  return archive;
}
const encrypted = async (tree: Tree) => listed(await zip(tree), (it) => it.writeUInt16LE(1, 8));

async function find(tree: Tree, links: readonly string[] = []) {
  const folder = courseOf(tree);
  for (const link of links) {
    mkdirSync(dirname(join(folder, link)), { recursive: true });
    symlinkSync('nothing', join(folder, link));
  }
  const found = findHandIn(await readTree(folder, 'upload', wantsOf(lab)), lab);
  return found.kind === 'found' ? { ...found, files: Object.fromEntries(found.handIn.files) } : found;
}

describe('an unrelated file is a remark', async () => {
  // biome-ignore format: a table
  const unrelated: [string, Content, string][] = [
    ['papers.zip', '', 'papers.zip is damaged'],
    ['old.zip', await encrypted(own), 'old.zip/client.ts is encrypted'],
    ['data.tgz', gzipSync(tarOf({ path: 'big', size: 5e9 })), 'data.tgz unpacks to more than 1 GB'],
    ['data.zip', listed(await zip({ big: 'x' }), (it) => it.writeUInt32LE(2e9, 24)), 'Only the hand-in files were read'],
    ['dev.tar', tarOf({ path: 'null', type: 'CharacterDevice' }), 'dev.tar/null is a link or a special file'],
    ['home.tar', tarOf({ path: '/nowhere/note' }), 'has a path that points outside its folder'],
  ];
  test.each(unrelated)('%s, in a folder or in the same archive', async (name, content, words) => {
    const tree = { ...own, [name]: content };
    for (const upload of [tree, { 'ada.zip': await zip(tree) }])
      expect(await find(upload)).toMatchObject({
        files: own,
        choices: [],
        remarks: expect.arrayContaining([expect.stringContaining(words)]),
      });
  });

  test('links, of which only the first few are named', async () => {
    const links = ['.#client.ts', 'old/client.ts', ...Array.from({ length: 9 }, (_, n) => `venv/bin/python${n}`)];
    const found = await find({ ...own, 'venv/lib/site-packages/web/server.ts': 'x' }, links);
    expect(found).toMatchObject({ files: own, choices: [], remarks: { length: 6 } });
    expect(found).toHaveProperty('remarks.0', '.#client.ts is a link or a special file. It was ignored.');
    expect(found).toHaveProperty('remarks.5', 'In all, 11 such files were ignored.');
  });

  test('but a hand-in file that is a link is refused, even if there is an older version', async () => {
    const { 'client.ts': _, ...rest } = own;
    expect(await find({ ...rest, ...under('old/', own) }, ['client.ts'])).toEqual({
      kind: 'refused',
      why: 'client.ts is a link or a special file.',
    });
  });

  test('and so is a skeleton beside an archive that may contain the work', async () => {
    for (const content of ['damaged', await encrypted(own)])
      expect(await find({ ...skeleton, 'mine.zip': content })).toHaveProperty('why', expect.stringMatching(/^mine/));
  });
});

describe("the skeleton never wins over a student's own file", () => {
  const course = `labs/${lab.id}/`;
  const older = (text: string) => `${text}\nexport const removedLater = 1;\n`;
  test.each<[string, (text: string) => string]>([
    ['unchanged', (text) => text],
    ['with CRLF and a BOM', (text) => `\ufeff${text.replaceAll('\n', '\r\n')}`],
    ['reformatted', (text) => text.replaceAll("'ask'", '"ask"').replaceAll(';\n', '\n').replaceAll('  ', '\t')],
    ['with other comments and hints', (text) => `// 2026\n${text.replaceAll('Part A', 'Step 1')}`],
  ])('%s', async (_, change) => {
    const expected = { files: own, choices: [], isSkeleton: false };
    expect(await find({ ...own, 'students.zip': await zip(under(course, skeleton, change)) })).toMatchObject(expected);
    expect(await find({ ...under('a/b/', own), ...under('', skeleton, change) })).toMatchObject(expected);
    expect(await find({ ...own, 'server (1).ts': change(skeleton['server.ts'] ?? '') })).toMatchObject(expected);
    expect(await find(under(course, skeleton, change))).toMatchObject({ isSkeleton: true });
  });

  test('from an earlier version with other code', async () => {
    expect(await find({ ...own, ...under(course, skeleton, older) })).toMatchObject({ files: own });
    const copies = Object.entries(skeleton).map(([name, text]) => [`${course}tests/skeleton/${name}.txt`, older(text)]);
    const whole = { ...under(course, skeleton, older), ...Object.fromEntries(copies) };
    expect(await find(whole)).toMatchObject({ isSkeleton: true });
  });

  test('file by file', async () => {
    const client = own['client.ts'] ?? '';
    const server = own['server.ts'] ?? '';
    expect(await find({ 'client.ts': client, ...under(course, { ...skeleton, 'server.ts': server }) })).toMatchObject({
      files: { ...skeleton, 'client.ts': client, 'server.ts': server },
      choices: [expect.stringContaining(`different folders: client.ts, ${course}server.ts`)],
    });
  });
});

describe("a student's own files", () => {
  const importing = (path: string) => ({ ...own, 'client.ts': `import './${path}';\n${own['client.ts']}` });
  const util = 'export const one = 1;';

  test.each(['util.ts', 'lib/util.ts', 'lib/server.ts', 'server-2.ts'])(
    '%s is found, and a draft is not',
    async (path) => {
      const files = { ...importing(path), [path]: util };
      const found = await find({ 'all.zip': await zip(under(`labs/${lab.id}/`, { ...files, 'draft.ts': '(' })) });
      expect(found).toEqual(expect.objectContaining({ files, choices: [] }));
    },
  );

  test.each(['util.ts', 'util-1.ts', 'lib/util (2).ts'])('a platform may turn lib/util.ts into %s', async (path) => {
    expect(await find({ ...importing('lib/util.ts'), [path]: util })).toMatchObject({
      files: { 'lib/util.ts': util },
      choices: [`${path} was graded as lib/util.ts.`],
    });
  });

  test('an upload that has its folders is taken as it is', async () => {
    const files = { ...importing('lib/util'), 'lib/util/index.ts': util };
    expect(await find({ ...files, 'util.ts': '(' })).toEqual(expect.objectContaining({ files }));
  });

  test('a link gets no grade instead of a zero', async () => {
    const why = 'util.ts is a link or a special file.';
    expect(await find(importing('util.ts'), ['util.ts'])).toEqual({ kind: 'refused', why });
  });

  test.each(['ada/', 'Ada_12_assignsubmission_file_', 'ada_12_345_'])('count in an earlier term: %s', async (start) => {
    const files = { ...importing('util.ts'), 'util.ts': util };
    const { programs } = await readEarlier(courseOf(under(start, { ...files, 'draft.ts': '(' })), 'old', lab);
    expect(programs.map((it) => Object.fromEntries(it.files))).toEqual([files]);
  });
});
