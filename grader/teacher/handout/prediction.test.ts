import { describe } from 'vitest';
import { predictionTests } from './prediction.fixture.ts';

describe('00-warm-up', () => predictionTests('00-warm-up', 'alternative one-timer'));
