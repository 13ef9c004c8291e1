/** What the parts of a challenge's view can read and do. `ChallengeView` implements it. */
import type { ShownText } from './display.ts';
import type { MoveOption } from './position.ts';

export interface Controller {
  readonly text: ShownText;
  /** See `ChallengeOptions`. */
  readonly solution: readonly string[] | undefined;
  /** Why the last thing that the player tried did not happen, or ''. */
  readonly notice: string;
  readonly hintsShown: number;
  /** A narrow view has room for either the cluster or the lab's picture. */
  readonly showsPicture: boolean;
  /** Makes the move, or says why it is refused. */
  choose(option: MoveOption, event: MouseEvent): void;
  undo(): void;
  /** Keeps only the first `count` moves. */
  rewindTo(count: number): void;
  focusNode(node: string): void;
  showHint(): void;
  togglePicture(): void;
}
