import { describe } from 'vitest';
import { listLabs } from '../../loader/labs.ts';
import { shrinkTests } from './shrink-counterexample.fixture.ts';

describe.for(listLabs())('$id', ({ id }) => shrinkTests(id));
