/** Keeps a student's work in the browser, or in memory if the browser refuses. */
import type { History } from './attempts.ts';

/** Each field has its own key, so that a move in a second tab cannot overwrite a win or a sentence. */
export class SavedWork {
  private readonly code: string;
  private readonly unsaved = new Map<string, string>();

  /** All files opened from disk may share one storage. The exam's `code` keeps students and rounds apart. */
  constructor(code: string) {
    this.code = code;
    this.write('opened', 'yes'); // so that the warning appears before there is anything to lose
  }

  get isBlocked(): boolean {
    return this.unsaved.size > 0;
  }

  read(field: string): string {
    try {
      return this.unsaved.get(field) ?? localStorage.getItem(this.storageKey(field)) ?? '';
    } catch {
      return '';
    }
  }

  write(field: string, text: string): void {
    try {
      localStorage.setItem(this.storageKey(field), text);
      this.unsaved.delete(field);
    } catch {
      this.unsaved.set(field, text);
    }
  }

  readMoves(field: string): string[] {
    return this.read(field).split('\n').filter(Boolean);
  }

  writeMoves(field: string, moves: readonly string[]): void {
    this.write(field, moves.join('\n'));
  }

  readHistory(field: string): History {
    return JSON.parse(this.read(field) || '[]');
  }

  addToHistory(field: string, steps: History): void {
    if (steps.length > 0) this.write(field, JSON.stringify([...this.readHistory(field), ...steps]));
  }

  private storageKey(field: string): string {
    return `lockstep exam ${this.code} ${field}`;
  }
}
