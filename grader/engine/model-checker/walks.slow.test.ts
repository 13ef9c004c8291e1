import { describe } from 'vitest';
import { labFolders } from '../../grading/loader/labs.ts';
import { knownPrograms } from '../../grading/loader/read-program.ts';
import { walkTests } from './walks.fixture.ts';

describe.for(labFolders())('%s', (lab) => walkTests(lab, knownPrograms(lab)));
