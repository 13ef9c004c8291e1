/** Lab 10's sweeps. */
import type { Test } from '#course';
import { lastingConditions } from './lasting-conditions.ts';
import { requests } from './requests.ts';
import { stalls } from './stalls.ts';

export const sweeps: readonly Test[] = [...requests, ...stalls, ...lastingConditions];
