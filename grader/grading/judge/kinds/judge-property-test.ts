/**
 * Judges a property test by calling one pure function of the program with each case of a table, or with generated ones.
 */
import fc from 'fast-check';
import type { Json } from '#contract';
import { finish, mix, mixText } from '../../../engine/base/draw.ts';
import { wrongResult } from '../../../engine/base/results.ts';
import {
  type AnyViolationKind,
  isDescription,
  kindAndDetailsOf,
  sentenceOf,
} from '../../../engine/trace/violation-data.ts';
import type { PropertyTest } from '../../course/suite.ts';
import type { Call } from '../report-schemas.ts';
import { passed, type RuleVerdict, violated, withError } from '../verdict.ts';
import type { Runner } from '../workers/guest-runner.ts';
import { type FailureKind, nodeErrorFailure, ruleFailure } from './test-failure.ts';

export interface PropertyTestResult {
  readonly ruleVerdict: RuleVerdict;
  readonly tried: number;
  readonly failure: FailureKind | undefined;
  /** The kind of its violation. */
  readonly kind: AnyViolationKind | undefined;
  /** The call that failed. */
  readonly call: Call | undefined;
}

interface Wrong {
  readonly ruleVerdict: RuleVerdict;
  readonly failure: FailureKind;
  readonly kind?: AnyViolationKind | undefined;
  readonly args: readonly Json[];
}

/** Finds the smallest failing case: the first in the table, or the one fast-check shrinks to. */
export function judgePropertyTest(propertyTest: PropertyTest, seed: number, runner: Runner): PropertyTestResult {
  let tried = 0;
  let last: Wrong | undefined;
  const ask = (args: readonly Json[]): Wrong | undefined => {
    tried++;
    const answer = runner.call(propertyTest, args);
    if (answer.kind === 'node-error') {
      return { ruleVerdict: withError(answer.nodeError), failure: nodeErrorFailure(answer.nodeError), args };
    }
    const description = propertyTest.check(args, answer.value);
    if (description === undefined) return undefined;
    if (!isDescription(description))
      throw wrongResult('`check`', description, 'what is wrong with the answer, or undefined if it is correct');
    const { kind } = kindAndDetailsOf(description);
    const returned = `${callText(propertyTest, args)} returned ${JSON.stringify(answer.value)}`;
    const sentence = `${returned}: ${sentenceOf(description)}`;
    return { ruleVerdict: violated(sentence), failure: ruleFailure(propertyTest.ownRule, sentence), kind, args };
  };

  if ('table' in propertyTest.cases) {
    for (const args of propertyTest.cases.table) {
      last = ask(args);
      if (last !== undefined) break;
    }
  } else {
    // fast-check would take an exception for a failing case, and keep it from our caller.
    const thrown: unknown[] = [];
    const holds = (args: readonly Json[]): boolean => {
      if (thrown.length > 0) return true;
      try {
        const wrong = ask(args);
        last = wrong ?? last;
        return wrong === undefined;
      } catch (error) {
        thrown.push(error);
        return true;
      }
    };
    const details = fc.check(fc.property(propertyTest.cases.arbitrary, holds), {
      seed: finish(mixText(mix(0, seed), propertyTest.id)) | 0,
      numRuns: propertyTest.cases.runs,
    });
    if (thrown.length > 0) throw thrown[0];
    if (details.failed) {
      // The calls made while shrinking do not count. They have left the smallest failing case in `last`.
      tried = details.numRuns;
    }
  }
  const call = last && tracedCall(propertyTest, last.args, runner).call;
  return { ruleVerdict: last?.ruleVerdict ?? passed, tried, failure: last?.failure, kind: last?.kind, call };
}

/** Calls the function with one case: the one with this number in a table, or else one drawn from this seed. */
export function sampleCall(propertyTest: PropertyTest, seed: number, runner: Runner) {
  const { cases } = propertyTest;
  const args =
    'table' in cases
      ? cases.table.at((seed - 1) % cases.table.length)
      : fc.sample(cases.arbitrary, { seed, numRuns: 1 })[0];
  return tracedCall(propertyTest, args ?? [], runner);
}

function tracedCall(propertyTest: PropertyTest, args: readonly Json[], runner: Runner): { call: Call; ending: string } {
  const answer = runner.call(propertyTest, args, 'prints');
  const ending =
    answer.kind === 'answered'
      ? `${callText(propertyTest, args)} returned ${JSON.stringify(answer.value)}.`
      : answer.nodeError.text;
  return { call: { args: [...args], notes: [...(answer.notes ?? [])] }, ending };
}

const callText = (propertyTest: PropertyTest, args: readonly Json[]): string =>
  `${propertyTest.call.export}(${args.map((arg) => JSON.stringify(arg)).join(', ')})`;
