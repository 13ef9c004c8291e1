/**
 * Animates the change from one scene to the next. The new scene is already drawn and usable, so an animation only
 * delays how things look.
 */
import type { NodeId } from '#contract';
import type { Part } from './card.browser.ts';
import { envelopeIn, nodeIn } from './elements.browser.ts';
import type { Placed, Surroundings } from './envelopes.ts';
import { centreOf, type Point, type Rect } from './geometry.ts';
import type { Scene, SceneNode } from './scene.ts';
import { valueWords } from './words.ts';

/** In ms. */
const TRAVEL_MS = 450;
const SLIDE_MS = 300;
const FLASH_MS = 150;
const easing = 'cubic-bezier(.3, 0, .2, 1)';

export const prefersReducedMotion = (): boolean => matchMedia('(prefers-reduced-motion: reduce)').matches;

/** A scene as it is drawn. */
export interface Snapshot {
  readonly scene: Scene;
  readonly placed: ReadonlyMap<string, Placed>;
  /** The key of each envelope → the part of it that travels. */
  readonly papers: ReadonlyMap<string, Element>;
}

export function snapshotOf(drawing: Element, scene: Scene, placed: Snapshot['placed']): Snapshot {
  const papers = new Map<string, Element>();
  for (const key of placed.keys()) {
    const paper = envelopeIn(drawing, key)?.querySelector('.stage-paper');
    if (paper) papers.set(key, paper);
  }
  return { scene, placed, papers };
}

/** First the delivered envelope travels, then values change, and then the replies slide out. */
export function animate(drawing: Element, around: Surroundings, before: Snapshot, after: Snapshot): void {
  const { motion, dropped = [], nodes, now } = after.scene;
  const isInFlight = ({ scene }: Snapshot, key: string) => scene.messages.some((it) => it.key === key);
  const centreOfNode = (id: NodeId) => {
    const node = around.nodes.get(id);
    return node && centreOf(node.card);
  };

  let hasArrival = false;
  for (const [key, { envelope, rect }] of before.placed) {
    const paper = before.papers.get(key);
    if (after.placed.has(key) || paper === undefined) continue;
    const { from, to, isCut } = envelope;
    const hasGone = isInFlight(before, key) && !isInFlight(after, key);
    const isLost = dropped.includes(key) || isCut || nodes.some(({ id, isUp }) => id === to && !isUp);
    if (hasGone && motion === 'forward' && !isLost) {
      hasArrival = true;
      vanish(drawing, paper, rect, centreOfNode(to));
    } else vanish(drawing, paper, rect, hasGone && motion === 'backward' ? centreOfNode(from) : undefined);
  }

  // While a clock runs, a reply that waited that long might hardly be seen.
  const delay = hasArrival ? (now === undefined ? SLIDE_MS : FLASH_MS) : 0;
  for (const [key, { envelope, rect }] of after.placed) {
    if (before.placed.has(key)) continue;
    const isNew = motion !== undefined && isInFlight(after, key) && !isInFlight(before, key);
    const origin = isNew ? centreOfNode(motion === 'forward' ? envelope.from : envelope.to) : undefined;
    const timing = { duration: SLIDE_MS, delay, easing, fill: 'backwards' } as const;
    after.papers.get(key)?.animate([inside(origin, rect), { opacity: 1, offset: 0.4 }, {}], timing);
    // Its wires would hang in the air until it is in its place.
    const wire = drawing.querySelector(`[data-wire="${CSS.escape(key)}"]`);
    wire?.animate({ opacity: [0, 1] }, { ...timing, duration: FLASH_MS, delay: delay + SLIDE_MS - FLASH_MS / 2 });
  }

  for (const node of motion === undefined ? [] : nodes) {
    const old = before.scene.nodes.find(({ id }) => id === node.id);
    if (old !== undefined) showChanges(nodeIn(drawing, node.id), old, node, delay);
  }
}

/** An envelope at `rect`, shrunk into a node at `point`. Without a node, it only fades. */
function inside(point: Point | undefined, rect: Rect): Keyframe {
  if (point === undefined) return { opacity: 0 };
  const { x, y } = centreOf(rect);
  return { translate: `${point.x - x}px ${point.y - y}px`, scale: 0.4, opacity: 0 };
}

/** The envelope itself has gone, so a copy of its paper makes the journey. */
function vanish(drawing: Element, paper: Element, rect: Rect, to: Point | undefined): void {
  const copy = document.createElement('div');
  copy.className = 'stage-envelope';
  Object.assign(copy.style, { left: `${rect.x}px`, top: `${rect.y}px`, width: `${rect.width}px` });
  copy.append(paper.cloneNode(true));
  drawing.querySelector('.stage-leaving')?.append(copy);
  const timing = { duration: to === undefined ? FLASH_MS : TRAVEL_MS, easing, fill: 'forwards' } as const;
  const animation = copy.animate([{}, { opacity: 1, offset: 0.7 }, inside(to, rect)], timing);
  animation.onfinish = () => copy.remove();
  animation.oncancel = () => copy.remove();
}

/** Changed values flash, written ones drop to the disk, and a restart lifts them from there. */
function showChanges(element: Element | null, old: SceneNode, node: SceneNode, delay: number): void {
  const wordsIn = ({ fields }: SceneNode, part: Part, label: string) =>
    valueWords(fields.find((it) => it.label === label)?.[part] ?? '');
  const changed = (part: Part, label: string) =>
    wordsIn(old, part, label) === wordsIn(node, part, label)
      ? undefined
      : element?.querySelector(`[data-field="${CSS.escape(`${part} ${label}`)}"] > .stage-value`);
  for (const { label, disk } of node.fields) {
    const drop = { duration: SLIDE_MS, delay: delay + FLASH_MS, easing };
    changed('disk', label)?.animate({ translate: ['0 -24px', '0 0'] }, drop);
    const value = changed('memory', label);
    const isRestored = !old.isUp && disk !== undefined && valueWords(disk) === wordsIn(node, 'memory', label);
    if (isRestored) value?.animate({ translate: ['0 40px', '0 0'] }, { duration: TRAVEL_MS, easing });
    else value?.animate({ scale: [1, 1.25, 1] }, { duration: 2 * FLASH_MS, delay, easing });
  }
}
