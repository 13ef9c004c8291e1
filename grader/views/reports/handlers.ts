/** Finds the handler of an event in the program's source. It reads the text, so the program need not compile. */
import type { NodeId } from '#contract';
import type { TraceEvent } from '#engine';
import { tokensOf } from './tokens.ts';

export const handlerNames = { start: 'onStart', request: 'onRequest', deliver: 'onMessage', timer: 'onTimer' } as const;

/** The file with each node's class. The test's own nodes have none. */
export function filesOfNodes(events: readonly TraceEvent[]): Map<NodeId, string> {
  const files = new Map<NodeId, string>();
  for (const event of events) if (event.kind === 'handler' && event.file) files.set(event.node, event.file);
  return files;
}

/** A method or a function, with its first and last line. */
export interface Method {
  readonly name: string;
  readonly first: number;
  readonly last: number;
}

/** Modifiers, a name, and then parameters, which may be those of an arrow function. */
const definition = /^\s*(?:\w+\s+)*?(#?[\w$]+)\s*(?:=\s*)?(?:<[^(]*>)?\(/;

/** Only the outermost ones. */
export function methodsOf(source: string): Method[] {
  const lines = tokensOf(source).map((tokens) =>
    tokens.map(({ kind, text }) => (kind === 'comment' || kind === 'string' ? ' ' : text)).join(''),
  );
  const methods: Method[] = [];
  for (let place = 0; place < lines.length; place++) {
    const name = definition.exec(lines[place] ?? '')?.[1];
    if (name === undefined) continue;
    const end = endOf(lines, place);
    methods.push({ name, first: place + 1, last: end + 1 });
    place = end;
  }
  return methods;
}

/** The index of the line on which the brackets that open on this one are closed. */
function endOf(lines: readonly string[], start: number): number {
  let depth = 0;
  for (let place = start; place < lines.length; place++) {
    for (const sign of lines[place] ?? '') {
      if ('([{'.includes(sign)) depth++;
      if (')]}'.includes(sign)) depth--;
    }
    if (depth <= 0 && !lines[place + 1]?.trimStart().startsWith('{')) return place;
  }
  return lines.length - 1;
}
