/** The stage in words, for screen readers, and for hosts that describe it in a sentence. */
import type { StageField, StageValue, Tile } from '../../engine/trace/stage.ts';
import type { SceneMessage, SceneNode } from './scene.ts';

/** "leader", "crashed", "paused" */
export const conditionOf = ({ condition, isUp, role }: SceneNode): string =>
  condition ?? (isUp ? role.word : 'crashed');

/** Whether the field has one value in memory, and another on disk. */
export const differs = ({ memory, disk }: StageField): boolean =>
  memory !== undefined && disk !== undefined && valueWords(memory) !== valueWords(disk);

export function valueWords(value: StageValue): string {
  if (typeof value === 'string') return value;
  switch (value.kind) {
    case 'term':
      return value.text ?? String(value.number);
    case 'seats':
      return `${value.filled.join(', ') || 'none'} (${value.filled.length} of the ${value.needed} needed)`;
    case 'tiles': {
      const earlier = value.omitted ? [`${value.omitted} earlier`] : [];
      return [...earlier, ...value.tiles.map(tileWords)].join(', ') || 'empty';
    }
    default:
      return value satisfies never;
  }
}

export function tileWords({ term, text, isCommitted }: Tile): string {
  const parts = [text, term === undefined ? undefined : `term ${term}`, isCommitted ? '(committed)' : undefined];
  return parts.filter((it) => it !== undefined).join(' ');
}

/** "In memory: term 3; voted for nobody. On disk: term 3; voted for s1." */
export function stateWords({ isUp, fields, outputs }: SceneNode): string {
  const sentence = (start: string, items: readonly string[]) =>
    items.length === 0 ? [] : [`${start}: ${items.join('; ')}.`];
  const itemsIn = (part: 'memory' | 'disk') =>
    fields.flatMap(({ label, [part]: value }) => (value === undefined ? [] : [`${label} ${valueWords(value)}`]));
  const different = fields.filter(differs).map(({ label }) => label);
  return [
    ...(isUp ? sentence('In memory', itemsIn('memory')) : ['Its memory is empty.']),
    ...sentence('On disk', itemsIn('disk')),
    ...sentence('Memory differs from disk in', different),
    ...sentence('Outputs', outputs),
  ].join(' ');
}

/** "“Vote for me?” (3), s1 to s2" */
export function messageWords({ phrase: { words, seal }, from, to, note, isLost }: SceneMessage): string {
  const remarks = [note, isLost && note !== 'lost' ? 'lost' : undefined].filter((it) => it !== undefined);
  return [`“${words}”${seal === undefined ? '' : ` (${seal})`}`, `${from} to ${to}`, ...remarks].join(', ');
}
