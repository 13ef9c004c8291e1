/** The rules of a part's storms, adapted to the worlds of the sweeps. */
import type { AnyProperty } from '#course';
import * as raft from '#lab/07-raft-membership';

/** For a world that never heals, or has no whole cluster that could recover. */
export const whileItLasts = (rules: readonly AnyProperty[]) => rules.filter(({ kind }) => kind !== 'eventually');

/** With the deadline for an answer, which holds however the followers behave. */
export const withAnswers = (rules: readonly AnyProperty[]) => [...rules, raft.openRequestsAnswered(raft.changesMade)];
