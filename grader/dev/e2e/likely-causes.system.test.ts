/** The likely causes of all rules of all labs have the conditions that their words call for. */
import { readdirSync } from 'node:fs';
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
});
