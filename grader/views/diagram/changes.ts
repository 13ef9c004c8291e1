/** The phrase for the fields of its node that a handler changed. */
import type { Json } from '#contract';
import type { HandlerEvent } from '../../engine/trace/events.ts';
import { glue, harmless } from '../../engine/trace/text.ts';
import { type FieldChange, type Value, valueText } from '../../engine/trace/values.ts';
import { fieldOf, isScalar, someOf, widths } from './fields.ts';
import { distinctBy } from './kinds.ts';
import type { Phrase } from './phrases.ts';
import { isCited, type RowContext } from './row.ts';

const CHANGES_MAX = 6;
/** How many are always shown in a cited event, and in a restart, where they say what the node has forgotten. */
const CHANGES_MIN = 4;
/** How many further fields a restart names. */
const LOST_MAX = 20;
/** A change of up to this many columns stays on one line. */
const UNBROKEN = 36;

/** Empty if the event's stores say it all. */
export function changePhrases(event: HandlerEvent, context: RowContext): Phrase[] {
  const { changes = [] } = event;
  if (!showsChanges(event) && !context.verbose) return [];
  // A restart must not claim to lose a value that the node may never have had.
  const doubtful = context.past.doubtful.get(event.node) ?? [];
  const all = changes.filter(({ text }) => text !== undefined);
  const listed = context.verbose ? all : certainChanges(all, doubtful).filter((it) => !isStored(it, event));
  if (listed.length === 0) return [];
  // Sorting is stable, so each sort outranks the ones before it.
  listed.sort((a, b) => rankOf(a, context) - rankOf(b, context));
  // Such an event is often the one that forgets what the run waits for.
  if (context.detailed.has(event.n))
    listed.sort((a, b) => Number(a.value !== undefined) - Number(b.value !== undefined));
  const firsts = new Set(distinctBy(listed, aliasKey));
  listed.sort((a, b) => Number(firsts.has(b)) - Number(firsts.has(a)));
  if (isRestart(event)) {
    listed.sort((a, b) => Number(isNothing(b.value)) - Number(isNothing(a.value)));
    // The items of one collection must not crowd out the other fields.
    const onePerField = new Set(distinctBy(listed, fieldName));
    listed.sort((a, b) => Number(onePerField.has(b)) - Number(onePerField.has(a)));
  }
  const wording = (most: number, write: (change: FieldChange) => string) =>
    `${changesLead(event)} ${someOf(listed.map(write).map(withoutSameParent).map(unbroken), most)}`;
  if (context.verbose) return [{ topic: 'changes', wordings: [wording(listed.length, wholeText)] }];
  const isDetailed = isCited(event, context) || isRestart(event);
  const wordings: string[] = [];
  for (let most = isDetailed ? CHANGES_MIN : 1; most <= CHANGES_MAX; most++) {
    if (!isDetailed && most <= listed.length) wordings.push(wording(most, newValueText));
    // Which other fields changed says more than the old values do. A restart always names them.
    const named = listed.slice(0, most).map(fieldName);
    const others = [...new Set(listed.slice(most).map(fieldName))].filter((it) => !named.includes(it));
    const hasUnnamed = listed.slice(most).some((it) => named.includes(fieldName(it)));
    const also = [...others, ...(hasUnnamed ? ['…'] : [])];
    if (!isRestart(event) || others.length === 0) wordings.push(wording(most, wholeText));
    if (others.length > 0) {
      const withoutEllipsis = wording(most, isDetailed ? wholeText : newValueText).slice(0, -1);
      wordings.push(`${withoutEllipsis}also ${someOf(also, isRestart(event) ? LOST_MAX : CHANGES_MAX)}`);
    }
  }
  return [{ topic: 'changes', wordings }];
}

export const isRestart = ({ cause }: HandlerEvent): boolean => cause.kind === 'start' && cause.boot > 1;

/**
 * A handler always runs to its end, so if a crash cuts it short, some of its changes would come after the crash. A
 * restart shows them anyway, because only the first of several in a row can show what the node has lost.
 */
export const showsChanges = (event: HandlerEvent): boolean => !event.cut?.lost || isRestart(event);

/** The words that introduce the changes. */
export function changesLead(event: HandlerEvent): string {
  if (event.cut?.lost) return isRestart(event) ? 'had the restart finished:' : 'would have changed';
  return isRestart(event) ? 'across the crash:' : 'changes';
}

