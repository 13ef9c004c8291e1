import { describe } from 'vitest';
import { secondMajor } from '#dev/other-node';
import { otherMachineTests, repeatedRunTests, skeletonAndSolution, variantCases } from './determinism.fixture.ts';

/** Together, these have every kind of test. The slow test covers all labs. */
const labs = ['00-warm-up', '01-lamport-clock', '03-gossip', '05-raft-election'];

describe.for(labs)('%s', async (lab) => {
  const whole = ['00-warm-up', '01-lamport-clock'].includes(lab) ? skeletonAndSolution : [];
  repeatedRunTests(lab, [...whole, ...(await variantCases(lab))]);
});

otherMachineTests([secondMajor]);
