/** User-facing text about a transcript: its file name, its contents, and what to do if it cannot be read. */
import { harmless } from './text.ts';
import { type DecodedTranscript, type Transcript, transcriptFormat } from './transcript.ts';

/** `01-mutex-storm-gc1-seed17.lockstep`: the same run always has the same name, and it is valid on any file system. */
export function transcriptName(
  transcript: Pick<Transcript, 'lab' | 'test' | 'seed' | 'property' | 'violatedStep'>,
): string {
  const lab = /^[0-9]{2}(?=-)/.exec(transcript.lab)?.[0] ?? transcript.lab;
  const step = transcript.violatedStep === undefined ? '' : `after-${transcript.violatedStep.id}`;
  const parts = [lab, transcript.test, transcript.property ?? '', step, `seed${transcript.seed}`];
  return `${parts
    .map(safe)
    .filter((part) => part !== '')
    .join('-')}.lockstep`;
}

const safe = (text: string): string =>
  text
    .replace(/[A-Z]/g, (letter) => String.fromCharCode(letter.charCodeAt(0) + 32)) // no locale
    .replace(/[^a-z0-9]+/g, '-')
    .slice(0, 60)
    .replace(/^-+|-+$/g, '');

/** What the file is, or what is wrong with it, the usual cause, and the next command. */
export function explainTranscript(result: DecodedTranscript, fileName: string): string {
  const file = harmless(fileName);
  switch (result.kind) {
    case 'transcript':
      return describe(result.transcript, file);
    case 'foreign':
      return (
        `${file} is not a Lockstep transcript. ` +
        `Transcripts end in .lockstep, and the report of a failing test gives the path. To create one, ${again}`
      );
    case 'truncated':
      return (
        `${file} is truncated, usually because a copy or download was interrupted. ` +
        `Copy it again, or create a new one: ${again}`
      );
    case 'damaged':
      return (
        `${file} is damaged: its checksum does not match its contents. The usual cause is an editor or a text-mode ` +
        `transfer. Copy it again unchanged, or create a new one: ${again}`
      );
    case 'older':
      return (
        `${file} was written by an older Lockstep (format ${result.version}; ` +
        `this one reads format ${transcriptFormat}). Create a new one: ${again}`
      );
    case 'newer':
      return (
        `${file} was written by a newer Lockstep (format ${result.version}; this one reads format ` +
        `${transcriptFormat}). Update your copy of the course and run \`npm ci\`, or create a new one: ${again}`
      );
    default:
      return result satisfies never;
  }
}

const again = 'run `npx lockstep grade <lab>`, which writes one for every failing test under .lockstep/.';

function describe(transcript: Transcript, file: string): string {
  const { lab, test, seed, property, program } = transcript;
  const what = property === null ? 'a run in which the program stopped' : `a violation of ${harmless(property)}`;
  const typed = /^[\w./\\:-]+$/.test(file) ? file : `"${file}"`;
  return (
    `${file}: lab ${harmless(lab)}, test ${harmless(test)}, seed ${seed}, program "${harmless(program)}": ${what}. ` +
    `Replay it: \`npx lockstep replay ${typed}\``
  );
}
