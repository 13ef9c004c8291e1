/** Decides which messages get an envelope on the stage. The others are stacked at their receivers. */
import type { Scene, SceneMessage } from './scene.ts';

/** More than this many on one link, or beside one node in a column, are hard to tell apart. */
const IN_GROUP_MAX = 3;
const ENVELOPES_MAX = 30;

export interface Listing {
  /** All that the user can see or open, the blamed ones first and then the oldest. */
  readonly shown: readonly SceneMessage[];
  /** Those of them that get an envelope if there is room. */
  readonly drawn: readonly SceneMessage[];
  /** How many messages in flight a violation does not blame. */
  readonly otherCount: number;
}

/** A crowded link keeps its newest messages in view, because they show what the last move did. */
export function listMessages({ messages, nodes, blame }: Scene, isColumn: boolean, showsOthers: boolean): Listing {
  const hasNodes = ({ from, to }: SceneMessage) => [from, to].every((end) => nodes.some(({ id }) => id === end));
  const blamed = blame?.messages.filter(hasNodes) ?? [];
  const others = messages.filter((it) => hasNodes(it) && !blamed.some(({ key }) => key === it.key));
  const shown = blame === undefined || showsOthers ? [...blamed, ...others] : blamed;

  const isImportant = (it: SceneMessage) => blamed.includes(it) || it.move?.isSuggested || it.isSelected;
  const counts = new Map<string, number>();
  const chosen = new Set<SceneMessage>();
  for (const message of [...shown.filter(isImportant), ...shown.toReversed()]) {
    const group = JSON.stringify(isColumn ? message.to : [message.from, message.to]);
    const count = counts.get(group) ?? 0;
    if (chosen.has(message) || count >= IN_GROUP_MAX || chosen.size >= ENVELOPES_MAX) continue;
    counts.set(group, count + 1);
    chosen.add(message);
  }
  return { shown, drawn: shown.filter((it) => chosen.has(it)), otherCount: others.length };
}
