/** The history of a program, for a made-up lab with two parts of two steps each. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { sampleReport } from '#dev/sample-reports';
import type { GradeReport, NextStep } from '../judge/report.ts';
import { baselinesOf, type Grading, HISTORY_MAX, type History, historyAfter, noHistory, withStart } from './history.ts';
import { historyIn, storedHistory } from './stored-history.ts';
import { poolBaselines, unpoolBaselines } from './text-pool.ts';

const STEPS = ['A1', 'A2', 'B1', 'B2'];
const PARTS = ['A', 'B'];
const sample = sampleReport({});

/** One letter for each step: a `t`odo, `w`rong, `r`ight, or `s`ubtly wrong, which only a full run of its part finds. */
type Code = string;
type Run = 'quick' | 'full' | 'test' | 'seed' | 'broken' | 'hangs';

/** `remark` makes the text differ from that of other versions with the same code. */
function filesOf(code: Code, remark = '') {
  const lines = STEPS.map((step, place) => (code[place] === 't' ? `todo('${step}: do it');` : `${code[place]}();`));
  return { 'a.ts': `// a\n\n${lines[0]}\n${lines[1]}\n${remark}`, 'b.ts': `${lines[2]}\n${lines[3]}\n` };
}
const skeleton = filesOf('tttt');

const stepsOf = (part: string) => STEPS.filter((step) => step.startsWith(part));

function passes(code: Code, id: string, run: Run): boolean {
  const isPart = PARTS.includes(id);
  const needed = stepsOf(id.charAt(0)).filter((step) => isPart || step <= id);
  return needed.every((step) => (isPart && run === 'full' ? 'r' : 'rs').includes(code.charAt(STEPS.indexOf(step))));
}

function gradingOf(code: Code, run: Run = 'quick', remark = '', suiteHash = 'tests'): Grading {
  const nextSteps = PARTS.flatMap((part) => {
    const id = stepsOf(part).find((step) => !passes(code, step, run));
    return id === undefined ? [] : ({ id, part } as NextStep); // the history reads nothing else
  });
  const verdict = run === 'hangs' ? 'stopped' : run === 'broken' ? 'rejected' : undefined;
  const report: GradeReport = {
    ...sample,
    suiteHash,
    seeds: { ...sample.seeds, kind: run === 'full' ? 'local' : 'quick', only: run === 'seed' ? 7 : null },
    asked: { part: null, test: run === 'test' ? 'one' : null },
    problems: run === 'broken' ? [{ file: 'c.ts', line: 1, column: 1, text: '', fix: '', source: '' }] : [],
    tests: verdict === undefined ? [] : PARTS.map((part) => ({ ...sample.tests[0]!, part, verdict })),
    parts: PARTS.map((id) => ({ ...sample.parts[0]!, id, buildsOn: [], of: 1, points: Number(passes(code, id, run)) })),
    nextSteps,
    lesson: { steps: STEPS.map((id) => ({ id, bonus: false, isDone: passes(code, id, run) })), waiting: [] },
  };
  return { report, files: filesOf(code, remark), skeleton };
}

const historyOf = (...gradings: Grading[]): History => gradings.reduce(historyAfter, noHistory);

/** The baselines of the last grading, each as the id that it passed and the number of its grading. */
function baselinesAfter(id: string, ...gradings: Grading[]): string[] {
  const baselines = baselinesOf(historyOf(...gradings), gradings.at(-1)!)[id] ?? [];
  return baselines.map(({ files, passed }) =>
    passed === undefined ? 'start' : `${passed}@${gradings.findIndex((it) => it.files === files)}`,
  );
}

const letter = fc.constantFrom(...'twsrrr');
const runs = fc.constantFrom<Run>('quick', 'quick', 'quick', 'full', 'full', 'test', 'seed', 'broken', 'hangs');
const actions = fc.array(
  fc.record({
    edits: fc.array(fc.tuple(fc.nat(STEPS.length - 1), letter), { maxLength: 3 }),
    run: runs,
    event: fc.constantFrom('reset', 'new tests', ...Array<string>(18).fill('')),
  }),
  { maxLength: 30, size: 'max' },
);

