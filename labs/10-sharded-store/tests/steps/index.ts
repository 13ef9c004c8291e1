/** The checks of the lesson's steps. They earn no points, and tell you which step is next. Any design can pass them. */

import { commits } from './commits.ts';
import { moves } from './moves.ts';
import { movesAndFailovers } from './moves-and-failovers.ts';
import { oneShard } from './one-shard.ts';

export const stepChecks = [...oneShard, ...moves, ...commits, ...movesAndFailovers];
