import { describe } from 'vitest';
import { labFolders } from '#grading';
import { modelCheckTests } from './model-checks.fixture.ts';

/** Lab → variants that both a storm and a model check catch. The slow test takes all variants. */
const variants: { readonly [lab: string]: readonly string[] } = { '01-lamport-clock': ['queue-by-arrival'] };

describe.for(labFolders())('%s', (lab) => modelCheckTests(lab, variants[lab] ?? []));
