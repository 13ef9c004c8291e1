/** A failing run, as the likely causes of the election rules see it. They must hold in labs 06 and 07 too. */
import type { FailingRun, RanHandler } from '#course';
import type { RaftTypes } from '../protocol.ts';

export type Run = FailingRun<RaftTypes>;
export type Handler = RanHandler<RaftTypes>;
