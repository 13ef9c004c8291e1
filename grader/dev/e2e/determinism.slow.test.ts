import { describe } from 'vitest';
import { majors } from '#dev/other-node';
import type { Test } from '../../grading/course/suite.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import type { Variant } from '../../grading/loader/variants.ts';
import { otherMachineTests, repeatedRunTests, skeletonAndSolution, variantCases } from './determinism.fixture.ts';

const effort = { seeds: 8, states: 5000, runs: 2 };

/** The kind of the test, its protocol, and the kind of the rule: "storm mutex always". */
function kindOf(test: Test, { breaks }: Variant): string {
  if (!('properties' in test)) return test.kind;
  const rule = test.properties.find(({ id }) => id === breaks);
  return `${test.kind} ${test.protocol.id} ${rule?.kind ?? 'own rule'}`;
}

describe.for(labFolders())('%s', async (lab) => {
  repeatedRunTests(lab, [...skeletonAndSolution, ...(await variantCases(lab, kindOf))], effort);
});

otherMachineTests(majors, effort);
