/** Finds the handler of an event in the program's source. It reads the text, so the program need not compile. */
import type { NodeId } from '#contract';
import type { HandlerEvent, TraceEvent } from '../../engine/trace/events.ts';
import { typeOf } from '../../engine/trace/short.ts';
import { payloadOf } from '../diagram/payload.ts';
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

/**
 * A handler usually has a case for each type of message, and for each timer. `callee`: the method that the case calls,
 * if that is the first thing it does.
 */
export function branchOf(source: string, handler: Method, { cause }: HandlerEvent) {
  if (cause.kind === 'start') return undefined;
  const word = cause.kind === 'timer' ? cause.name : typeOf(payloadOf(cause));
  const lines = source
    .replaceAll('"', "'")
    .split('\n')
    .slice(handler.first - 1, handler.last);
  const place = lines.findIndex((line) => line.includes(`case '${word}'`) || line.includes(`== '${word}'`));
  if (place < 0) return undefined;
  const rest = lines.slice(place).join('\n');
  const name = /^(?:(?:\s*case '[^']*':)+|[^\n(]*\([^\n()]*\))[\s{]*(?:return )?this\.(\w+)\(/.exec(rest)?.[1];
  return {
    line: handler.first + place,
    callee: methodsOf(source).find((it) => it.name === name && it.first !== handler.first),
  };
}

/** The index of the line on which the brackets that open on this one are closed. */
function endOf(lines: readonly string[], start: number): number {
  let depth = 0;
  for (let place = start; place < lines.length; place++) {
    for (const character of lines[place] ?? '') {
      if ('([{'.includes(character)) depth++;
      if (')]}'.includes(character)) depth--;
    }
    if (depth <= 0 && !lines[place + 1]?.trimStart().startsWith('{')) return place;
  }
  return lines.length - 1;
}
