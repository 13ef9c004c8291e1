/** Builds the DOM nodes of a drawing. */
import type { Picture } from '#engine';
import { Shape, SVG_NAMESPACE } from './markup.ts';
import { pictureShape } from './svg.ts';

export function svgElement({ tag, attributes, children }: Shape): SVGElement {
  const element = document.createElementNS(SVG_NAMESPACE, tag);
  for (const [name, value] of attributes) element.setAttribute(name, value);
  for (const child of children) element.append(child instanceof Shape ? svgElement(child) : child);
  return element;
}

/** The picture with its legend, for a page that includes `viewer.css`. */
export const pictureElement = (picture: Picture): SVGElement => svgElement(pictureShape(picture));
