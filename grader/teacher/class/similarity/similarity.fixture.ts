/** Known programs, disguises for them, and a class that hands them in. */
import { buildSync, transformSync } from 'esbuild';
import { type Manifest, solutionPath } from '../../../grading/course/manifest.ts';
import { courseRoot } from '../../../grading/loader/root.ts';
import { type Background, similarityOf } from './compare.ts';
import { handedOut, handInFilesOf } from './course-code.ts';

export type Files = readonly (readonly [string, string])[];

export const design = (lab: Manifest, id: string) => handInFilesOf(lab, { kind: 'alternative', id });
export const solutionOf = (lab: Manifest) => handInFilesOf(lab, { kind: 'solution' });

/** Other names for everything, other syntax, no types, no comments, no layout, and the files in another order. */
export const minified = (files: Files): Files =>
  files
    .map(([name, text]) => {
      const options = { loader: 'ts', format: 'esm', minify: true, mangleProps: /./ } as const;
      return [name, transformSync(text, options).code] as const;
    })
    .reverse();

export function bundled(lab: Manifest): Files {
  const contents = lab.handIn.map((name) => `export * from './${solutionPath(lab, name)}';`).join('');
  const stdin = { contents, resolveDir: courseRoot };
  const external = ['#contract', './messages.ts'];
  const { outputFiles } = buildSync({ stdin, external, bundle: true, minify: true, format: 'esm', write: false });
  return [['server.ts', outputFiles[0]?.text ?? '']];
}

export const compare = (lab: Manifest, all: Record<string, Files>, background: Partial<Background> = {}) =>
  similarityOf(
    Object.entries(all).map(([name, files]) => ({ name, id: name, team: name.replace(/\d$/, ''), files })),
    { handedOut: handedOut(lab, []), published: [], earlier: [], ...background },
  );