test('whatever a student does, the baselines are true, and a step has the last version that passed it', () => {
  fc.assert(
    fc.property(actions, (all) => {
      let history = noHistory;
      let code = 'tttt';
      let suiteHash = 'tests';
      /** The whole gradings that no reset has undone. */
      let past: { code: Code; run: Run; suiteHash: string; files: Grading['files'] }[] = [];
      /** By step: its last version, while no todo has come back and the tests are the same. */
      const last = new Map<string, Grading['files']>();
      for (const [n, { edits, run, event }] of all.entries()) {
        const before = code;
        if (event === 'reset') code = 'tttt';
        if (event === 'new tests') suiteHash = `tests ${n}`;
        for (const [place, to] of edits) code = code.slice(0, place) + to + code.slice(place + 1);
        const hasUndone = (old: Code) => [...code].some((it, place) => it === 't' && old[place] !== 't');
        past = past.filter((it) => !hasUndone(it.code));
        if (hasUndone(before) || event === 'new tests') last.clear();

        const grading = gradingOf(code, run, `// ${n}`, suiteHash);
        const baselines = baselinesOf(history, grading);
        expect(Object.keys(baselines).sort()).toEqual([...STEPS, ...PARTS].sort());
        expect(unpoolBaselines(JSON.parse(JSON.stringify(poolBaselines(baselines))))).toEqual(baselines);
        for (const [id, list] of Object.entries(baselines)) {
          expect(list.at(-1)).toEqual({ files: skeleton });
          if (last.has(id)) expect(list[0]).toEqual({ files: last.get(id), passed: id });
          for (const { files, passed = '' } of list.slice(0, -1)) {
            const source = past.find((it) => it.files['a.ts'] === files['a.ts']) ?? expect.unreachable();
            expect([files, passes(source.code, passed, source.run)]).toEqual([source.files, true]);
            if (passed === id) {
              expect(source.suiteHash).toBe(suiteHash);
              if (PARTS.includes(id) && (run === 'full' || run === 'test')) expect(source.run).toBe('full');
            } else {
              expect(passed < id).toBe(true);
              expect(source.code[STEPS.findIndex((step) => step.startsWith(id))]).toBe('t');
            }
          }
        }

        history = historyIn(JSON.parse(JSON.stringify(storedHistory(historyAfter(history, grading)))));
        expect(history.passes.length).toBeLessThanOrEqual(2 * (STEPS.length + PARTS.length));
        if (run !== 'quick' && run !== 'full') continue;
        past.push({ code, run, suiteHash, files: grading.files });
        for (const step of STEPS) if (passes(code, step, run)) last.set(step, grading.files);
      }
    }),
    { numRuns: 300 },
  );
});

test('failed attempts at a step do not replace the version from before it', () => {
  const attempts = ['rttt', 'rrtt', 'rrwt', 'rrwt'].map((code, n) => gradingOf(code, 'quick', `// ${n}`));
  const tidied = gradingOf('rrtt', 'quick', '// tidied');
  expect(baselinesAfter('B1', ...attempts.toSpliced(2, 0, tidied))).toEqual(['A2@1', 'A1@0', 'start']);
  expect(baselinesAfter('B', ...attempts)).toEqual(['A2@1', 'A1@0', 'start']);
  expect(baselinesAfter('A2', ...attempts, gradingOf('rwwt'))).toEqual(['A2@3', 'A1@0', 'start']);
});

test('nor does the first attempt, if it was written together with the previous step', () => {
  const gradings = [gradingOf('rttt'), gradingOf('rrwt'), gradingOf('rrwt', 'quick', '// again')];
  expect(baselinesAfter('B1', ...gradings)).toEqual(['A1@0', 'start']);
});

