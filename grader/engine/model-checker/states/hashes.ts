/**
 * Hashes for fingerprints. A global state is a vector of numbers, one for each component; its fingerprint is the sum of
 * the components' hashes, in three lanes of 32 bits, so that a step updates it in place.
 */
import { finish, mix } from '../../base/draw.ts';
import { IntList } from './tables.ts';

export const LANES = 3;
const seeds = [0x243f6a88, 0x85a308d3, 0x13198a2e] as const; // π, as arbitrary constants

/** The hashes of one family of components (nodes' states, the workload's …), by number: three lanes each. */
export class Hashes {
  readonly lanes = new IntList(3 * 1024);
  private readonly family: number;

  constructor(family: number) {
    this.family = family;
  }

  /** Adds the hashes of the next component. */
  add(): void {
    const place = this.lanes.length / LANES;
    for (const seed of seeds) this.lanes.push(finish(mix(mix(seed, this.family), place)) | 0);
  }
}
