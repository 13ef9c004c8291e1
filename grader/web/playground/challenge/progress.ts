/** What a browser remembers about each challenge. */

export interface ChallengeRecord {
  /** The game in progress. */
  readonly moves: readonly string[];
  /** The shortest win so far. Its moves are kept so that it can be checked after the challenge has changed. */
  readonly best: readonly string[] | undefined;
  /** Whether there has been a win, even one whose moves no longer win because the challenge has changed. */
  readonly hasWon: boolean;
  /** Whether a fix of its flawed lines has passed all checks. */
  readonly isFixed: boolean;
  /** What the player has written in place of those lines. */
  readonly draft?: string;
}

interface Storage {
  getItem(key: string): string | null;
  setItem(key: string, value: string): void;
}

const movesIn = (value: unknown): string[] | undefined =>
  Array.isArray(value) && value.every((it) => typeof it === 'string') ? value : undefined;

export const countOfMoves = ({ length }: readonly string[]): string => (length === 1 ? '1 move' : `${length} moves`);

export class ChallengeProgress {
  private readonly storage: () => Storage;
  private readonly key: string;

  /** `storage` throws if the browser blocks it. `site`: the site's path, because courses may share a host. */
  constructor(storage: () => Storage, site: string, id: string) {
    this.storage = storage;
    this.key = `lockstep-challenge ${site} ${id}`;
  }

  /** A record that is missing or unreadable counts as empty. */
  read(): ChallengeRecord {
    try {
      const { moves, best, hasWon, isFixed, draft } = JSON.parse(this.storage().getItem(this.key) ?? '{}');
      const win = { best: movesIn(best), hasWon: hasWon === true || movesIn(best) !== undefined };
      const fix = { isFixed: isFixed === true, ...(typeof draft === 'string' && { draft }) };
      return { moves: movesIn(moves) ?? [], ...win, ...fix };
    } catch {
      return { moves: [], best: undefined, hasWon: false, isFixed: false };
    }
  }

  /** Returns false if the browser refuses. It reads the record again, because another tab may have won meanwhile. */
  save(moves: readonly string[], isWon: boolean): boolean {
    const { best, ...rest } = this.read();
    const isBest = isWon && (best === undefined || moves.length < best.length);
    return this.write({ ...rest, moves, best: isBest ? moves : best });
  }

  saveDraft(draft: string): void {
    this.write({ ...this.read(), draft });
  }

  saveFixed(): void {
    this.write({ ...this.read(), isFixed: true });
  }

  /** The win still counts, but the next one is the best, however long it is. */
  forgetBest(): void {
    this.write({ ...this.read(), best: undefined });
  }

  private write(record: ChallengeRecord): boolean {
    try {
      this.storage().setItem(this.key, JSON.stringify(record));
      return true;
    } catch {
      return false;
    }
  }
}
