/** Each warning fires at the line of its trap, and not on the code that it recommends. */
import { beforeAll, expect, test } from 'vitest';
import { diagnosePatiently } from '#dev/diagnose';
import { exampleFile, exampleFiles, traps, untypedProgram } from '#dev/warning-examples';
import type { Diagnostics } from './type-checker.ts';

let found: Diagnostics;
beforeAll(async () => {
  found = await diagnosePatiently('00-warm-up', { label: '', files: exampleFiles() });
});

test.each(traps.map(([wrong, says], i) => [wrong, says, i] as const))('%s', (_, says, i) => {
  const warningsIn = (name: string) => found.warnings.filter(({ file }) => file === name);
  expect(warningsIn(`own/folder/${i}.ts`)).toMatchObject([{ line: 2, message: expect.stringContaining(says) }]);
  expect(warningsIn(`${i}.ts`)).toEqual([]);
});

test('positions count characters from 1, also after text that is not ASCII', () => {
  const file = `own/folder/${traps.findIndex(([wrong]) => wrong === '«set.length»;')}.ts`;
  expect(found.warnings.find((it) => it.file === file)).toMatchObject({ line: 2, column: 1 });
  expect(found.typeErrors.find((it) => it.file === file)).toMatchObject({ line: 2, column: 5 });
});

/** The code that a message suggests. */
const suggestionsIn = (message: string): string[] =>
  [...message.matchAll(/(?:\b[Ww]rite|Pass|Test|` or) `([^`]+)`/g)].map(([, code = '']) => code);

test('every suggested fix compiles, and gets no warning itself', async () => {
  const files = new Map([...exampleFiles()].filter(([name]) => name === 'job.ts'));
  for (const [i, [wrong]] of traps.entries()) {
    const { message = '' } = found.warnings.find(({ file }) => file === `own/folder/${i}.ts`) ?? {};
    const suggestions = suggestionsIn(message);
    expect(suggestions.length > 0, `${wrong} ${message}`).toBe(wrong.includes('«'));
    // Otherwise a suggestion could escape this test by its wording.
    if (suggestions.length === 0) expect(message.replace(/^.*?\. /, '')).not.toMatch(/`[^` ]*[([][^`]*`/);
    for (const [k, code] of suggestions.entries())
      files.set(`${i}-${k}.ts`, exampleFile(wrong.replace(/«.*»/, () => code)));
  }
  // If the compiler had failed, it would find nothing at all.
  files.set('control.ts', exampleFile('n = id;'));
  const { typeErrors, warnings } = await diagnosePatiently('00-warm-up', { label: '', files });
  const complaints = [...typeErrors, ...warnings].map((it) => [files.get(it.file)?.split('\n')[1], it]);
  expect(complaints).toMatchObject([['n = id;', {}]]);
});

test('each error is traced to the type that is missing, and the examples in the advice remove them', async () => {
  const errorsIn = async (text: string) =>
    (await diagnosePatiently('00-warm-up', { label: '', files: new Map([['bank.ts', text]]) })).typeErrors;
  const errors = await errorsIn(untypedProgram);
  const causes = new Map(errors.flatMap(({ missingType: it }) => (it ? [[it.line, it.advice] as const] : [])));
  expect([...causes.keys()].sort((a, b) => a - b)).toEqual([3, 4, 5, 7, 13, 18]);
  expect(errors.filter((it) => it.missingType === undefined)).toMatchObject([{ line: 20 }]);

  const lines = untypedProgram.split('\n').map((text, i) => {
    const [code] = suggestionsIn(causes.get(i + 1) ?? '');
    return code === undefined ? text : text.replace(/(log|get)\('\w+'\)|(?<=^ {2})\w.*(?=;)/, code);
  });
  const left = await errorsIn(lines.join('\n'));
  expect(left.map(({ line }) => line)).toEqual([18, 18, 20]);
});
