/** Reads the commands that a lesson suggests, so that the page can offer to do the same. */
import type { Menu } from '../playground/lab.ts';
import type { Request } from './page-data.ts';

export type LessonCommand =
  | { readonly kind: 'grade'; readonly request: Request }
  | { readonly kind: 'play'; readonly part: string | undefined; readonly challenge: string | undefined };

/** `line`: "npx lockstep grade 00 --test lost-ask", perhaps with an explanation after two spaces. */
export function commandIn(line: string, lab: string): LessonCommand | undefined {
  const [, name, number = '', flags = ''] = /^npx lockstep (\w+) (\d\d)((?: \S+)*)/.exec(line) ?? [];
  if (!lab.startsWith(`${number}-`)) return undefined;
  const values = new Map(
    [...flags.matchAll(/--([\w-]+)(?: (?!-)(\S+))?/g)].map(([, flag = '', value]) => [flag, value]),
  );
  const hasOnly = (...known: string[]) => [...values.keys()].every((flag) => known.includes(flag));
  const part = values.get('part');
  const test = values.get('test');
  const seed = values.get('seed');
  const challenge = values.get('challenge');
  if (name === 'play' && hasOnly('part', 'challenge')) return { kind: 'play', part, challenge };
  if ((name !== 'grade' && name !== 'watch') || !hasOnly('part', 'test', 'seed', 'full', 'show')) return undefined;
  const request = { part, test, seed: seed ? Number(seed) : undefined, show: values.get('show') };
  return { kind: 'grade', request: { ...request, isFull: values.has('full') } };
}

/** What the command's button says to a reader who has no terminal. */
export function commandLabel(command: LessonCommand, { challenges }: Pick<Menu, 'challenges'>): string {
  if (command.kind === 'play') {
    const challenge = challenges.find(({ id }) => id === command.challenge);
    return challenge === undefined ? 'Open the playground' : `Play “${challenge.title}”`;
  }
  const { part, test, seed, isFull } = command.request;
  const withSeed = seed === undefined ? '' : ` with seed ${seed}`;
  if (test !== undefined) return `Run the test ${test}${withSeed}`;
  if (isFull) return `Do a full run${part === undefined ? '' : ` of part ${part}`}${withSeed}`;
  return `Grade ${part === undefined ? 'your program' : `part ${part}`}${withSeed}`;
}
