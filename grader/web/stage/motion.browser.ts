/**
 * Animates the change from one scene to the next. The new scene is already drawn and usable, so an animation only
 * delays how things look.
 */
import type { NodeId } from '#contract';
import { centreOf, type Point, type Rect } from './geometry.ts';
import type { Part } from './node.browser.ts';
import type { SceneNode } from './scene.ts';
import { valueWords } from './words.ts';

/** In ms. */
export const TRAVEL_MS = 450;
const SLIDE_MS = 300;
const FLASH_MS = 150;
const easing = 'cubic-bezier(.3, 0, .2, 1)';

export const prefersReducedMotion = (): boolean => matchMedia('(prefers-reduced-motion: reduce)').matches;

/** An envelope at `rect`, shrunk into a node at `point`. Without a node, it only fades. */
function inside(point: Point | undefined, rect: Rect): Keyframe {
  if (point === undefined) return { opacity: 0 };
  const { x, y } = centreOf(rect);
  return { translate: `${point.x - x}px ${point.y - y}px`, scale: 0.4, opacity: 0 };
}

export function appear(paper: Element, rect: Rect, from: Point | undefined, delay: number): void {
  paper.animate([inside(from, rect), { opacity: 1, offset: 0.4 }, {}], {
    duration: SLIDE_MS,
    delay,
    easing,
    fill: 'backwards',
  });
}

/** `paper` is no longer in the document. A copy of it goes to `to`. */
export function vanish(paper: Element, rect: Rect, to: Point | undefined, layer: Element): void {
  const copy = document.createElement('div');
  copy.className = 'stage-envelope';
  Object.assign(copy.style, { left: `${rect.x}px`, top: `${rect.y}px`, width: `${rect.width}px` });
  copy.append(paper.cloneNode(true));
  layer.append(copy);
  const duration = to === undefined ? FLASH_MS : TRAVEL_MS;
  const animation = copy.animate([{}, { opacity: 1, offset: 0.7 }, inside(to, rect)], {
    duration,
    easing,
    fill: 'forwards',
  });
  animation.onfinish = () => copy.remove();
  animation.oncancel = () => copy.remove();
}

/** Changed values flash, written ones drop to the disk, and a restart lifts them from there. */
export function showChanges(
  before: readonly SceneNode[],
  after: readonly SceneNode[],
  elementOf: (node: NodeId) => Element | null,
  delay: number,
): void {
  for (const node of after) {
    const old = before.find(({ id }) => id === node.id);
    if (old === undefined) continue;
    const wordsIn = ({ fields }: SceneNode, part: Part, label: string) =>
      valueWords(fields.find((it) => it.label === label)?.[part] ?? '');
    for (const { label } of node.fields) {
      for (const part of ['memory', 'disk'] as const) {
        if (wordsIn(old, part, label) === wordsIn(node, part, label)) continue;
        const value = elementOf(node.id)?.querySelector(
          `[data-field="${CSS.escape(`${part} ${label}`)}"] > .stage-value`,
        );
        if (part === 'disk')
          value?.animate({ translate: ['0 -24px', '0 0'] }, { duration: SLIDE_MS, delay: delay + FLASH_MS, easing });
        else if (!old.isUp) value?.animate({ translate: ['0 40px', '0 0'] }, { duration: TRAVEL_MS, easing });
        else value?.animate({ scale: [1, 1.25, 1] }, { duration: 2 * FLASH_MS, delay, easing });
      }
    }
  }
}
