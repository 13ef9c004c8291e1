import type { NodeId } from '#contract';
import type { Entry, RumourMessage, RumourOptions, RumourStatus, Stamp } from '../../../messages.ts';
import { ExchangingSite } from './anti-entropy.ts';

interface Rumour {
  readonly entry: Entry;
  /** The cycle in which this site heard it. The site is infective from the next one on. */
  readonly heard: number;
  counter: number;
  /** For each recipient in this cycle, whether it needed the update. */
  needed: boolean[];
}

/** §1.4, backed up with anti-entropy as in §1.5. */
export class RumourMongering extends ExchangingSite<RumourOptions> {
  private readonly hot = new Map<string, Rumour>();
  private cycles = 0;

  protected override update(id: string, fields: Omit<Entry, 'stamp'>): Entry {
    const entry = super.update(id, fields);
    this.infect(entry);
    return entry;
  }

  protected override write(entry: Entry): void {
    super.write(entry);
    this.hot.delete(entry.key);
  }

  private infect(entry: Entry): void {
    this.hot.set(entry.key, { entry, heard: this.cycles, counter: 0, needed: [] });
  }

  protected override cycle(): void {
    const { exchange, antiEntropy } = this.options;
    for (const rumour of this.hot.values()) this.maybeLoseInterest(rumour);
    this.cycles += 1;
    const entries = exchange === 'pull' ? [] : this.share();
    const pull = exchange !== 'push';
    if (pull || entries.length > 0) this.sendToSome({ type: 'rumours', entries, pull });
    if (antiEntropy !== null && this.cycles % antiEntropy === 0) super.cycle();
  }

  /** The note to table 3: the counter is reset if any recipient needed the update, and grows if none did. */
  private maybeLoseInterest(rumour: Rumour): void {
    const { lose } = this.options;
    const needed = rumour.needed.splice(0);
    if (needed.includes(true)) {
      rumour.counter = 0;
    } else if (needed.length > 0) {
      rumour.counter += 1;
      if (lose.by === 'counter' ? rumour.counter >= lose.k : this.random() < 1 / lose.k)
        this.hot.delete(rumour.entry.key);
    }
  }

  /** Returns the entries for one recipient. A blind site counts the contact regardless of the recipient. */
  private share(): Entry[] {
    const rumours = [...this.hot.values()].filter(({ heard }) => heard < this.cycles);
    if (!this.options.lose.feedback) for (const rumour of rumours) rumour.needed.push(false);
    return rumours.map(({ entry }) => entry);
  }

  override onMessage(from: NodeId, message: RumourMessage): void {
    if (message.type === 'rumours') {
      const answers = message.entries.map((entry) => this.hear(entry));
      if (this.options.lose.feedback && answers.length > 0) this.send(from, { type: 'feedback', entries: answers });
      const entries = message.pull ? this.share() : [];
      if (entries.length > 0) this.send(from, { type: 'rumours', entries, pull: false });
    } else if (message.type === 'feedback') {
      for (const { key, stamp, needed } of message.entries) this.rumourOf(key, stamp)?.needed.push(needed);
    } else {
      super.onMessage(from, message);
    }
  }

  private hear(entry: Entry) {
    const { key, stamp } = entry;
    if (this.resolve(entry)) this.infect(entry);
    return { key, stamp, needed: this.rumourOf(key, stamp)?.heard === this.cycles };
  }

  private rumourOf(key: string, { time, site }: Stamp): Rumour | undefined {
    const rumour = this.hot.get(key);
    return rumour?.entry.stamp.time === time && rumour.entry.stamp.site === site ? rumour : undefined;
  }

  get status(): RumourStatus {
    return { items: this.items, hot: [...this.hot.keys()] };
  }
}
