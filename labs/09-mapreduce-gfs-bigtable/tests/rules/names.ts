/** How reports name things. Ids and rows such as "a" are always quoted, or they would read as part of the sentence. */
import { showValue } from '#course';
import type { Operation } from '../worlds/tablet-clients.ts';

export const showRecord = (id: string): string => `record ${showValue(id)}`;

export const showRow = (row: string): string => `row ${showValue(row)}`;

/** Without an article: `get of row "a"`. */
export function showOperation(operation: Operation): string {
  if (operation.type === 'compact') return 'compaction';
  const preposition = { put: 'to', get: 'of', delete: 'of', split: 'at' }[operation.type];
  return `${operation.type} ${preposition} ${showRow(operation.row)}`;
}
