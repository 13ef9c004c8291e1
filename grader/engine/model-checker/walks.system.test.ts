import { describe } from 'vitest';
import { walkTests } from './walks.fixture.ts';

/** The slow test covers every known program of every lab. */
const labs = ['01-lamport-clock', '04-single-decree-paxos', '05-raft-election'];

describe.for(labs)('%s', (lab) => walkTests(lab, [{ kind: 'solution' }]));

describe('a program that indexes a long backlog', () =>
  walkTests('01-lamport-clock', [{ kind: 'alternative', id: 'wake-lists' }]));
