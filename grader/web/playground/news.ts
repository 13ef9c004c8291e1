/** What to say above the stage while a run plays, when events follow each other too fast to be read. */
import { isCut } from '../stage/tear.ts';
import type { Frame, FrameNode } from './frame.ts';
import { messageNamed } from './moves.ts';

export interface News {
  readonly text: string;
  /** A fault, its end, or a change of authority. It replaces the sentence before at once. */
  readonly isMajor: boolean;
}

/** The most important difference between two frames of a run. Undefined if there is none. */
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
  const added = cuts.filter(([from, to]) => !isCut(before.cuts, from, to));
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
  return hasChanged ? `${id} goes from ${old.state.role.word} to ${state.role.word}.` : undefined;
}

function newOutput(old: FrameNode, { id, state: { outputs } }: FrameNode): string | undefined {
  const isNew = outputs.length > 0 && outputs.join('\n') !== old.state.outputs.join('\n');
  return isNew ? `${id} reports “${outputs.at(-1)}”.` : undefined;
}
