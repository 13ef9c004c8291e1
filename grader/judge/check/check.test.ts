/**
 * Does what `npx lockstep check` does. In the short form by quick gradings alone: the solution gets every point, and
 * every variant is caught. In the long form the alternatives get every point too, and the solution also gets every point with 50 seeds and complete explorations and measures; alternatives
 * break nothing in the same seeds and in the beginning of each exploration and measure; and each variant is caught by the test it
 * names: here those of laws and measures, in `shrink-failure.test.ts` the others. The exhaustive form leaves nothing out.
 */
import { afterAll, expect, test } from 'vitest';
import { labFolders } from '../../course/catalogue.ts';
import type { Test } from '../../course/suite.ts';
import { isExhaustive, isLong } from '../../tidy/form.ts';
import type { Judge } from '../api.ts';
import { gradeLocally } from '../workers/grade-locally.ts';
import { openJudge } from '../workers/open-judge.ts';
import { checkLab } from './check-lab.ts';

// Without a guest each world is played once instead of twice. `determinism.test.ts` shows that the reports are the same.
const cache = new Map();
const judge: Omit<Judge, 'tests'> = isLong
  ? openJudge({ warm: true })
  : { grade: (request) => gradeLocally(request, { cache }), close: async () => {} };
afterAll(() => judge.close());

test.each(labFolders())(
  '%s: the skeleton fails kindly, solution and alternatives pass, each variant is caught',
  { timeout: isExhaustive ? 0 : 900_000 },
  async (lab) => {
    const faults: string[] = [];
    let lines = 0;
    const onLine = ({ ok, text }: { ok: boolean; text: string }) => {
      lines++;
      if (!ok) faults.push(text);
    };
    const tries = ({ kind }: Test) => kind === 'law' || kind === 'measure';
    const long = isExhaustive ? { seeds: 100 } : { seeds: 50, limits: { states: 10_000, runs: 3 }, tries };
    expect(await checkLab(judge, lab, { onLine, ...(isLong ? long : { quickOnly: true }) }), faults.join('\n')).toBe(
      true,
    );
    expect(lines).toBeGreaterThan(isLong ? 20 : 3);
  },
);
