/** Models whose counts of distinct states are published: the model checker finds exactly those. */
import { expect, test } from 'vitest';
import { modelProgram } from '#dev/models/program';
import { twoPhase } from '#dev/models/two-phase';
import { anyJson } from '../../grading/codec/codec.ts';
import type { ProtocolCodecs } from '../simulator/effects.ts';
import { explore } from './explore.ts';
import type { WorldModel } from './model.ts';
import { LocalStates } from './nodes/local-states.ts';

const codecs = { request: anyJson, output: anyJson, status: anyJson };
const protocol: ProtocolCodecs = { message: anyJson, json: anyJson, roles: { rm: codecs, tm: codecs } };
const program = modelProgram(twoPhase, { rm: 'ResourceManager', tm: 'TransactionManager' });
const bounds = { stepsMax: 1e6, effectsMax: 1e4 };

function twoPhaseCounts(resourceManagers: number) {
  const rms = Array.from({ length: resourceManagers }, (_, i) => `rm${i + 1}`);
  const nodes = [...rms.map((id) => ({ id, role: 'rm', options: { tm: 'tm' } })), { id: 'tm', role: 'tm' }];
  const model: WorldModel = { nodes, network: 'set', properties: [] };
  const nodeRunner = new LocalStates({ nodes, protocol, bounds }, program);
  const { states, depth, end } = explore(model, protocol, nodeRunner);
  return { states, depth, end: end.kind };
}

// TLA+ examples, transaction_commit/TwoPhase.tla, checked with TLC; the depth there counts states, not steps.
test.each([
  [3, 288, 11],
  [5, 8832, 17],
])('TwoPhase, %i resource managers: %i states', (resourceManagers, states, depth) => {
  expect(twoPhaseCounts(resourceManagers)).toEqual({ states, depth: depth - 1, end: 'exhausted' });
});
