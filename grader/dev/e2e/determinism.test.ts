import { describe } from 'vitest';
import { repeatedRunTests, skeletonAndSolution, variantCases } from './determinism.fixture.ts';

const lab = '00-warm-up';

describe(lab, async () => repeatedRunTests(lab, [...skeletonAndSolution, ...(await variantCases(lab))]));
