/** `lockstep new <name>`: begins a lab. */
import { shortLab } from '../../reports/index.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { listing } from '../say.ts';

export async function newLab(name: string, { terminal, course, classroom }: Context): Promise<ExitCode> {
  const paths = (await classroom()).newLab(name, (await course()).root);
  const wordsOf = (path: string) => {
    if (path.startsWith('solutions/')) return 'solution, known-wrong variants';
    return path.endsWith('.md')
      ? 'handout, points, hints'
      : path.endsWith('.suite.ts')
        ? 'messages, rules, tests'
        : 'skeleton';
  };
  terminal.out(`Lab ${shortLab(name)} is an election on a ring, and works. Make it yours:
${listing(
  terminal,
  paths.map((path) => [path, wordsOf(path)]),
)}
${listing(terminal, [
  ['Read', 'labs/README.md'],
  ['Try', `npx lockstep grade ${shortLab(name)} --solution`],
  ['Check', `npx lockstep check ${shortLab(name)}`],
])}`);
  return exit.ok;
}
