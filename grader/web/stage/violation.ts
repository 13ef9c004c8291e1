/** What the banner says about a run of a student's program that has failed. */
import type { Counterexample } from '../../grading/judge/report.ts';

export const bannerOf = ({ property, because }: Pick<Counterexample, 'property' | 'because'>) =>
  ({
    outcome: 'violated',
    title: property === null ? 'The program failed' : `This run violates ${property}`,
    text: because.replaceAll('`', ''),
  }) as const;
