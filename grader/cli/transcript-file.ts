/** Reads a saved run, for `replay`, `play` and `debug`. */
import { readFileSync, statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { decodeTranscript, type Transcript } from '../engine/trace/transcript.ts';
import { explainTranscript } from '../engine/trace/transcript-words.ts';
import { UsageError } from '../grading/course/errors.ts';
import type { Manifest } from '../grading/course/manifest.ts';
import type { ProgramSource } from '../grading/loader/read-program.ts';
import { describeFileError } from '../grading/loader/save.ts';
import { sanitised } from '../views/reports/style.ts';

/** Throws a UsageError. */
export function readTranscript(file: string, folder: string): Transcript {
  const path = resolve(folder, file);
  let bytes: Uint8Array | undefined;
  let why = 'it is a pipe or a device, not a file'; // reading it might never end, and no signal could interrupt that
  try {
    const stats = statSync(path);
    if (stats.isFile() || stats.isDirectory()) bytes = readFileSync(path);
  } catch (error) {
    why = describeFileError(error);
  }
  if (bytes === undefined) {
    throw new UsageError(
      `${file} cannot be read: ${why}.\nCounterexamples are saved in .lockstep/, in the folder where you ran \`npx ` +
        `lockstep grade\`. The report names the file for each failing test. ` +
        `In your teacher's feedback, they are in the runs/ folder.`,
    );
  }
  const decoded = decodeTranscript(bytes);
  if (decoded.kind !== 'transcript') throw new UsageError(explainTranscript(decoded, basename(file)));
  // The file may come from someone else: its text must not contain control characters that move the cursor.
  return { ...decoded.transcript, ...sanitised(headerWords(decoded.transcript), true) };
}

const headerWords = ({ lab, test, property, program }: Transcript) => ({ lab, test, property, program });

/** Throws a UsageError. */
export function labOfTranscript(transcript: Transcript, file: string, labs: readonly Manifest[]): Manifest {
  const lab = labs.find(({ id }) => id === transcript.lab);
  if (lab !== undefined) return lab;
  throw new UsageError(
    `${file} is a run from lab ${transcript.lab}, which is not in this course. Available labs: ` +
      `${labs.map(({ id }) => id).join(', ')}.`,
  );
}

/** The program that the label of a transcript names. */
export function sourceFromLabel(label: string): ProgramSource {
  if (label === 'handed in') return { kind: 'handed-in' };
  if (label === 'solution') return { kind: 'solution' };
  const named = /^(variant|alternative) (\S+)$/.exec(label);
  if (named?.[1] === 'variant') return { kind: 'variant', id: named[2] ?? '' };
  if (named?.[1] === 'alternative') return { kind: 'alternative', id: named[2] ?? '' };
  return { kind: 'folder', path: label };
}
