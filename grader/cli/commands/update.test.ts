/** What `lockstep update` does about programs that it would break, with the real type checker. */
import { existsSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { courseOf, manifest } from '#dev/tiny-course';
import { listLabs } from '../../grading/loader/labs.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { writeFile } from '../../student/hand-in/files.ts';
import { withRecord } from '../../student/update/record.ts';
import { fakeContext, sampleCourse } from '../fakes.fixture.ts';
import { main } from '../main.ts';

const ONE = 'labs/03-tiny/one.ts';
const MESSAGES = 'labs/03-tiny/messages.ts';
const skeleton = (field: string) =>
  `import type { Ask } from './messages.ts';\nconst ${field} = 1;\n\nexport function one(ask: Ask) {\n  // here\n}\n`;
const withLine = (field: string, line: string) => skeleton(field).replace('// here', line);

function versionOf(changes: Record<string, string>) {
  const files = {
    'package.json': '{ "type": "module" }',
    'tsconfig.json': JSON.stringify({ compilerOptions: { module: 'nodenext', lib: ['es5'], skipLibCheck: true } }),
    'labs/03-tiny/lab.json': JSON.stringify({ ...manifest, handIn: ['one.ts'] }),
    [ONE]: skeleton('waiting'),
    [MESSAGES]: 'export interface Ask { id: number }\n',
    ...changes,
  };
  const selection = { labs: [], solutions: [] };
  return Object.fromEntries(withRecord(new Map(Object.entries(files)), selection, ''));
}

function student(line: string, hasTypeScript = true) {
  const root = courseOf({ ...versionOf({}), [ONE]: withLine('waiting', line) });
  if (hasTypeScript) symlinkSync(join(courseRoot, 'node_modules'), join(root, 'node_modules'), 'junction');
  const update = async (to: Record<string, string> | '--undo') => {
    const context = fakeContext({
      isStudentCopy: true,
      course: async () => ({ ...sampleCourse, root, labs: async () => listLabs(root) }),
    });
    const code = await main(['update', to === '--undo' ? to : courseOf(versionOf(to))], context);
    return `${code} ${context.terminal.printed.replace(/\s+/g, ' ')}`;
  };
  return { root, update, read: (path: string) => readFileSync(join(root, path), 'utf8') };
}

const renamed = { [ONE]: skeleton('opened') };

test.each(['waiting;', 'waiting; typo;'])('a merge that would break `%s` is not made', async (line) => {
  const { root, update, read } = student(line);
  expect(await update(renamed)).toMatch(/^0 (?!.*Broken).*one.ts is unchanged. Merging it .* would cause type errors/);
  expect([read(ONE), read(`${ONE}.new`)]).toEqual([withLine('waiting', line), renamed[ONE]]);
  await update('--undo');
  expect(existsSync(join(root, `${ONE}.new`))).toBe(false);
});

test('an error that was there before does not prevent a merge, but a new one prevents undoing it', async () => {
  const { root, update, read } = student('typo;');
  expect(await update(renamed)).toMatch(/^0 (?!.*Broken).*Merged/);
  expect(read(ONE)).toBe(withLine('opened', 'typo;'));
  writeFile(join(root, ONE), withLine('opened', 'opened;'));
  expect(await update('--undo')).toContain(`saved as ${ONE}.old`);
});

test("says so if a change to the teacher's own file breaks the program", async () => {
  expect(await student('ask.id;').update({ [MESSAGES]: 'export interface Ask { key: number }\n' })).toContain(
    `Broken Your program for lab 03 no longer compiles: it has 1 new type error. \`npx tsc\` lists all errors. ` +
      `${ONE}:5: Property 'id' does not exist`,
  );
});

test('says so if it cannot check', async () => {
  expect(await student('waiting;', false).update(renamed)).toContain('lab 03 may no longer compile');
});

test('finds what an update breaks in a file that the student has added', async () => {
  const { root, update } = student("type Id = import('./lib/id.ts').Id;");
  writeFile(join(root, 'labs/03-tiny/lib/id.ts'), "export type Id = import('../messages.ts').Ask['id'];");
  expect(await update({ [MESSAGES]: 'export interface Ask { key: number }\n' })).toContain('labs/03-tiny/lib/id.ts:1');
});

test('says how to start a new lab', async () => {
  const added = { 'labs/04-next/lab.json': JSON.stringify({ ...manifest, id: '04-next' }) };
  expect(await student('waiting;', false).update(added)).toContain('ready for lab 04: npx lockstep start 04');
});
