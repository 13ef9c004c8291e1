import { describe } from 'vitest';
import { labsWithModelChecks, modelCheckTests } from './model-checks.fixture.ts';

/** Lab → variants that both a storm and a model check catch. The slow test takes all variants. */
const variants: { readonly [lab: string]: readonly string[] } = { '01-lamport-clock': ['queue-by-arrival'] };

describe.for(labsWithModelChecks)('%s', (lab) => modelCheckTests(lab, variants[lab] ?? []));
