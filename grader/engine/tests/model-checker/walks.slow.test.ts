import { describe } from 'vitest';
import { knownPrograms, labFolders } from '#grading';
import { walkTests } from './walks.fixture.ts';

describe.for(labFolders())('%s', (lab) => walkTests(lab, knownPrograms(lab)));
