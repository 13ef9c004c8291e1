/** With `--reporter verbose`, this lists the points that `solutions/README.md` sums up. */
import { describe } from 'vitest';
import { listLabs } from '../../grading/loader/labs.ts';
import { predictionTests } from './prediction.fixture.ts';

describe.for(listLabs().filter(({ reference }) => reference))('$id', ({ id }) => predictionTests(id));
