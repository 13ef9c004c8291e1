import { expect, test } from 'vitest';
import { labFolders } from '../loader/labs.ts';
import { knownPrograms, readProgram } from '../loader/read-program.ts';
import { courseRoot } from '../loader/root.ts';
import { diagnoseAll } from './type-checker.ts';

test.each(labFolders())('no skeleton, solution or alternative of %s has a warning or a type error', async (lab) => {
  const sources = [{ kind: 'skeleton' } as const, ...knownPrograms(lab).filter(({ kind }) => kind !== 'variant')];
  const programs = new Map(sources.map((it) => ['id' in it ? it.id : it.kind, readProgram(lab, it)]));
  const options = { signal: new AbortController().signal, secondsMax: 600 };
  expect(await diagnoseAll(lab, programs, courseRoot, options)).toEqual({ typeErrors: [], warnings: [] });
});
