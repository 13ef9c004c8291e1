/**
 * Lab 09's cells. Only a chunkserver reports its state, and each design stores other things. So the tables derive a
 * node's phase from what it has sent and received, which means the same in every design.
 */
import { chunkCells } from './cells/chunks.ts';
import { jobCells } from './cells/jobs.ts';
import { tabletCells } from './cells/tablets.ts';

export const cells = [...jobCells, ...chunkCells, ...tabletCells];