test('a part that only a quick run has passed is not blamed on an edit once a full run fails it', () => {
  const gradings = [gradingOf('rrtt', 'full'), gradingOf('rstt'), gradingOf('rstt', 'full', '// harmless')];
  expect(baselinesAfter('A', ...gradings.slice(0, 2), gradingOf('rwtt'))).toEqual(['A@1', 'start']);
  expect(baselinesAfter('A', ...gradings)).toEqual(['A@0', 'start']);
  expect(baselinesAfter('A', ...gradings, gradingOf('rwtt'))).toEqual(['A@0', 'start']);
  expect(baselinesAfter('A', gradings[0]!, gradingOf('rwtt', 'seed'))).toEqual(['start']);
});

test('a version no longer counts once it fails too, as it does after more seeds', () => {
  const passed = gradingOf('rrtt', 'full');
  const refuted = { ...gradingOf('rwtt'), files: passed.files };
  expect(baselinesAfter('A', passed, refuted, gradingOf('rwtt'))).toEqual(['start']);
});

test('after a reset, the old solution is no baseline, even if the skeleton was never graded', () => {
  expect(baselinesAfter('A1', gradingOf('rrrt'), gradingOf('wttt'))).toEqual(['start']);
  expect(baselinesAfter('B1', gradingOf('rrtt'), gradingOf('rrrt'), gradingOf('rrtt'))).toEqual([
    'A2@0',
    'A1@0',
    'start',
  ]);
});

test('in a lab without steps, parts take their place, and the skeleton itself marks a reset', () => {
  const withoutSteps = (code: Code, text: string): Grading => {
    const { lesson, nextSteps, ...report } = gradingOf(code).report;
    return { report, files: { 'a.ts': text }, skeleton: { 'a.ts': '' } };
  };
  const gradings = [withoutSteps('rrww', 'A'), withoutSteps('rrww', 'A, half of B')];
  expect(baselinesAfter('B', ...gradings)).toEqual(['A@0', 'start']);
  expect(baselinesAfter('A', ...gradings, withoutSteps('wwww', ''), withoutSteps('wwww', 'anew'))).toEqual(['start']);
});

test("a new skeleton is merged into the baselines, so the teacher's changes do not look like edits", () => {
  const updated = (files: Grading['files']) => ({ ...files, 'a.ts': files['a.ts']?.replace('// a', 'fixed();') ?? '' });
  const carried = filesOf('tttt', 'carried();');
  const history = historyAfter(withStart(noHistory, carried, skeleton), gradingOf('rttt'));
  const { report, files } = gradingOf('wwtt');
  const baselines = baselinesOf(history, { report, files: updated(files), skeleton: updated(skeleton) });
  expect(baselines.A1).toEqual([{ files: updated(carried) }]);
  expect(baselines.A2).toEqual([{ files: updated(filesOf('rttt')), passed: 'A1' }, { files: updated(carried) }]);
});

test('each text is stored once, and the oldest versions make room', () => {
  const large = (code: Code) => gradingOf(code, 'quick', `// ${code.repeat(HISTORY_MAX / 10)}`);
  const gradings = ['rttt', 'rrtt', 'rrrt', 'rrrw'].map(large);
  const { texts } = storedHistory(historyOf(...gradings));
  expect(new Set(texts).size).toBe(texts.length);
  expect(texts.join('').length).toBeLessThan(HISTORY_MAX);
  expect(baselinesAfter('B2', ...gradings)).toEqual(['B1@2', 'start']);
});

test('damaged data is no reason to crash', () => {
  const grading = gradingOf('rwtt');
  const stored = storedHistory(historyOf(gradingOf('rrtt')));
  fc.assert(
    fc.property(fc.constantFrom('start', ...Object.keys(stored)), fc.jsonValue(), (key, value) => {
      const history = historyAfter(historyIn({ ...stored, [key]: value }), grading);
      expect(baselinesOf(history, grading).A1?.[0]).toEqual({ files: grading.files, passed: 'A1' });
    }),
  );
  expect(historyIn(undefined)).toEqual(noHistory);
});

test('a part that cannot run does not keep the others from being recorded', () => {
  const broken = gradingOf('rrtt', 'broken');
  const report = { ...broken.report, tests: broken.report.tests.filter(({ part }) => part === 'B') };
  expect(baselinesAfter('A2', { ...broken, report }, gradingOf('rwtt'))[0]).toBe('A2@0');
});
