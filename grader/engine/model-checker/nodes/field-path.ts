/** The path to a value inside a node's fields, as a program would write it: `queue[2].after`. */

/** A step of a path that leads into a Map or a Set. */
export class Entry {
  readonly key: unknown;
  constructor(key: unknown) {
    this.key = key;
  }
}

const NAME = /^#?[A-Za-z_$][\w$]*$/;

export function pathText(path: readonly unknown[], depth: number): string {
  let text = '';
  for (const step of path.slice(0, Math.min(depth + 1, 8))) if (step !== undefined) text += stepText(step, text === '');
  return text.slice(0, 120);
}

export function stepText(step: unknown, first: boolean): string {
  if (step instanceof Entry) {
    const { key } = step;
    return typeof key === 'string' || typeof key === 'number' ? `.get(${JSON.stringify(key)})` : ' (an entry)';
  }
  if (typeof step === 'symbol') return `[${String(step.description)}]`;
  if (typeof step === 'string' && NAME.test(step)) return first ? step : `.${step}`;
  return `[${typeof step === 'number' || /^\d+$/.test(String(step)) ? String(step) : JSON.stringify(step)}]`;
}
