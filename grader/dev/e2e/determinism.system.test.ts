import { describe } from 'vitest';
import { secondMajor } from '#dev/other-node';
import { otherMachineTests, repeatedRunTests, skeletonAndSolution, variantCases } from './determinism.fixture.ts';

/** With lab 00 in `determinism.test.ts`, these have every kind of test. The slow test covers all labs. */
const labs = ['01-lamport-clock', '03-gossip', '05-raft-election'];

describe.for(labs)('%s', async (lab) => {
  const whole = lab === '01-lamport-clock' ? skeletonAndSolution : [];
  repeatedRunTests(lab, [...whole, ...(await variantCases(lab))]);
});

otherMachineTests([secondMajor]);
