/** Writes a run from the page as a figure for the notes. */
import type { PlayedRun } from './frame.ts';
import { importOf, literalOf } from './scenario-source.ts';

/** One line for each action, so that the run is easy to read and edit. */
function runLiteral({ actions, choices, ...rest }: PlayedRun, indent: string): string {
  const list = (name: string, items: readonly unknown[]) => [
    `${name}: [`,
    ...items.map((item) => `  ${JSON.stringify(item)},`),
    '],',
  ];
  const lines = [
    ...Object.entries(rest).map(([name, value]) => `${name}: ${JSON.stringify(value)},`),
    ...(choices?.length ? list('choices', choices) : []),
    ...list('actions', actions),
  ];
  return `{\n${lines.map((line) => `${indent}  ${line}\n`).join('')}${indent}}`;
}

/** A figure starts out with the last few events of the run. */
const EVENTS_SHOWN = 16;

export interface FigureParts {
  readonly lab: string;
  readonly run: PlayedRun;
  readonly variant: string | undefined;
  /** The rule that the run violates. */
  readonly breaks: string | null;
  /** The number of its last event. */
  readonly last: number;
}

export function figureSource({ lab, run, variant, breaks, last }: FigureParts): string {
  const fields = Object.entries({ lab: lab.slice(0, 2), variant, breaks }).filter(([, value]) => value);
  return `// Saved from the playground. A figure runs the solution, or the variant that it names.
${importOf('figure', '#figure')}

export const played = figure({
${fields.map(([name, value]) => `  ${name}: ${literalOf(value)},\n`).join('')}  played: ${runLiteral(run, '  ')},
  from: '#${Math.max(0, last - EVENTS_SHOWN + 1)}',
  marks: ['#${last}'],
});
`;
}