/** What can be said of `changes` without relying on the earlier ones that are `doubtful`. */
export function certainChanges(changes: readonly FieldChange[], doubtful: readonly FieldChange[]): FieldChange[] {
  return changes
    .filter((change) => !doubtful.some((it) => contains(it, change)))
    .map((change) =>
      doubtful.some((it) => contains(change, it)) ? { ...change, text: newValueText(change) } : change,
    );
}

/** Whether the field of `part` is that of `whole`, or lies inside it. */
const contains = (whole: FieldChange, part: FieldChange): boolean => whole.path.every((key, i) => key === part.path[i]);

/** Several paths may lead to one object, and repeat its change. So changes that are equal in this way come last. */
const aliasKey = ({ path, text = '' }: FieldChange): string => `${path.slice(-2)} ${text.slice(text.indexOf(' '))}`;

/** Whether a field with this value is missing, null or an empty collection. */
export const isNothing = (value: Value = 'undefined'): boolean =>
  typeof value === 'string' ? value === 'undefined' || value === 'null' : value.entries.length === 0;

const unbroken = (text: string): string => harmless(text.length <= UNBROKEN ? text.replaceAll(' ', glue) : text);

/** After `peers[0].next 1 → 2`, `peers[0].match 0 → 1` becomes `.match 0 → 1`. */
function withoutSameParent(text: string, place: number, texts: readonly string[]): string {
  const parentOf = (change = '') => /^\S+(?=\.\w+ )/.exec(change)?.[0] ?? '';
  return parentOf(text) === parentOf(texts[place - 1]) ? text.slice(parentOf(text).length) : text;
}

/**
 * The last name in its path that is not a key: `next` for `peers[0].next`, and `votes` for `votes["s1"]` and for
 * `votes.s1`.
 */
function fieldName({ text = '' }: FieldChange): string {
  const names =
    text
      .replace(/\[.*?\]/g, '')
      .split(' ')[0]
      ?.split('.') ?? [];
  return harmless(names.findLast((it) => /^[#$\w]+$/.test(it) && !/^[a-z]?\d+$/.test(it)) ?? names[0] ?? '');
}

const wholeText = ({ text = '' }: FieldChange): string => text;

/** `role → "leader"`: without the old value, the parts of a large new one, or the start of a long path. */
function newValueText({ text = '', value }: FieldChange): string {
  const [, path, rest = ''] = /^((?:"[^"]*"|[^\s"])+) (.*)$/.exec(text) ?? [];
  if (path === undefined) return text;
  const name = path.replace(/^(\w+\.)+(?=\w+[.[])/, '…');
  if (value === undefined || rest.startsWith('(')) return `${name} ${rest}`;
  const now = valueText(value, widths.narrow);
  return `${name} → ${now.includes('…') ? valueText(value, 0) : now}`;
}

/** Lower is earlier: a NaN, a field that the violation names, and then simple fields before nested ones. */
function rankOf({ path, value }: FieldChange, { named }: RowContext): number {
  if (value === 'NaN') return 0;
  const words = (path.at(-1) ?? '').split(/(?=[A-Z])/).map((it) => it.toLowerCase());
  const isNamed = words.some((it) => /^[a-z]{3}/.test(it) && named.has(it));
  const depth = isNamed ? 1 : Math.min(path.length, 2);
  // A fraction is most likely the time, which the diagram already shows.
  const isSimple = typeof value !== 'object' && !/^\d+\.\d+$/.test(value ?? '');
  return isSimple ? depth : depth + 2;
}

/** Whether the event stores the new value under the same name. */
function isStored({ path, value }: FieldChange, { effects }: HandlerEvent): boolean {
  return effects.some((effect) => {
    if (effect.kind !== 'write' || effect.op.kind !== 'set') return false;
    const roots = [effect.op.value, { [effect.op.key]: effect.op.value }];
    return roots.some((root) => path.some((_, start) => equals(value, path.slice(start).reduce(partOf, root))));
  });
}

const partOf = (value: Json | undefined, key: string): Json | undefined =>
  Array.isArray(value) ? value[Number(key)] : fieldOf(value, key);

function equals(value: FieldChange['value'], stored: Json | undefined): boolean {
  if (value === undefined || stored === undefined) return false;
  if (typeof value === 'string') return isScalar(stored) && value === JSON.stringify(stored);
  if (typeof stored !== 'object' || stored === null || value.kind === 'map' || value.kind === 'set') return false;
  const { entries } = value;
  return entries.length === Object.keys(stored).length && entries.every(([key, it]) => equals(it, partOf(stored, key)));
}
