import { describe } from 'vitest';
import { labsWithModelChecks, modelCheckTests } from './model-checks.fixture.ts';

describe.for(labsWithModelChecks)('%s', (lab) => modelCheckTests(lab));
