/** The one sentence above the playground's stage. */
import { describeFact, name, whyLost } from '../../engine/trace/describe.ts';
import { phraseOf, requestLabel } from '../../engine/trace/describe-stage.ts';
import type { HandlerEvent, TraceEvent } from '../../engine/trace/events.ts';
import { word } from '../../engine/trace/short.ts';
import type { StageDescription } from '../../engine/trace/stage.ts';
import type { Frame, FrameNode } from './frame.ts';
import { messageNamed } from './moves.ts';

const listed = (items: readonly string[]): string => new Intl.ListFormat('en-GB').format(items);

/** For someone who steps through the run. */
export function sentenceOf(event: TraceEvent, stage: StageDescription | undefined): string {
  if (event.kind === 'handler') return causeOf(event, stage);
  if (event.kind === 'lost') {
    const { words } = phraseOf(event.message, stage);
    return `“${words}” from ${name(event.from)} to ${name(event.node)} is lost: ${whyLost(event)}.`;
  }
  if (event.kind !== 'partition' && event.kind !== 'heal') return `${describeFact(event, 0)}.`;
  const [from, to] = event.sides.map((side) => listed(side.map(name)));
  if (event.kind === 'heal') return `${from} can reach ${to} again.`;
  return `${from} can no longer reach ${to}.`;
}

function causeOf({ node, cause }: HandlerEvent, stage: StageDescription | undefined): string {
  const who = name(node);
  switch (cause.kind) {
    case 'start':
      return cause.boot > 1 ? `${who} restarts.` : `${who} starts.`;
    case 'request':
      return `${who} gets the request “${requestLabel(cause.request, stage)}”.`;
    case 'deliver': {
      const sender = cause.from === node ? 'itself' : name(cause.from);
      return `${who} receives “${phraseOf(cause.message, stage).words}” from ${sender}.`;
    }
    case 'timer':
      return `${who}'s timer ${word(cause.name)} fires.`;
    default:
      return cause satisfies never;
  }
}

export interface News {
  readonly text: string;
  /** A fault, its end, or a change of authority. It replaces the sentence before at once. */
  readonly isMajor: boolean;
}

/**
 * For someone who watches the run play, when events follow each other too fast to read: the most important difference
 * between two frames of a run. Undefined if there is none.
 */
export function newsBetween(before: Frame, now: Frame): News | undefined {
  const pairs = now.nodes.flatMap((node) =>
    before.nodes.filter(({ id }) => id === node.id).map((old) => ({ old, node })),
  );
  const first = (describe: (old: FrameNode, node: FrameNode) => string | undefined) =>
    pairs.map(({ old, node }) => describe(old, node)).find((it) => it !== undefined);
  const major = first(faultAt) ?? partitionNews(before, now) ?? messageNews(before, now) ?? first(newAuthority);
  if (major !== undefined) return { text: major, isMajor: true };
  const minor = first(newOutput) ?? first(newRole);
  return minor === undefined ? undefined : { text: minor, isMajor: false };
}

function faultAt(old: FrameNode, { id, isUp, isPaused }: FrameNode): string | undefined {
  if (old.isUp && !isUp) return `${id} crashes, and loses its memory.`;
  if (old.hasStarted && !old.isUp && isUp) return `${id} restarts.`;
  if (old.isPaused === isPaused) return undefined;
  return isPaused ? `${id} pauses, and its messages wait.` : `${id} resumes.`;
}

function partitionNews(before: Frame, { cuts, nodes }: Frame): string | undefined {
  if (cuts.length === 0) return before.cuts.length > 0 ? 'The network heals.' : undefined;
  const added = cuts.filter(([from, to]) => !before.cuts.some(([a, b]) => a === from && b === to));
  const [link] = added;
  if (link === undefined) return undefined;
  const isAlone = (node: string) => cuts.filter((it) => it.includes(node)).length === 2 * (nodes.length - 1);
  const alone = added.flat().find(isAlone);
  return alone === undefined ? `${link[0]} can no longer reach ${link[1]}.` : `${alone} is cut off from the others.`;
}

const messageFaults = { drop: 'is lost', duplicate: 'is duplicated', delay: 'is delayed' };

function messageNews(before: Frame, now: Frame): string | undefined {
  for (const action of now.actions.slice(before.taken, now.taken)) {
    if (action.kind !== 'drop' && action.kind !== 'duplicate' && action.kind !== 'delay') continue;
    const { from, to } = action;
    const message = messageNamed(before, action);
    if (message !== undefined) return `“${message.phrase.words}” from ${from} to ${to} ${messageFaults[action.kind]}.`;
  }
  return undefined;
}

const newAuthority = (old: FrameNode, node: FrameNode): string | undefined =>
  node.state.role.authority === 'holds' ? newRole(old, node) : undefined;

function newRole(old: FrameNode, { id, isUp, state }: FrameNode): string | undefined {
  const hasChanged = old.isUp && isUp && old.state.role.word !== state.role.word;
  return hasChanged ? `${id} goes from “${old.state.role.word}” to “${state.role.word}”.` : undefined;
}

function newOutput(old: FrameNode, { id, state: { outputs } }: FrameNode): string | undefined {
  const isNew = outputs.length > 0 && outputs.join('\n') !== old.state.outputs.join('\n');
  return isNew ? `${id} reports “${outputs.at(-1)}”.` : undefined;
}
