/** The part of a frame that the drawing of the cluster needs. */
import type { Picture } from '../../engine/trace/picture.ts';
import type { Frame, FrameMessage, FrameNode, Mark } from './frame.ts';

/** A message with no time of arrival is drawn this far along its link. */
export const HELD_SHARE = 0.4;

export type SceneNode = Pick<FrameNode, 'id' | 'isUp' | 'hasStarted' | 'isPaused' | 'waiting'> & {
  readonly timers: readonly Omit<FrameNode['timers'][number], 'label'>[];
};
export type SceneMessage = Pick<FrameMessage, 'key' | 'from' | 'to' | 'arrives'> & {
  readonly left: number;
  readonly mark: Mark;
  readonly text: string;
};
type SceneRow = Pick<Picture['rows'][number], 'node' | 'summary' | 'badge' | 'colour' | 'isHighlighted'>;

export interface Scene extends Pick<Frame, 'layout' | 'cuts'> {
  readonly nodes: readonly SceneNode[];
  readonly messages: readonly SceneMessage[];
  readonly picture: { readonly rows: readonly SceneRow[] };
  /** The second line takes the room of the timers. */
  readonly hasTwoLineCaptions?: boolean;
}
