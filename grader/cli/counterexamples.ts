/** Saves a report's counterexamples for `replay`, in .lockstep/ under the working directory. */
import { resolve } from 'node:path';
import type { GradeReport } from '../grading/judge/report.ts';
import { save } from '../grading/loader/save.ts';
import { transcriptPath } from '../views/reports/commands.ts';
import { savedRunsOf } from '../views/reports/harm.ts';

export type SavedCounterexamples = { readonly kind: 'saved' } | { readonly kind: 'refused'; readonly text: string };

export function saveCounterexamples(report: GradeReport, folder: string): SavedCounterexamples {
  // A counterexample goes last, in case the opened run has the same name.
  const runs = [report.run, ...savedRunsOf(report)];
  for (const transcript of runs.flatMap((run) => run?.transcript ?? [])) {
    const file = transcriptPath(transcript.name);
    const saved = save(resolve(folder, file), Buffer.from(transcript.base64, 'base64'), { makeFolder: true });
    if (saved.kind === 'refused') return { kind: 'refused', text: refusedText(file, saved.why) };
  }
  return { kind: 'saved' };
}

const refusedText = (file: string, why: string): string =>
  `The counterexamples could not be saved for \`replay\` (${file}: ${why}). The result above is still valid.\n` +
  'Run Lockstep in a writable folder, or save the report elsewhere: --format json --out /elsewhere/report.json\n';
