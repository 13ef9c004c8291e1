/** What passes from the command to the page, and between the page and its worker. */
import type { NodeId } from '#contract';
import type { Move, Transcript } from '#engine';
import type { BuiltProgram } from '#grading/portable';
import type { Frame, Moment, PlayedRun } from './frame.ts';
import type { PageProgram } from './inputs.ts';
import type { Menu } from './lab.ts';

export interface PageData {
  readonly lab: { readonly id: string; readonly suiteHash: string };
  readonly menu: Menu;
  readonly workerCode: string;
  readonly program: PageProgram;
  /** The run from a file, if the page was opened with one. */
  readonly saved?: PlayedRun | undefined;
  /** What a self-contained page opens with, as a URL fragment: "part=B" or "challenge=ID". */
  readonly start?: string | undefined;
  /** Challenge → its state graph, gzipped, in base64. */
  readonly graphs: { readonly [challenge: string]: string };
}

export type Command =
  /** `program`: a state graph is gzipped. Without `moment`, the run is simulated to its end, and rewound to `event`. */
  | {
      readonly kind: 'open';
      readonly run: PlayedRun;
      readonly program: BuiltProgram | Blob;
      readonly moment?: Moment | undefined;
      readonly event?: number | undefined;
    }
  | { readonly kind: 'play'; readonly to: number }
  | { readonly kind: 'seek'; readonly step: number }
  | { readonly kind: 'forward' | 'back' }
  | { readonly kind: 'act'; readonly moves: readonly Move[]; readonly at: number }
  | { readonly kind: 'press'; readonly node: NodeId; readonly label: string; readonly at: number }
  | { readonly kind: 'save'; readonly origin: Pick<Transcript, 'lab' | 'suiteHash' | 'sourceHash' | 'program'> };

/** The run so far, in the forms that the page can save. */
export interface Saved {
  readonly run: PlayedRun;
  /** The source of a test. */
  readonly scenario: string;
  readonly transcript: Uint8Array<ArrayBuffer>;
}

export type Reply =
  | { readonly kind: 'working' }
  | { readonly kind: 'done'; readonly frame?: Frame | undefined; readonly saved?: Saved | undefined }
  | { readonly kind: 'error'; readonly text: string };
