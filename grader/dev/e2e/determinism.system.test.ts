import { describe } from 'vitest';
import { secondMajor } from '#dev/other-node';
import { labFolders } from '../../grading/loader/labs.ts';
import { otherMachineTests, repeatedRunTests, skeletonAndSolution, variantCases } from './determinism.fixture.ts';

describe.for(labFolders())('%s', async (lab) => {
  const whole = lab === '01-lamport-clock' ? skeletonAndSolution : [];
  repeatedRunTests(lab, [...whole, ...(await variantCases(lab))]);
});

otherMachineTests([secondMajor]);
