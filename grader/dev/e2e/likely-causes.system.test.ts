/** The likely causes of all rules of all labs have the conditions that their words call for. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { listOfCauses } from '../../engine/checkers/likely-cause.ts';
import { rulesOf } from '../../grading/course/rules-of.ts';
import { allTests } from '../../grading/course/suite.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { courseRoot } from '../../grading/loader/root.ts';

/** The words for a fault, and the circumstances in which a run has it. */
const faults: readonly (readonly [words: RegExp, circumstance: RegExp])[] = [
  [/crash|restart|reboot|\b(dies?|dead)\b/i, /^(crash|restart)$/],
  [/\b(was|were|is|be|a) lost\b(?! in a crash)/i, /^loss$/],
  [/duplicate|arrives? twice/i, /^duplicate /],
  [/\b(late|delayed|reordered|overtakes?)\b/i, /^reordering$/],
  [/partition|cut off/i, /^partition$/],
  [/\bpause/i, /^pause$/],
  [/\bclock (drift|jump)|for drift/i, /^clock drift$/],
  [/soft read error|decay/i, /^disk fault$/],
];

const read = (path: string): string => readFileSync(join(courseRoot, path), 'utf8');

/** The files of a lab's tests, and of the labs whose rules they import. */
function testFilesOf(lab: string): string[] {
  const labs = new Set([lab]);
  const files: string[] = [];
  for (const name of labs) {
    const own = ['labs', 'solutions']
      .map((top) => join(top, name, 'tests'))
      .filter((folder) => existsSync(join(courseRoot, folder)))
      .flatMap((folder) =>
        readdirSync(join(courseRoot, folder), { recursive: true }).map((it) => join(folder, `${it}`)),
      )
      .filter((path) => path.endsWith('.ts'));
    files.push(...own);
    for (const imported of own.flatMap((path) => read(path).match(/(?<=from '#lab\/)[^']+/g) ?? [])) labs.add(imported);
  }
  return files;
}

/** Their code, with split strings joined, and without the phrases that refer to it. */
const testCodeOf = (lab: string): string =>
  testFilesOf(lab)
    .concat('grader/engine/checkers/consistency/blame.ts')
    .concat(['explain', 'key-history'].map((name) => `grader/engine/checkers/serializability/${name}.ts`))
    .map(read)
    .join('\n')
    .replace(/['"`] \+\s+['"`]/g, '')
    .replace(/saying: \[.*?\]/gs, '')
    .replaceAll('\\`', '`');

/** How many characters of a phrase must be in the code, if the rest comes from a `${…}`. */
const LITERAL_MIN = 9;

const isInCode = (phrase: string, testCode: string): boolean =>
  testCode.includes(phrase) ||
  [...phrase].some((_, cut) => {
    const [start, end] = [phrase.slice(0, cut), phrase.slice(cut)];
    if (start.length >= LITERAL_MIN && testCode.includes(`${start}\${`)) return true;
    return end.length >= LITERAL_MIN && testCode.includes(`}${end}`);
  });

describe.each(readdirSync(join(courseRoot, 'labs')).filter((it) => /^\d/.test(it)))('%s', async (lab) => {
  const suite = await loadSuite(lab);
  const tests = [...allTests(suite), ...(suite.stepChecks ?? [])];
  const properties = tests.flatMap((it) => ('properties' in it ? it.properties : []));
  const rules = [
    ...tests.flatMap(rulesOf),
    ...properties,
    ...properties.flatMap((it) => it.inherits?.properties ?? []),
  ];
  const causes = [...new Set(rules.map(({ cause }) => cause))].flatMap(listOfCauses);

  test('a cause that speaks of a fault is shown only in runs that have it', () => {
    expect(causes).not.toEqual([]);
    const unconditional = causes.filter(
      ({ text, when, if: condition }) =>
        // A function or an `if` looks at the run itself.
        typeof text === 'string' &&
        condition === undefined &&
        faults.some(([words, circumstance]) => words.test(text) && !when?.every((it) => circumstance.test(it))),
    );
    expect(unconditional).toEqual([]);
  });

  test('the phrases that select a violation have not been reworded', () => {
    const testCode = testCodeOf(lab);
    expect(causes.flatMap(({ saying = [] }) => saying).filter((phrase) => !isInCode(phrase, testCode))).toEqual([]);
  });

  test('conditions name only types that the lab has', () => {
    const schemas = JSON.stringify([...new Set(tests.map((it) => 'protocol' in it && it.protocol))]);
    const types = causes
      .flatMap(({ when = [], unless = [] }) => [...when, ...unless])
      .flatMap((it) => /^(?:request|message|second|duplicate) (.*)/.exec(it)?.[1] ?? []);
    expect(types.filter((type) => !schemas.includes(`"const":"${type}"`))).toEqual([]);
  });
});
