/** Turns the messages of a run into those of a scene. */
import type { Json, NodeId } from '#contract';
import { eventOf, type Ref } from '../../engine/trace/events.ts';
import { short } from '../../engine/trace/short.ts';
import type { Phrase } from '../../engine/trace/stage.ts';
import type { SentMessage } from '../../engine/trace/traffic.ts';

/** In characters. */
const RAW_MAX = 400;

export interface Envelope {
  readonly key: string;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly phrase: Phrase;
  readonly raw: string;
}

export type PhraseFor = (message: Json, sent: Ref) => Phrase;

/** The copies of one message get different keys. */
export function envelopesOf(messages: readonly SentMessage[], phraseFor: PhraseFor): Envelope[] {
  const copies = new Map<Ref, number>();
  return messages.map(({ sent, from, to, message }) => {
    const copy = (copies.get(sent) ?? 0) + 1;
    copies.set(sent, copy);
    return { key: `${sent} ${copy}`, from, to, phrase: phraseFor(message, sent), raw: short(message, RAW_MAX) };
  });
}

/** Messages that a violation blames may have arrived long ago, so each says when it was sent. */
export const blamedEnvelopes = (messages: readonly SentMessage[], phraseFor: PhraseFor) =>
  envelopesOf(messages, phraseFor).map((it, place) => ({
    ...it,
    note: `sent in #${eventOf(messages[place]?.sent ?? 0)}`,
  }));
