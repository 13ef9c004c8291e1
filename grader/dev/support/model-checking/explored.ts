/** For tests of the model checker: searches a model program with the model checker and with the reference search. */
import type { AnyProperty } from '../../../engine/checkers/property.ts';
import { explore, type ModelCheck } from '../../../engine/model-checker/explore.ts';
import type { WorldModel } from '../../../engine/model-checker/model.ts';
import { LocalStates } from '../../../engine/model-checker/nodes/local-states.ts';
import type { NodeRunner } from '../../../engine/model-checker/nodes/node-runner.ts';
import { SharedNode } from '../../../engine/simulator/current-node.ts';
import type { ProtocolCodecs } from '../../../engine/simulator/effects.ts';
import { anyJson } from '../../../grading/codec/codec.ts';
import { modelProgram } from '../models/program.ts';
import type { ReferenceClasses } from '../reference-checker/reference-node.ts';
import { type ReferenceResult, referenceSearch } from '../reference-checker/reference-search.ts';
import type { SmallProgram } from './small-worlds.ts';

export function protocolOf({ roles }: SmallProgram): ProtocolCodecs {
  const codecs = { request: anyJson, output: anyJson, status: anyJson };
  return {
    message: anyJson,
    json: anyJson,
    roles: Object.fromEntries(Object.keys(roles).map((role) => [role, codecs])),
  };
}

export function nodeRunnerOf(model: WorldModel, program: SmallProgram): LocalStates {
  const setting = { nodes: model.nodes, protocol: protocolOf(program), bounds: { stepsMax: 1e6, effectsMax: 1e4 } };
  return new LocalStates(setting, modelProgram(program.make, program.roles));
}

export const exploreModel = (
  model: WorldModel,
  program: SmallProgram,
  nodeRunner: NodeRunner = nodeRunnerOf(model, program),
): ModelCheck => explore(model, protocolOf(program), nodeRunner);

export function exploreReference(
  model: WorldModel,
  { make, roles }: SmallProgram,
  statesMax?: number,
): ReferenceResult {
  const made = make(SharedNode);
  const classes = Object.fromEntries(Object.entries(roles).map(([role, name]) => [role, made[name]]));
  const limits = statesMax === undefined ? {} : { statesMax };
  return referenceSearch(model, classes as ReferenceClasses, limits); // `roles` names only node classes
}

const lengths = (violated: Iterable<readonly [AnyProperty, number]>) =>
  Object.fromEntries([...violated].map(([{ id }, steps]) => [id, steps] as const).sort(([a], [b]) => (a < b ? -1 : 1)));
const ids = (properties: Iterable<AnyProperty>) => [...properties].map(({ id }) => id).sort();

/** The result of either search, in a form that can be compared. */
export interface SearchSummary {
  readonly states: number;
  readonly depth: number;
  readonly resting: number;
  readonly crashes: number;
  readonly violated: { readonly [id: string]: number };
  readonly reached: readonly string[];
  readonly missed: readonly string[];
  readonly threw: number | undefined;
}

export const summariseSearch = ({
  states,
  depth,
  resting,
  crashes,
  violated,
  reached,
  missed,
  end,
}: ModelCheck): SearchSummary => ({
  states,
  depth,
  resting,
  crashes,
  violated: lengths(
    violated.map(({ property, steps }) => [property, steps.filter(({ kind }) => kind !== 'boot').length]),
  ),
  reached: ids(reached),
  missed: missed.map(({ what }) => what),
  threw: end.kind === 'threw' ? end.steps.length : undefined,
});

export const summariseReference = ({ violated, reached, missed, ...rest }: ReferenceResult): SearchSummary => ({
  ...rest,
  violated: lengths(violated),
  reached: ids(reached),
  missed: missed.map(({ what }) => what),
});
