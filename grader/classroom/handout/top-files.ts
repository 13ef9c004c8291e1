/** The files at the top of the students' copy. Each is made from the course's own, so that it says nothing twice. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Manifest } from '../../course/manifest.ts';
import { shortLab } from '../../reports/index.ts';
import type { Files } from '../files.ts';

export function topFiles(labs: readonly Manifest[], root: string): Files {
  const read = (name: string) => readFileSync(join(root, name), 'utf8').replace(/\r\n/g, '\n');
  const changed = (name: string, change: (json: Record<string, object>) => object) =>
    [name, `${JSON.stringify(change(JSON.parse(read(name))), null, 2)}\n`] as const;
  return new Map([
    ...['package-lock.json', '.npmrc', '.gitignore', 'LICENSE'].map((name) => [name, read(name)] as const),
    changed('package.json', (it) => ({ ...it, scripts: { test: 'vitest run' } })),
    changed('tsconfig.json', (it) => ({
      compilerOptions: { ...it.compilerOptions, rootDirs: ['labs', 'solutions'] },
      include: ['labs', 'solutions'],
    })),
    [
      'vitest.config.ts',
      "export default { test: { include: ['labs/**/*.test.ts'], testTimeout: 120_000, hookTimeout: 120_000 } };\n",
    ],
    ['README.md', readme(read('README.md'), labs)],
  ]);
}

function readme(whole: string, labs: readonly Manifest[]): string {
  const [, section = ''] = /^## If you are a student\n([\s\S]*?)^## /m.exec(whole) ?? [];
  const rowOf = ({ id, title }: Manifest) =>
    section.split('\n').find((line) => line.startsWith('|') && line.includes(`(labs/${id}/README.md)`)) ??
    `| [${shortLab(id)} ${title}](labs/${id}/README.md) | | 100 |`;
  const has = (number: string) => labs.some(({ id }) => id.startsWith(number));
  // Its examples must work with the labs that are there.
  const withLabs = section
    .replace(/(^\| \[\d\d .*\n)+/m, () => `${labs.map(rowOf).join('\n')}\n`)
    .replace(/(?<=lockstep \w+ |labs\/)01\b/g, has('01') ? '01' : shortLab(labs[0]?.id ?? ''))
    .replace(/^\| `npx lockstep (start 06|etcd)`.*\n/gm, (row) => (has('06') ? row : ''))
    .replace(' (`npx lockstep check` proves it)', '');
  return `# Lockstep

You implement the protocols of distributed systems as small TypeScript programs. Lockstep plays the world around them, finds a
schedule that breaks their promises, and shows it step by step. It needs Node.js 20.19 or newer, and nothing else.

\`\`\`console
$ npm ci && npx lockstep grade ${shortLab(labs[0]?.id ?? '')}
\`\`\`

Hand in the files that a lab's README names. The lecture notes begin at \`lectures/index.html\`.

## When your teacher hands out a new version

\`npx lockstep update PATH\` takes it from a zip archive or a folder. It brings new labs and corrected tests, and keeps every line
that you have written. \`npx lockstep update --undo\` takes it back. If you got this copy with Git, \`git pull\` does the same.

## The labs
${withLabs.trimEnd()}
`;
}
