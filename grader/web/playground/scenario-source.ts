/** Writes a run from the page as a test that uses `#testing`. Its values come from a program, so all are quoted. */
import type { NodeId } from '#contract';
import type { Action } from '../../engine/simulator/actions.ts';
import { FOREVER_MS } from '../../engine/simulator/take-over.ts';
import type { Ending, PlayedRun, SavedRun } from './frame.ts';

/** How a run stood when it was saved. */
interface RunResult {
  readonly ending: Ending | undefined;
  readonly nodes: SavedRun['nodes'];
}

/** More would be too much to read. */
const NODES_MAX = 10;
const OUTPUTS_MAX = 5;
/** In characters. A longer array or object gets a line for each item. */
const LITERAL_MAX = 70;

export function scenarioSource(lab: string, { actions, ...run }: PlayedRun, result: RunResult): string {
  const body = [
    `const cluster = await openScenario(${literalOf({ lab, ...run })});`,
    ...actions.flatMap((action, place) => [...waitFor(action, actions[place - 1]), ...actionSource(action)]),
    '',
    ...assertionsOf(result),
  ];
  return `// Saved from the playground. It repeats your actions with your current program: see labs/testing.md.
${importOf('expect, test', 'vitest')}
${importOf('openScenario', '#testing')}

test('a run from the playground', async () => {
${indented(body.join('\n'))}
});
`;
}

export const importOf = (names: string, alias: string): string => `import { ${names} } from '${alias}';`;

function waitFor({ at, after }: Action, previous: Action | undefined): string[] {
  if (at >= FOREVER_MS) return ["cluster.advanceTo(Infinity); // to the end of the test's own schedule"];
  // Other actions may give the world something more to do at the same instant.
  const isQuiet = previous !== undefined && ['cut', 'heal', 'drop', 'pause'].includes(previous.kind);
  if (isQuiet && previous.at === at && previous.after === after) return [];
  return [`cluster.advanceTo(${at}${after === undefined ? '' : `, { steps: ${after} }`});`];
}

function actionSource(action: Action): string[] {
  switch (action.kind) {
    case 'crash':
    case 'restart':
    case 'pause':
    case 'resume':
      return [`${nodeSource(action.node)}.${action.kind}();`];
    case 'request':
      return [`${nodeSource(action.node)}.request(${literalOf(action.request)});`];
    case 'fire':
      return [`${nodeSource(action.node)}.fire(${literalOf(action.timer)});`];
    case 'cut':
    case 'heal': {
      const { from, to, oneWay } = action;
      return [`cluster.${action.kind}(${literalOf({ from, to, oneWay: oneWay || undefined })});`];
    }
    case 'deliver':
    case 'drop':
    case 'duplicate':
    case 'delay': {
      const { from, to, type, nth } = action;
      const message = literalOf({ from, to, type, nth: nth === 1 ? undefined : nth });
      return [`cluster.${action.kind}(${message}${action.kind === 'delay' ? `, ${action.ms}` : ''});`];
    }
    case 'take-over':
      return ['cluster.takeOver();'];
    case 'stop':
      return [];
    default:
      return action satisfies never;
  }
}

function assertionsOf({ ending, nodes }: RunResult): string[] {
  const noFailure = 'expect(cluster.failure).toBeUndefined();';
  // The state of a failed run is not worth keeping.
  if (ending?.kind === 'failed')
    return [`// When you saved this run: ${ending.counterexample.because.replace(/\s+/g, ' ')}`, noFailure];
  const lines = [
    noFailure,
    '// This is how the run stood when you saved it. Keep what matters, and correct what was wrong.',
  ];
  for (const { id, status, outputs } of nodes.slice(0, NODES_MAX)) {
    const last = outputs.length > OUTPUTS_MAX ? `.slice(-${OUTPUTS_MAX})` : '';
    if (status !== null) lines.push(`expect(${nodeSource(id)}.status).toEqual(${literalOf(status)});`);
    if (outputs.length > 0 || status === null)
      lines.push(`expect(${nodeSource(id)}.outputs${last}).toEqual(${literalOf(outputs.slice(-OUTPUTS_MAX))});`);
  }
  return lines;
}

const nodeSource = (id: NodeId): string => `cluster.node(${literalOf(id)})`;
const indented = (text: string): string => text.replace(/(?<=^|\n)(?=[^\n])/g, '  ');

/** JSON data as a person would write it in TypeScript. Fields that are undefined are left out. */
export function literalOf(value: unknown): string {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value).replace(/^"([^'\\]*)"$/, "'$1'");
  const isList = Array.isArray(value);
  const items = isList
    ? value.map(literalOf)
    : Object.entries(value).flatMap(([key, it]) =>
        it === undefined ? [] : `${propertyKeySource(key)}: ${literalOf(it)}`,
      );
  const [open, close] = isList ? '[]' : '{}';
  const line = items.join(', ');
  if (line.length > LITERAL_MAX) return `${open}\n${indented(items.join(',\n'))},\n${close}`;
  return isList || line === '' ? `${open}${line}${close}` : `{ ${line} }`;
}

function propertyKeySource(key: string): string {
  if (key === '__proto__') return "['__proto__']"; // otherwise it would set the prototype
  return /^[a-z_]\w*$/i.test(key) ? key : literalOf(key);
}
