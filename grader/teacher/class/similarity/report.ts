/** What the teacher reads about similar programs. None of it may reach a student. */

import { addTo } from '../../../engine/base/groups.ts';
import { harmless } from '../../../engine/trace/text.ts';
import { shortLab } from '../../../views/reports/commands.ts';
import { hang } from '../../../views/reports/layout.ts';
import { plural } from '../../../views/reports/style.ts';
import type { Match, Similarity } from './compare.ts';
import type { Program } from './fingerprints.ts';

const PAIRS_MAX = 50;
const SENTENCES_MAX = 3;

const percent = (share: number): string => `${Math.round(100 * share)} %`;
const describeSource = ({ source, file }: Match): string =>
  file === undefined ? source.name : `${source.name} (${file})`;

/** A sentence for the match's author, and one for its source, who needs it only if they are a classmate. */
export const sentencesOn = (it: Match, isInClass: boolean): [ofAuthor: string, ofSource: string] => [
  `Contains ${percent(it.share)} of ${isInClass ? 'the program by ' : ''}${describeSource(it)}.`,
  `${percent(it.share)} of ${it.file ?? 'it'} is in the program by ${it.author.name}.`,
];

/** Sentences for review.txt, for each author with a near-copy. */
export function nearCopies({ pairs, published, earlier }: Similarity): Map<Program, string[]> {
  const all = new Map<Program, string[]>();
  const add = (author: Program, sentence: string) => addTo(all, author, sentence);
  for (const it of [...published, ...earlier].filter(({ isNearCopy }) => isNearCopy))
    add(it.author, sentencesOn(it, false)[0]);
  for (const it of pairs.filter(({ isNearCopy }) => isNearCopy)) {
    const [ofAuthor, ofSource] = sentencesOn(it, true);
    add(it.author, ofAuthor);
    add(it.source, ofSource);
  }
  for (const sentences of all.values()) {
    const more = sentences.splice(SENTENCES_MAX).length;
    if (more > 0) sentences.push(`And ${more} more.`);
  }
  return all;
}

/** What went into the comparison. */
export interface Scope {
  /** The ids of the labs whose solutions were ignored. */
  readonly released: readonly string[];
  /** How many programs from earlier terms were compared, and a sentence for each file that could not be read. */
  readonly earlier: number;
  readonly unread: readonly string[];
}

export function similarityText({ pairs, published, earlier, median }: Similarity, scope: Scope): string {
  const paragraph = (text: string) => hang('', harmless(text), 80);
  const entry = (it: Match) => [
    ...hang(
      `${percent(it.share).padStart(7)}  `,
      harmless(`${it.author.name} and ${describeSource(it)}${it.isNearCopy ? ': near-copy' : ''}`),
      80,
    ),
    ...it.places.map((both) => `           ${both.join(' and ')}`),
  ];
  const section = (title: string, all: readonly Match[]) => [
    '',
    ...paragraph(title),
    ...(all.length === 0 ? ['  None.'] : all.flatMap(entry)),
  ];
  const released =
    scope.released.length === 0
      ? 'No solution counts as handed out. If students had the solution to an earlier lab, name it with --released.'
      : `That includes the solutions to these labs: ${scope.released.map(shortLab).join(', ')}.`;
  const lines = [
    ...paragraph(
      'These are leads to review, not verdicts. Correct programs for a short protocol are naturally similar, and ' +
        'this comparison does not detect rewritten code. Each figure says how much of the second program, or of the ' +
        'file in parentheses, is in the first. Names, types, comments and layout are ignored, and so is the code ' +
        `that you handed out. ${released}`,
    ),
    ...section(
      `Similar programs in this class. The median of all pairs is ${percent(median)}.`,
      pairs.slice(0, PAIRS_MAX),
    ),
    ...(pairs.length > PAIRS_MAX ? [`  … and ${pairs.length - PAIRS_MAX} more.`] : []),
    ...section('Programs that are similar to one in solutions/, which is public.', published),
    ...(scope.earlier === 0
      ? ['', 'Earlier terms were not compared. To do so, add --earlier FOLDER.']
      : section(
          `Programs that are similar to work from earlier terms (${plural(scope.earlier, 'program')}).`,
          earlier,
        )),
    ...scope.unread.flatMap((it) => hang('  Not compared: ', harmless(it), 80)),
  ];
  return `${lines.join('\n')}\n`;
}
