/**
 * Programs written as edits of the solution, in the files `variants.diff`, `alternatives.diff` and `equivalents.diff`
 * of `solutions/NN-name/evidence/`. An entry is a head, a description, and the lines that change in each file:
 *
 *     === half-is-a-majority breaks learned-was-chosen in two-halves (akka-raft#45)
 *     Half of the acceptors are enough
 *     @@ proposer.ts
 *     -    return count > this.options.acceptors.length / 2;
 *     +    return count >= this.options.acceptors.length / 2;
 *
 * Lines are whole lines. Those marked `-` and ` ` (unchanged) must appear consecutively at exactly one place in the
 * solution. A second place in the same file needs a second `@@`. Text before the first entry is a comment. A variant
 * whose head starts with `ID of ALTERNATIVE breaks` changes that alternative instead of the solution. A blank line is
 * a `+` or `-` on its own.
 *
 * An alternative whose head starts with `ID continues EARLIER` changes a program of the lab that this one continues:
 * its `solution`, or the alternative with that id. A file that this program lacks is given as only `+` lines.
 */
import { CourseError } from '../course/errors.ts';

export interface Edit {
  readonly file: string;
  /** Whole lines, each with its line ending. */
  readonly find: string;
  readonly put: string;
}

export interface Entry {
  /** What follows `===`. */
  readonly head: string;
  readonly description: string;
  readonly edits: readonly Edit[];
}

/** `shownPath`: the file's path, for errors. */
export function parseEntries(text: string, shownPath: string): Entry[] {
  const [, ...blocks] = `\n${text}`.split(/\n=== /);
  return blocks.map((block) => {
    const [start = '', ...hunks] = block.split(/\n@@ /);
    const [head = '', ...description] = start.split('\n');
    return {
      head,
      description: description.join(' ').trim(),
      edits: hunks.map((hunk) => editOf(hunk, `${shownPath}: the entry "${head}"`)),
    };
  });
}

function editOf(hunk: string, owner: string): Edit {
  const [file = '', ...lines] = hunk.split('\n');
  const nonEmpty = lines.filter((line) => line !== '');
  const odd = nonEmpty.find((line) => !/^[-+ ]/.test(line));
  if (odd !== undefined)
    throw new CourseError(`${owner} has the line "${odd}", which does not start with -, + or a space.`);
  const marked = (marks: string) =>
    nonEmpty.flatMap((line) => (marks.includes(line.charAt(0)) ? `${line.slice(1)}\n` : []));
  return { file: file.trim(), find: marked('- ').join(''), put: marked('+ ').join('') };
}

/**
 * Locates every edit in the unchanged solution, so that no edit matches what another one put there. `owner`: its name
 * in errors, such as `variant "x"`.
 */
export function applyEdits(
  owner: string,
  edits: readonly Edit[],
  file: string,
  text: string,
  shownPath: string,
): string {
  const places = edits
    .filter((edit) => edit.file === file)
    .map(({ find, put }) => {
      if (text === '' && find === '') return { at: 0, end: 0, put }; // a new file
      const [at, again] = offsetsOf(find, text);
      const what = `The edit of ${owner} looks for ${JSON.stringify(find)}`;
      if (at === undefined) {
        throw new CourseError(`${what}, which does not occur in ${shownPath}. Has that file changed?`);
      }
      if (again !== undefined) {
        throw new CourseError(
          `${what}, which occurs more than once in ${shownPath} (lines ${lineAt(text, at)} and ` +
            `${lineAt(text, again)}). Add unchanged lines around it, so that it matches once.`,
        );
      }
      return { at, end: at + find.length, put };
    })
    .sort((a, b) => a.at - b.at);
  let result = '';
  let done = 0;
  for (const { at, end, put } of places) {
    if (at < done) {
      throw new CourseError(`Two edits of ${owner} overlap in ${shownPath}, line ${lineAt(text, at)}.`);
    }
    result += text.slice(done, at) + put;
    done = end;
  }
  return result + text.slice(done);
}

/** The offsets at which these whole lines start. */
function offsetsOf(lines: string, text: string): number[] {
  const places: number[] = [];
  for (let at = text.indexOf(lines); lines !== '' && at >= 0; at = text.indexOf(lines, at + 1))
    if (at === 0 || text[at - 1] === '\n') places.push(at);
  return places;
}

const lineAt = (text: string, at: number): number => text.slice(0, at).split('\n').length;
