/** Explains why a part's points are not what its rules add up to (`grading/judge/lab/score.ts`). */

import { listOf } from '../../engine/trace/text.ts';
import type { GradeReport, PartResult, PropertyResult } from '../../grading/judge/report.ts';
import { unshownHarmWords } from './harm.ts';
import { plural } from './style.ts';

type Cap = NonNullable<PartResult['cap']>;

/** A rule without points is worth a line only if there is something to remark on. */
export const isListed = ({ of, verdict }: PropertyResult): boolean =>
  of > 0 || verdict === 'remark' || verdict === 'violated';

/** The part's points before its cap. */
function uncappedPoints({ properties, charges, refund = 0 }: PartResult): number {
  const earned = properties.reduce((sum, it) => sum + it.points, 0);
  return Math.max(0, earned - charges.reduce((sum, it) => sum + it.of, 0) + refund);
}

/** The points that the cap takes from the part. */
export const cappedPoints = (part: PartResult): number => uncappedPoints(part) - part.points;

/** "part A", "parts A, B and C" */
const partWords = (ids: readonly string[]): string => `${ids.length === 1 ? 'part' : 'parts'} ${listOf(ids)}`;

const shareWords = ({ percent }: Cap): string => (percent === 50 ? 'half' : `${percent} %`);

/** The rule, and what is known about its harm. A report of version 1.0 says nothing about that. */
function violationWords({ rule, harm }: Pick<Cap, 'rule' | 'harm'>): string {
  if (harm === undefined) return `${rule}`;
  if (harm === null) return `${rule}, with no harm shown`;
  if (harm === rule) return `${rule}: your own nodes violate a guarantee`;
  return `${rule}, after which your own nodes violate the guarantee ${harm}`;
}

const causeWords = (cap: Cap): string =>
  ({
    safety: `The safety violation in part ${cap.part} (${violationWords(cap)})`,
    'gives-up': `In part ${cap.part}, your program never ${cap.duty}. That`,
    exception: 'An exception',
    endless: 'A run that does not end',
  })[cap.cause];

/** For the line in a part's list of rules. */
export function capWords(cap: Cap, part: string): string {
  const share = `at most ${shareWords(cap)}`;
  if (cap.cause === 'gives-up' && cap.part === part)
    return `${share}, minus ${cap.rule}, because your program never ${cap.duty}`;
  return {
    safety: `${share}, after a safety violation in part ${cap.part}${cap.harm === null ? ', with no harm shown' : ''}`,
    'gives-up': `${share}, because part ${cap.part} never ${cap.duty}`,
    exception: `${share}, after an exception`,
    endless: `${share}, after an endless run`,
  }[cap.cause];
}

/** One sentence for each cause, naming all the parts that it caps. */
export function capSentences(parts: readonly PartResult[]): string[] {
  const byCause = new Map<string, { readonly cap: Cap; readonly ids: readonly string[] }>();
  for (const { id, cap } of parts) {
    if (cap === null) continue;
    const cause = causeWords(cap);
    const earlierIds = byCause.get(cause)?.ids ?? [];
    byCause.set(cause, { cap, ids: [...earlierIds, id] });
  }
  return [...byCause].map(([cause, { cap, ids }]) => {
    const whose = ids.length === 1 ? 'its' : 'their';
    const capped = `${cause} caps ${partWords(ids)} at ${shareWords(cap)} of ${whose} points`;
    return cap.cause === 'gives-up' && ids.includes(cap.part)
      ? `${capped}, and the points for ${cap.rule} come off part ${cap.part}'s cap.`
      : `${capped}.`;
  });
}

/** A sentence names at most this many rules. */
const LOSSES_MAX = 3;

