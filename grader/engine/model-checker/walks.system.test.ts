import { describe } from 'vitest';
import { labFolders } from '../../grading/loader/labs.ts';
import { walkTests } from './walks.fixture.ts';

describe.for(labFolders())('%s', (lab) => walkTests(lab, [{ kind: 'solution' }]));

describe('a program that indexes a long backlog', () =>
  walkTests('01-lamport-clock', [{ kind: 'alternative', id: 'wake-lists' }]));
