import { expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { hashesOf } from '../../../engine/trace/same-run.ts';
import { testsAndChecks } from '../../course/suite.ts';
import { savedRunOf } from '../../judge/runs/counterexample.ts';
import { criterionOf } from '../../judge/runs/criterion.ts';
import { prepareLocally } from '../../judge/workers/grade-locally.ts';

const lab = '02-two-phase-commit';
const { programOf, reportOf } = gradingOf(lab);
const asked = { quick: true, onlySteps: true, tests: [], part: 'B' };
const afterStep = (...edits: [string, string][]) =>
  programOf({ kind: 'after-step', id: 'C1' }, { 'participant.ts': edits });
const alias: [string, string] = ['{ ...this.balances };', 'this.balances;'];

/** Grades the program with the alias, and traces its counterexample with these further edits. */
async function traceWith(...edits: [string, string][]) {
  const { failure } = (await reportOf({ program: afterStep(alias), ...asked })).nextSteps![0]!;
  const found = failure.counterexample!;
  const { suite, session } = await prepareLocally({ lab, program: afterStep(alias, ...edits) });
  const check = testsAndChecks(suite).find(({ id }) => id === failure.test)!;
  if (check.kind === 'property-test') return expect.unreachable();
  const last = found.events.at(-1)!.n;
  const request = { run: savedRunOf(found)!, first: 0, last, size: 200_000, graded: hashesOf(found.events) };
  return { last, details: session.runner().trace(check, { ...request, criterion: criterionOf(found) }) };
}

test('a traced run that departs from the graded one has no slice, and no details from there on', async () => {
  const same = await traceWith();
  expect(same.details.find(({ n }) => n === same.last)?.slice).toBeDefined();
  const { details, last } = await traceWith(["{ type: 'vote', tx: message.tx,", "{ type: 'vote', tx: 'other',"]);
  expect(details.filter(({ ran }) => ran !== undefined)).not.toEqual([]);
  expect(details.filter(({ n, slice, unreached }) => n === last || slice || unreached)).toEqual([]);
});

test('a handler that exceeds the budget still has the lines that ran, and the same verdict', async () => {
  const busy: [string, string] = [
    'let isCovered = true;',
    '$&\nfor (let i = 0; i < 30_000; i++) isCovered &&= i >= 0;',
  ];
  const [plain, slow] = await Promise.all(
    [afterStep(alias), afterStep(alias, busy)].map((program) => reportOf({ program, ...asked })),
  );
  const { because, counterexample } = slow!.nextSteps![0]!.failure;
  expect(because).toBe(plain!.nextSteps![0]!.failure.because);
  const last = counterexample!.events.findLast((it) => it.kind === 'handler');
  expect(last?.ran?.length).toBeGreaterThan(1);
  // These come after the loop. An earlier line must not be given for them.
  expect(last?.places).toBeUndefined();
  expect(last?.changes?.filter(({ at }) => at !== undefined)).toEqual([]);
});

test('an exception has its slice, even if the handlers before it use up the budget', async () => {
  const { programOf, reportOf } = gradingOf('00-warm-up');
  const slip = `if (this.work >= 12 * 5000) throw new Error('a slip');
    for (let i = 0; i < 5000; i++) this.work++;
    return this.ask(id);`;
  const edits: [string, string][] = [
    ['ClientOptions> {', '$&\nwork = 0;'],
    ['if (!this.waiting.delete(id)) return;', slip],
  ];
  const program = programOf({ kind: 'solution' }, { 'client.ts': edits });
  const { failures } = await reportOf({ program, test: 'lost-answer' });
  const last = failures[0]?.counterexample?.events.findLast((it) => it.kind === 'handler');
  expect(last?.nodeError?.text).toContain('a slip');
  expect(last?.slice?.map(({ role }) => role)).toContain('failure');
});
