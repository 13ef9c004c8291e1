/** The top-level files of the student copy. They are derived from the kit's own, to avoid duplication. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Manifest } from '../../grading/course/manifest.ts';
import { dotFiles } from '../../grading/loader/kit.ts';
import { kitOf, rootFor } from '../../grading/loader/root.ts';
import { builtTests } from '../../grading/loader/student-copy.ts';
import type { Files } from '../../student/hand-in/files.ts';
import { guideFiles, releasedGuide } from '../course/guides.ts';
import { asMarkdown } from '../course/markdown-text.ts';
import { POLYFILLS } from './bundled-libraries.ts';

export function topFiles(labs: readonly Manifest[], root: string, title = 'Lockstep'): Files {
  const read = (name: string, folder = kitOf(root)) => readFileSync(join(folder, name), 'utf8').replace(/\r\n/g, '\n');
  const readGuide = (name: string) => read(name, rootFor(name, root));
  const changed = (name: string, change: (json: Record<string, object>) => object) =>
    [name, `${JSON.stringify(change(JSON.parse(read(name))), null, 2)}\n`] as const;
  return new Map([
    ...Object.entries(dotFiles),
    ...['LICENSE', '.vscode/launch.json', '.vscode/tasks.json'].map((name) => [name, read(name)] as const),
    ...guideFiles.map((name) => [name, releasedGuide(name, readGuide(name), labs)] as const),
    changed('tsconfig.json', (it) => ({
      compilerOptions: { ...it.compilerOptions, rootDirs: ['labs', 'solutions'] },
      include: ['labs', 'solutions'],
      exclude: [builtTests('*')],
    })),
    ['vitest.config.ts', vitestConfig],
    ['README.md', readme(title)],
  ]);
}

const vitestConfig = `export default {
  test: {
    include: ['labs/**/*.test.ts'],
    testTimeout: 120_000,
    hookTimeout: 120_000,
    // A test may call a program's functions directly, and they may use built-ins that this version of Node lacks.
    setupFiles: ['${POLYFILLS}'],
    // A failure shows your line, not the grader's.
    onStackTrace: (_error: unknown, { file }: { file: string }) => file.includes('/labs/'),
  },
};
`;

const readme = (title: string) => `# ${asMarkdown(title)}

You implement distributed protocols as small TypeScript programs. Lockstep simulates their network, disks and clocks,
finds a schedule that violates a rule, and shows it to you step by step. All you need is Node.js 20.19 or newer. We
recommend 24.

\`\`\`sh
npm ci && npm start
\`\`\`

In Windows PowerShell, write \`npm.cmd ci; npm.cmd start\`.

**Read the [students' guide](labs/README.md) next.** It lists the labs and the commands, and says which files to hand
in. The lecture notes start at \`lectures/index.html\`.

## When your teacher releases a new version

Run \`npx lockstep update PATH\` with the zip archive or folder. It adds new labs and fixed tests, and keeps every line
that you have written. \`npx lockstep update --undo\` reverts it. If you cloned this copy with Git, use \`git pull\`.
`;
