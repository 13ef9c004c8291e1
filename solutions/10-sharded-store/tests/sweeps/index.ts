/** Lab 10's sweeps. */
import type { Test } from '#course';
import { lastingConditions } from './lasting-conditions.ts';
import { deposedLeaders } from './on-raft.ts';
import { sizes } from './sizes.ts';
import { stalls } from './stalls.ts';

export const sweeps: readonly Test[] = [...sizes, ...stalls, ...lastingConditions, deposedLeaders];
