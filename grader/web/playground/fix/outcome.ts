/** Puts the result of checking a fix into words. No sentence claims more than its verdict has established. */
import type { Held } from '../challenge/display.ts';
import type { Position } from '../challenge/position.ts';
import { countOfMoves } from '../challenge/progress.ts';
import { sentence } from '../challenge/sentence.ts';
import type { Replay, Verdict } from './verdict.ts';

export type Outcome =
  | Verdict
  /** The compiler's first problem. `line` counts from the first of the player's lines, and is absent elsewhere. */
  | { readonly kind: 'rejected'; readonly line: number | undefined; readonly text: string; readonly advice: string }
  | { readonly kind: 'hung' }
  /** The page's own fault, such as a download that failed. */
  | { readonly kind: 'unchecked'; readonly text: string };

export interface OutcomeWords {
  readonly title: string;
  readonly text: string;
}

const listOf = (items: readonly string[]): string => new Intl.ListFormat('en-GB').format(items);

/** `limits`: as in `ChallengeWorld`. `linesBefore`: how many lines the page shows above the player's. */
export function describeOutcome(outcome: Outcome, limits: string, linesBefore: number): OutcomeWords {
  const at = (line: number | undefined) => (line === undefined ? '' : `Line ${linesBefore + line}: `);
  switch (outcome.kind) {
    case 'rejected': {
      const advice = outcome.line === undefined ? 'Check that your brackets match.' : outcome.advice;
      return { title: 'That does not compile', text: `${at(outcome.line)}${sentence(outcome.text)} ${advice}` };
    }
    case 'same-attack':
      return {
        title: 'Your attack still works',
        text: `With your code, the rule is still violated after ${countOfMoves(outcome.moves)}.`,
      };
    case 'other-attack':
      return {
        title: 'There is another attack',
        text: `Yours fails now, but the model checker has found one that takes ${countOfMoves(outcome.moves)}.`,
      };
    case 'error': {
      const { moves, replay, line, text } = outcome;
      const run = replay === undefined ? 'your attack' : 'a run that the model checker has found';
      const when = moves.length === 0 ? 'before the first move' : `in move ${moves.length} of ${run}`;
      return { title: 'Your code fails', text: `${at(line)}${sentence(text)} That happens ${when}.` };
    }
    case 'no-opening':
      return {
        title: 'That changes too much',
        text: 'This challenge starts in the middle of an ordinary run, and your code can no longer get there.',
      };
    case 'stalls':
      return {
        title: 'Safe, but it does not work',
        text: `No attack wins, but a fix must also work. With your code, it is not true that ${outcome.missed[0]}.`,
      };
    case 'unfinished': {
      const start = outcome.replay === undefined ? 'The model checker' : 'Your attack fails, but the model checker';
      return {
        title: 'No verdict',
        text: `${start} could not finish its search, so this does not count as a fix. ${outcome.because}`,
      };
    }
    case 'fixed':
      return {
        title: 'Your fix holds',
        text:
          `The model checker tried every attack within this challenge’s limits (${limits}). None of the ` +
          `${outcome.states.toLocaleString('en-GB')} states violates the rule. Larger cases were not checked.`,
      };
    case 'hung':
      return {
        title: 'Your code stopped responding',
        text:
          'It was terminated. The usual cause is a built-in function with too much to do, such as a regular ' +
          'expression that backtracks.',
      };
    case 'unchecked':
      return { title: 'Your code could not be checked', text: outcome.text };
    default:
      return outcome satisfies never;
  }
}

export const describeMilestones = (reached: readonly string[]): string =>
  `The model checker has confirmed that ${listOf(reached)}.`;

/** The green banner. `last`: the position after the replay's moves. */
export function heldAfter({ moves, refusal, differsAt }: Replay, last: Pick<Position, 'history'>): Held {
  const impossible = refusal === undefined ? undefined : moves.length + 1;
  const failsAt = differsAt ?? impossible;
  const move = differsAt === undefined ? undefined : last.history[differsAt - 1];
  const sentences = [
    ...(move === undefined ? [] : [`${move.cause}. ${move.effects}`]),
    ...(impossible === undefined ? [] : [`Move ${impossible} can no longer be made.`]),
  ];
  return {
    title: failsAt === undefined ? 'Your attack fails' : `Your attack fails at move ${failsAt}`,
    text: sentences.join(' ') || 'The same moves no longer violate the rule.',
    nodes: move === undefined ? [] : [move.node],
    moves: differsAt === undefined ? [] : moves.map((_, nth) => nth + 1).slice(differsAt - 1),
  };
}

/** Where the lines last ran, up to this position: "Just ran on s2". `values`: see `FlawRun`. */
export function describeLastRun({ flawRuns, moves }: Pick<Position, 'flawRuns' | 'moves'>) {
  const run = flawRuns.at(-1);
  if (run === undefined) return { text: 'Has not run yet', values: '' };
  const { move, node, values } = run;
  if (move === 0) return { text: 'Has run only before move 1', values: '' };
  return { text: move === moves.length ? `Just ran on ${node}` : `Ran on ${node} in move ${move}`, values };
}
