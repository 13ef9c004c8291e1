/** What the parts of a challenge's screen can read and do. `ChallengeView` implements `Controller`. */
import type { Ending, Replay, ShownText } from './display.ts';
import type { Position } from './position.ts';

export interface ScreenState {
  /** The end of the player's own game. */
  readonly own: Position;
  /** The run that is being watched instead, if there is one. */
  readonly replay: Replay | undefined;
  /** The end of the run in the timeline: `own`, or the replay's. */
  readonly last: Position;
  /** What is on the stage: `last`, unless the player is looking back. */
  readonly shown: Position;
  /** How the run in the timeline ends. */
  readonly ending: Ending | undefined;
}

export interface Controller {
  readonly text: ShownText;
  /** Why the last thing that the player tried did not happen, or ''. */
  readonly refusal: string;
  /** How many hints are on the screen. */
  readonly hintsShown: number;
  /** On a phone, the side panel is a sheet that covers the stage. */
  readonly isSheetOpen: boolean;
  /** Shows the position after this many moves of the timeline. No move is lost. */
  lookAt(count: number): void;
  /** Keeps only the first `count` moves of the player's own game. */
  rewindTo(count: number): void;
  undo(): void;
  stopWatching(): void;
  showHint(): void;
  hideHints(): void;
  toggleSheet(): void;
}
