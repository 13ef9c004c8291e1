import { Node, type NodeId } from '#contract';
import type { Entry, MailMessage, RumourMessage, RumourOptions } from '../messages.ts';

type Message = MailMessage | RumourMessage;

export type ScriptedRequest =
  | { readonly type: 'send'; readonly to: NodeId; readonly message: Message }
  /** From now on, these are its hot rumours. */
  | { readonly type: 'hot'; readonly entries: Entry[] };

/**
 * A scripted site: it sends what the test tells it to, and answers rumours. It ignores checksums, because only your
 * program knows what they mean. Do not change this file. You do not hand it in.
 */
export class Scripted extends Node<Message, ScriptedRequest, never, RumourOptions> {
  private hot: Entry[] = [];
  /** By key: the latest time that it has sent or received. */
  private readonly times = new Map<string, number>();

  override onRequest(request: ScriptedRequest): void {
    if (request.type === 'hot') this.hot = request.entries;
    else this.tell(request.to, request.message);
  }

  override onMessage(from: NodeId, message: Message): void {
    if (message.type !== 'rumours') return;
    if (message.pull && this.hot.length > 0) this.tell(from, { type: 'rumours', entries: this.hot, pull: false });
    // Even if an entry is news to this object, the site that it plays may have heard it from a third.
    const entries = message.entries.map((entry) => {
      return { key: entry.key, stamp: entry.stamp, needed: this.learn(entry) && this.random() < 0.6 };
    });
    if (this.options.lose.feedback && entries.length > 0) this.send(from, { type: 'feedback', entries });
  }

  private tell(to: NodeId, message: Message): void {
    if (message.type === 'rumours') for (const entry of message.entries) this.learn(entry);
    this.send(to, message);
  }

  /** Returns whether the entry was news. */
  private learn({ key, stamp }: Entry): boolean {
    const isNews = stamp.time > (this.times.get(key) ?? -1);
    if (isNews) this.times.set(key, stamp.time);
    return isNews;
  }

  get status(): null {
    return null;
  }
}
