/**
 * A drawing as a tree of elements. Node.js writes it as text, and a browser builds DOM nodes from it
 * (`markup.browser.ts`), so nothing that a program says is ever parsed as markup.
 */
import { escaped } from './svg-text.ts';

/** An attribute whose value is undefined is left out. */
type Attributes = { readonly [name: string]: string | number | undefined };

/** A class, so that no data from a worker or a file can pass for an element. Tags and attribute names are literals. */
export class Shape {
  readonly tag: string;
  readonly attributes: readonly (readonly [name: string, value: string])[];
  readonly children: readonly (Shape | string)[];

  constructor(tag: string, attributes: Attributes, children: readonly (Shape | string)[]) {
    this.tag = tag;
    this.attributes = Object.entries(attributes)
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => [name, String(value)]);
    this.children = children.map((child) => (child instanceof Shape ? child : String(child)));
  }
}

export const shape = (tag: string, attributes: Attributes, children: readonly (Shape | string)[] = []): Shape =>
  new Shape(tag, attributes, children);

/** `kind`: its CSS class. */
export const textShape = (kind: string, x: number, y: number, content: string): Shape =>
  shape('text', { class: kind, x, y }, [content]);

export const SVG_NAMESPACE = 'http://www.w3.org/2000/svg';

/** The root of a drawing. `alt`: its text alternative. */
export function svgShape(kind: string, size: { width: number; height: number }, alt: string, content: Shape[]): Shape {
  const { width, height } = size;
  const viewBox = `0 0 ${width} ${height}`;
  const attributes = { xmlns: SVG_NAMESPACE, class: kind, width, height, viewBox, role: 'img', 'aria-label': alt };
  return shape('svg', attributes, content);
}

export function markupOf({ tag, attributes, children }: Shape): string {
  const start = tag + attributes.map(([name, value]) => ` ${name}="${escaped(value)}"`).join('');
  if (children.length === 0) return `<${start}/>`;
  // A style sheet is always one of ours.
  const textMarkup = (text: string) => (tag === 'style' ? text : escaped(text));
  return `<${start}>${children.map((it) => (it instanceof Shape ? markupOf(it) : textMarkup(it))).join('')}</${tag}>`;
}