/** A part that is below its cap owes its score to its rules, which a sentence on the cap alone would hide. */
function belowCapSentence({ id, properties, charges }: PartResult): string {
  const losses = [
    ...properties.map((it) => ({ rule: it.id, lost: it.of - it.points })),
    ...charges.map((it) => ({ rule: it.id, lost: it.of })),
  ]
    .filter(({ lost }) => lost > 0)
    .sort((a, b) => b.lost - a.lost);
  const others = losses.slice(LOSSES_MAX);
  const words = losses.slice(0, LOSSES_MAX).map(({ rule, lost }) => `${plural(lost, 'point')} for ${rule}`);
  const rest = others.reduce((sum, { lost }) => sum + lost, 0);
  if (rest > 0) words.push(`${plural(rest, 'point')} for ${plural(others.length, 'other rule')}`);
  return `The cap takes nothing from part ${id}${words.length === 0 ? '' : `, which already lacks ${listOf(words)}`}.`;
}

export const chargeSentence = ({ id, of }: PropertyResult, part: PartResult): string =>
  `${id} is a rule of an earlier part, but the tests of part ${part.id} found the violation, so part ${part.id} ` +
  `loses up to ${plural(of, 'point')} for it.`;

/** For the line in a part's list of rules. */
export const refundWords = 'costs, conventions and getting stuck only with our peers have reached their limit';

/** One sentence for each part that gets stuck only with our peers. */
export const ownNodesSentences = (parts: readonly PartResult[]): string[] =>
  parts.flatMap(({ id, properties, charges }) => {
    const rules = [...properties, ...charges].filter((it) => it.isOnlyWithOurPeers).map((it) => it.id);
    return rules.length === 0
      ? []
      : `In the tests of part ${id}, your program works among its own nodes. It violates ${listOf(rules)} only with ` +
          'the peers that we play.';
  });

/** They count only what the refund adds to the part's points, which a cap or its charges may make less. */
const refundSentences = (parts: readonly PartResult[]): string[] =>
  parts.flatMap((part) => {
    const gained = part.points - uncappedPoints({ ...part, refund: 0 });
    return gained > 0 ? `Part ${part.id} gets ${plural(gained, 'point')} back, because ${refundWords}.` : [];
  });

/** A safety violation in an earlier part caps this one, and a rule that is violated there loses its points there. */
const leftOutSentence = ({ id, buildsOn }: PartResult): string =>
  `This leaves out the tests of ${partWords(buildsOn)}. A failure there can change the points of part ${id}.`;

function skippedSentences(tests: GradeReport['tests']): string[] {
  const affected = tests.filter(({ runs }) => runs.skipped !== undefined);
  if (affected.length === 0) return [];
  const skipped = affected.reduce((sum, { runs }) => sum + (runs.skipped ?? 0), 0);
  return [
    `The history checker skipped ${plural(skipped, 'run')} of ${affected.map(({ id }) => id).join(', ')}, because too ` +
      'many operations overlapped. A skipped run counts neither for nor against the rule.',
  ];
}

function extraRunSentences(tests: GradeReport['tests']): string[] {
  const storms = tests.filter(({ runs }) => runs.extra !== undefined);
  if (storms.length === 0) return [];
  const extra = storms.reduce((sum, { runs }) => sum + (runs.extra ?? 0), 0);
  const parts = partWords([...new Set(storms.map(({ part }) => part))].sort());
  const outcome = storms.every(({ verdict }) => verdict === 'passed') ? ', and found no failure' : '';
  return [`To see how far the failures reach, the storms of ${parts} did ${plural(extra, 'extra run')}${outcome}.`];
}

/** The sentences that go with the score. A cap goes unmentioned if its part has no points, or waits. */
export function scoreSentences(report: GradeReport): string[] {
  const { parts, asked, tests, lesson } = report;
  if (asked.test !== null) return skippedSentences(tests);
  const [only] = asked.part === null ? [] : parts;
  const capped = parts.filter((it) => it.cap !== null && uncappedPoints(it) > 0 && !lesson?.waiting.includes(it.id));
  return [
    ...capSentences(capped),
    ...capped.filter((it) => cappedPoints(it) === 0).map(belowCapSentence),
    ...unshownHarmWords(report),
    ...ownNodesSentences(parts),
    ...refundSentences(parts),
    ...(only === undefined || only.buildsOn.length === 0 ? [] : [leftOutSentence(only)]),
    ...extraRunSentences(tests),
    ...skippedSentences(tests),
  ];
}
