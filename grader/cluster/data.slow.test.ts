import { testSlips } from './slips.fixture.ts';

testSlips(200);
