/** Finds and positions the elements of a stage. */
import { styleMap } from 'lit-html/directives/style-map.js';
import type { NodeId } from '#contract';
import type { Point } from './geometry.ts';

export const nodeIn = (drawing: Element, id: NodeId) =>
  drawing.querySelector<HTMLElement>(`[data-node="${CSS.escape(id)}"]`);

export const envelopeIn = (drawing: Element, key: string) =>
  drawing.querySelector<HTMLElement>(`[data-message="${CSS.escape(key)}"]`);

export const px = (length: number): string => `${length}px`;

/** For a `style` attribute. An element that has no place yet is being measured. */
export const positioned = (at: Point | undefined, more: { readonly [property: string]: string } = {}) =>
  styleMap({ left: px(at?.x ?? 0), top: px(at?.y ?? 0), ...more });
