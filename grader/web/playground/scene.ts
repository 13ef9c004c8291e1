/** The part of a frame that the drawing of the cluster needs. */
import type { Frame, FrameMessage, FrameNode } from './frame.ts';

/** A message with no time of arrival is drawn this far along its link. */
export const HELD_SHARE = 0.4;

export type SceneNode = Pick<FrameNode, 'id' | 'isUp' | 'hasStarted' | 'isPaused' | 'waiting' | 'timers'>;
export type SceneMessage = Pick<FrameMessage, 'key' | 'from' | 'to' | 'left' | 'arrives' | 'mark' | 'text'>;
type SceneRow = Pick<Frame['picture']['rows'][number], 'node' | 'summary' | 'badge' | 'colour' | 'isHighlighted'>;

export interface Scene extends Pick<Frame, 'layout' | 'cuts'> {
  readonly nodes: readonly SceneNode[];
  readonly messages: readonly SceneMessage[];
  readonly picture: { readonly rows: readonly SceneRow[] };
  /** The second line takes the room of the timers. */
  readonly hasTwoLineCaptions?: boolean;
}
