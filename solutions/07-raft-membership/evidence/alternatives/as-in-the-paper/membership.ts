import type { NodeId } from '#contract';
import type { Change, Configuration } from '../../../messages.ts';
import { membersOf } from './configuration.ts';

/** A round of catching up (thesis §4.2.1). It ends when RPCs after `afterRound` show `newVoters` to have `upTo`. */
export type CatchUp = {
  stage: 'catchUp';
  id: number;
  configuration: Configuration;
  newVoters: NodeId[];
  upTo: number;
  afterRound: number;
  startedAt: number;
};

/** The operator's request that a leader is working on. */
export type Task = CatchUp | { stage: 'appended'; id: number } | { stage: 'transfer'; id: number; target: NodeId };

/** The configuration that starts a change (thesis §4.1, §4.3), or null if it is invalid. `current` is not joint. */
export function configurationAfter(current: Configuration, change: Change): Configuration | null {
  const { voters, learners } = current;
  const members = membersOf(current);
  if (change.type === 'reconfigure') {
    const next = change.voters;
    const same = next.length === voters.length && next.every((id) => voters.includes(id));
    if (next.length === 0 || same || !next.every((id) => members.includes(id))) return null;
    return { voters, next, learners: learners.filter((id) => !next.includes(id)) };
  }
  const { server } = change;
  const without = (ids: NodeId[]) => ids.filter((id) => id !== server);
  switch (change.type) {
    case 'addLearner':
      if (members.includes(server)) return null;
      return { voters, next: null, learners: [...learners, server] };
    case 'promote':
      if (!learners.includes(server)) return null;
      return { voters: [...voters, server], next: null, learners: without(learners) };
    case 'remove':
      if (!members.includes(server) || without(voters).length === 0) return null;
      return { voters: without(voters), next: null, learners: without(learners) };
  }
}
