/** What a `ReportView` is given, and what it may ask of the page around it. */
import type { SourceLine } from '../../engine/trace/provenance.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import type { Comparing, ReportNotes } from '../../views/reports/topic-entries.ts';
import type { Topic } from '../../views/reports/topics.ts';

export interface ShownReport extends ReportNotes, Comparing {
  readonly report: GradeReport;
  /** Where the counterexamples were saved, for the commands that replay them. Default: they were not saved. */
  readonly runsFolder?: string | undefined;
}

export interface Hint {
  /** Unique among its `Hints`. */
  readonly title: string;
  /** A value for a template. */
  readonly content: unknown;
}

export interface Hints {
  /** The same for as long as they are about the same step or rule. */
  readonly id: string;
  /** The title of the first hint, if that was chosen for the mistake at hand. */
  readonly about?: string | undefined;
  readonly all: readonly Hint[];
}

/** What a host cannot do is left out, or is shown as a command or a path. */
export interface ReportHost extends Comparing {
  /** Brings the Run pane to the front. */
  revealRun(): void;
  /**
   * The chosen failure has no counterexample yet. The host grades again with `show`, and passes on the new report. A
   * view whose host can do this shows no commands.
   */
  showFailure?(id: string): void;
  /** Asks for a report whose `run` is a run of this test, with `isNamed` set. */
  openTest?(id: string): void;
  /** The reader has followed a link to this line of the graded text. */
  openSource?(place: SourceLine): void;
  /** The reader has turned to an event or a failure, whose code is at this line. See `CodeView.scrollTo`. */
  scrollCode?(place: SourceLine, isOutlined: boolean): void;
  /** The Run pane shows another event, so the view's `marks` may have changed. */
  onEvent?(): void;
  /** The URL of a document such as `labs/01-lamport-clock/spec.md#one-holder`. `topic`: the one that refers to it. */
  hrefOf?(path: string, topic?: Topic): string | undefined;
  /** They are revealed one at a time. */
  hintsFor?(topic: Topic): Hints;
  /** The view's `cards`, `hints`, `marks` or `printed` may have changed. */
  onChange?(): void;
  /** Offers to show the run that is on screen to somebody else. */
  share?: (() => void) | undefined;
  /** Continues in the playground, after the event with this number. */
  continueFrom?(transcript: { name: string; base64: string }, event: number): void;
}
