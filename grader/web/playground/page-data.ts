/** What passes from the command to the page, and between the page and its worker. */
import { type Static, Type } from '@sinclair/typebox';
import type { Move } from '../../engine/simulator/actions.ts';
import type { Transcript } from '../../engine/trace/transcript.ts';
import type { BuiltProgram } from '../../grading/compiler/program.ts';
import type { Position } from './challenge/position.ts';
import type { EventFilter } from './event-log.ts';
import type { ShownRepair } from './fix/page-data.ts';
import { Frame, type Moment, object, optional, type PlayedRun, SavedRun } from './frame.ts';
import type { PageProgram } from './inputs.ts';
import type { Menu } from './lab.ts';
import type { Press } from './move-names.ts';

/** All that it takes to play the challenges of a lab or a chapter. */
export interface PlayableChallenges {
  readonly menu: Menu;
  readonly workerCode: string;
  /** Challenge → its state graph, gzipped, in base64. */
  readonly graphs: { readonly [challenge: string]: string };
  readonly repairs: { readonly [challenge: string]: ShownRepair | undefined };
}

export interface PlaygroundPageData {
  readonly menu: Menu;
  readonly workerCode: string;
  readonly lab: { readonly id: string; readonly suiteHash: string };
  readonly program: PageProgram;
  /** The run from a file, if the page was opened with one. */
  readonly saved?: PlayedRun | undefined;
  /** What a self-contained page opens with, as a URL fragment: "part=B". */
  readonly start?: string | undefined;
}

export type Command =
  /** Without `moment`, the run is simulated to its end, and then rewound to `event`. */
  | {
      readonly kind: 'open';
      readonly run: PlayedRun;
      readonly program: BuiltProgram;
      readonly moment?: Moment | undefined;
      readonly event?: number | undefined;
    }
  | { readonly kind: 'play'; readonly to: number }
  | { readonly kind: 'seek'; readonly step: number }
  | { readonly kind: 'forward' | 'back' }
  /** Only asks for a frame. */
  | { readonly kind: 'look' }
  | { readonly kind: 'act'; readonly moves: readonly (Move | Press)[]; readonly at: number }
  | { readonly kind: 'save'; readonly origin: Pick<Transcript, 'lab' | 'suiteHash' | 'sourceHash' | 'program'> };

/** What the page posts. The filter applies to the frame of the reply. */
export interface FrameRequest {
  readonly command: Command;
  readonly filter: EventFilter;
}

/** What the view of a challenge posts, together with a port for the reply. */
export interface PositionRequest {
  readonly challenge: string;
  /** Its state graph, gzipped. */
  readonly graph: Blob;
  readonly moves: readonly string[];
}

export type PositionReply =
  { readonly kind: 'done'; readonly position: Position } | { readonly kind: 'error'; readonly text: string };

/** During a long command, the worker says at most this often that it is still working. */
export const WORKING_EVERY_MS = 500;

export const Reply = Type.Union([
  object({ kind: Type.Literal('working') }),
  object({ kind: Type.Literal('done'), frame: Frame, saved: optional(SavedRun) }),
  object({ kind: Type.Literal('error'), text: Type.String() }),
]);
export type Reply = Static<typeof Reply>;
