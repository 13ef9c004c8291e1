import { test } from 'vitest';
import { expectLegalPeers } from './liberties.fixture.ts';

test.each([
  '04-single-decree-paxos',
  '05-raft-election',
  '06-raft-replication',
  '07-raft-membership',
  '08-redis',
  '09-mapreduce-gfs-bigtable',
])('the peers of lab %s stay legal without their liberties', (lab) => expectLegalPeers(lab, 25));
