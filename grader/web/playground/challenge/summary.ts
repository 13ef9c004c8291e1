/** Says what a move did, in the lab's own phrases, and briefly enough for a phone. The stage shows the rest. */
import type { NodeId } from '#contract';
import { phraseOf, requestLabel, timerLabel } from '../../../engine/trace/describe-stage.ts';
import type { HandlerEvent, TraceEvent } from '../../../engine/trace/events.ts';
import type { NodeState, StageDescription } from '../../../engine/trace/stage.ts';
import { differs, valueWords } from '../../stage/words.ts';
import type { MoveSummary } from './position.ts';
import { sentence } from './sentence.ts';

/** The node at which a move happens. */
export interface NodeChange {
  readonly before: NodeState;
  readonly after: NodeState;
}

type Cause = Pick<MoveSummary, 'kind' | 'cause' | 'label'>;

const list = new Intl.ListFormat('en-GB');
const quoted = (words: string) => `“${words}”`;
const isEqual = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);

/** Throws an Error for an event that no move causes. */
export function summariseMove(event: TraceEvent, change: NodeChange, stage: StageDescription): MoveSummary {
  const { before, after } = change;
  const cause = causeOf(event, after.id, stage);
  const gainsAuthority = after.role.authority === 'holds' && before.role.authority !== 'holds';
  const divergence = divergenceOf(change);
  return {
    ...cause,
    node: after.id,
    effects: effectsOf(event, change, divergence, stage),
    ...(gainsAuthority && { label: after.role.word }),
    gainsAuthority,
    divergesFromDisk: divergence !== undefined,
  };
}

function causeOf(event: TraceEvent, node: NodeId, stage: StageDescription): Cause {
  switch (event.kind) {
    case 'crash':
      return { kind: 'crash', cause: `${node} crashes`, label: 'crashes' };
    case 'lost':
      return { kind: 'deliver', cause: `${node} is down, so the message is lost`, label: 'lost' };
    case 'lost-request':
      return { kind: 'request', cause: `${node} is down, so the request is lost`, label: 'lost' };
    case 'handler':
      return causeOfHandler(event, stage);
    default:
      throw new Error(`No move causes the event "${event.kind}".`);
  }
}

function causeOfHandler({ node, cause }: HandlerEvent, stage: StageDescription): Cause {
  switch (cause.kind) {
    case 'start':
      return { kind: 'restart', cause: `${node} restarts`, label: 'restarts' };
    case 'request': {
      const label = requestLabel(cause.request, stage);
      return { kind: 'request', cause: `${node} gets the request ${quoted(label)}`, label };
    }
    case 'deliver': {
      const label = phraseOf(cause.message, stage).words;
      const sender = cause.from === node ? 'itself' : cause.from;
      return { kind: 'deliver', cause: `${node} receives ${quoted(label)} from ${sender}`, label };
    }
    case 'timer': {
      const label = timerLabel(cause.name, stage);
      if (label === 'Time out') return { kind: 'fire', cause: `${node} times out`, label: 'times out' };
      return { kind: 'fire', cause: `${node}’s ${cause.name} timer fires`, label };
    }
    default:
      return cause satisfies never;
  }
}

function effectsOf(event: TraceEvent, change: NodeChange, divergence: string | undefined, stage: StageDescription) {
  if (event.kind === 'crash') {
    const hasDisk = change.after.fields.length > 0;
    return hasDisk ? 'Its memory is gone, but its disk stays.' : 'Its memory is gone.';
  }
  if (event.kind !== 'handler') return '';
  if (event.nodeError !== undefined) return 'Its program fails.';
  const actions = [...roleChange(change), ...outputsOf(event, change), ...sendsOf(event, stage)];
  const acted = actions.length === 0 ? undefined : sentence(`It ${list.format(actions)}`);
  const said = [acted, divergence].filter((it) => it !== undefined);
  if (said.length > 0) return said.join(' ');
  if (event.cause.kind === 'start') return 'It knows only what is on its disk.';
  return changedFields(change) ?? 'It sends and reports nothing.';
}

function roleChange({ before, after }: NodeChange): string[] {
  return before.isUp && before.role.word !== after.role.word ? [`is now ${after.role.word}`] : [];
}

/** The lab may leave some outputs out. */
function outputsOf({ effects }: HandlerEvent, { before, after }: NodeChange): string[] {
  const last = after.outputs.at(-1);
  if (last === undefined || isEqual(before.outputs, after.outputs)) return [];
  return effects.some(({ kind }) => kind === 'output') ? [`reports ${quoted(last)}`] : [];
}

function sendsOf({ node, cause, effects }: HandlerEvent, stage: StageDescription): string[] {
  const receivers = new Map<string, Set<NodeId>>();
  for (const effect of effects) {
    if (effect.kind !== 'send') continue;
    const { words } = phraseOf(effect.message, stage);
    receivers.set(words, new Set(receivers.get(words)).add(effect.to === node ? 'itself' : effect.to));
  }
  return [...receivers].map(([words, nodes]) => {
    const isReply = cause.kind === 'deliver' && nodes.size === 1 && nodes.has(cause.from);
    return isReply ? `replies ${quoted(words)}` : `sends ${quoted(words)} to ${list.format(nodes)}`;
  });
}

/** About the first field whose value in memory has come to differ from that on the disk. */
function divergenceOf({ before, after }: NodeChange): string | undefined {
  const differed = before.fields.filter(differs).map(({ label }) => label);
  const field = after.fields.find((it) => differs(it) && !differed.includes(it.label));
  if (field === undefined) return undefined;
  const { label, memory = '', disk = '' } = field;
  return `Its disk says ${quoted(`${label}: ${valueWords(disk)}`)}, but its memory says ${quoted(valueWords(memory))}.`;
}

/** About the first field that has changed. */
function changedFields({ before, after }: NodeChange): string | undefined {
  const changed = after.fields.find((field) => !before.fields.some((it) => isEqual(it, field)));
  if (changed === undefined) return undefined;
  return sentence(`That changes ${quoted(changed.label)} to ${valueWords(changed.memory ?? changed.disk ?? '')}`);
}
