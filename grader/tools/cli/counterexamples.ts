/** Saves a report's counterexamples for `replay`, in .lockstep/ under the working directory. */
import { resolve } from 'node:path';
import type { GradeReport } from '#grading';
import { save } from '#grading';
import { transcriptPath } from '#views';

export type Saved =
  | { readonly kind: 'saved'; readonly files: readonly string[] }
  | { readonly kind: 'refused'; readonly text: string };

export function saveCounterexamples(report: GradeReport, folder: string): Saved {
  const files: string[] = [];
  for (const transcript of report.failures.flatMap(({ counterexample }) => counterexample?.transcript ?? [])) {
    const file = transcriptPath(transcript.name);
    const saved = save(resolve(folder, file), Buffer.from(transcript.base64, 'base64'), { makeFolder: true });
    if (saved.kind === 'refused') return { kind: 'refused', text: refusedText(file, saved.why) };
    files.push(file);
  }
  return { kind: 'saved', files };
}

const refusedText = (
  file: string,
  why: string,
): string => `The counterexamples could not be saved for \`replay\` (${file}: ${why}). The result above is still valid.
Run Lockstep in a writable folder, or save everything in one file: --format json --out /elsewhere/report.json
`;
