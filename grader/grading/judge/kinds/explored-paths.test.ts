/**
 * Every counterexample in a small world also runs in an ordinary one, violates the same rule at its last step, and
 * replays from its answers.
 */
import { describe, expect, test } from 'vitest';
import { exploreModel } from '#dev/model-checking/explored';
import { ending, modelCheckOf } from '#dev/model-checking/explored-run';
import { smallWorlds } from '#dev/model-checking/small-worlds';
import type { PathStep } from '../../../engine/model-checker/paths/path.ts';

const networks = ['set', 'multiset', 'fifo'] as const;
interface Way {
  readonly kind: string;
  readonly what: string;
  readonly because: string | undefined;
  readonly steps: readonly PathStep[];
  readonly isAtRest: boolean;
}

const wrong = smallWorlds.filter((it) => it.violated !== undefined || it.threw !== undefined);

describe.each(wrong)('$name', ({ program, model, violated = [], threw = [] }) => {
  test.each(networks)('%s', (network) => {
    const it = modelCheckOf(program, { ...model, network });
    const found = exploreModel(it, program);
    const ways: Way[] = found.violated.map(({ property, because, steps, idle }) => ({
      kind: 'violated',
      what: property.id,
      because,
      steps: [...steps, ...idle],
      isAtRest: property.kind === 'eventually',
    }));
    const { end } = found;
    if (end.kind === 'threw')
      ways.push({
        kind: 'node-error',
        what: end.nodeError.text,
        because: undefined,
        steps: end.steps,
        isAtRest: false,
      });
    for (const { kind, what, because, steps, isAtRest } of ways) {
      expect(ending(it, program, steps)).toMatchObject({ kind, what, because });
      expect(isAtRest || ending(it, program, steps.slice(0, -1)).what !== what).toBe(true);
    }
    const place = networks.indexOf(network);
    expect(ways.length).toBe(Object.keys(violated[place] ?? {}).length + (threw.length > 0 ? 1 : 0));
  });
});
