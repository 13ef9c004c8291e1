import { describe } from 'vitest';
import { labFolders } from '#grading';
import { modelCheckTests } from './model-checks.fixture.ts';

describe.for(labFolders())('%s', (lab) => modelCheckTests(lab));
