/** What a page asks of its Code pane, which is an editor on the site, and a listing elsewhere. */
import type { SourceLine } from '../../engine/trace/provenance.ts';
import type { Texts } from '../../grading/work/lab.ts';
import { type LineMark, marksAfterEdits } from '../../views/reports/code-marks.ts';

export interface CodeMarks {
  readonly lines: readonly LineMark[];
  /** The texts that the lines belong to. A file that is not among them cannot be edited. */
  readonly graded: Texts;
}

export const noMarks: CodeMarks = { lines: [], graded: {} };

/** The marks of one file, whose text is now `text`. */
export function marksIn({ lines, graded }: CodeMarks, file: string, text: string): LineMark[] {
  const own = lines.filter((it) => it.file === file);
  return own.length === 0 ? [] : marksAfterEdits(own, graded[file] ?? text, text);
}

export interface CodeView {
  /** Replaces all marks. */
  mark(marks: CodeMarks): void;
  /**
   * Opens the file, if the pane has it, and scrolls so that this line and the next few are in view. The focus and the
   * cursor stay where they are. `isOutlined`: the reader has asked for this very line.
   */
  scrollTo(place: SourceLine, isOutlined: boolean): void;
}

/**
 * How far below the top of a pane to put a line that is `offset` below it now. Undefined if it can stay, so that the
 * code does not move without need. All are in pixels.
 */
export const wantedOffset = (offset: number, height: number): number | undefined =>
  offset >= 0 && offset <= height / 2 ? undefined : height / 4;
