import { describe } from 'vitest';
import { predictionTests } from './prediction.fixture.ts';

const lab = '04-single-decree-paxos';

// Its learner asks as soon as it boots. In the student copy, that learner also stands in for ours, which waits.
describe(lab, () => predictionTests(lab, 'alternative takes-liberties'));
