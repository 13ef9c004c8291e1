/** For tests of the explorer: searches a model program with the explorer and with the plain search. */
import type { AnyProperty } from '../checkers/property.ts';
import { type Exploration, explore } from '../explorer/explore.ts';
import type { Model } from '../explorer/model.ts';
import { modelProgram } from '../explorer/models/program.ts';
import { LocalStates } from '../explorer/nodes/local-states.ts';
import type { NodeAnswerer } from '../explorer/nodes/node-answerer.ts';
import { type PlainResult, plainSearch } from '../explorer/plain/plain-search.ts';
import type { SmallProgram } from '../explorer/small-worlds.fixture.ts';
import { SharedNode } from '../simulator/current-node.ts';
import type { ProtocolCodecs } from '../simulator/effects.ts';
import { anyJson } from './codec/index.ts';

export function protocolOf({ roles }: SmallProgram): ProtocolCodecs {
  const codecs = { request: anyJson, output: anyJson, status: anyJson };
  return {
    message: anyJson,
    json: anyJson,
    roles: Object.fromEntries(Object.keys(roles).map((role) => [role, codecs])),
  };
}

export function answeringOf(model: Model, program: SmallProgram): LocalStates {
  const setting = { nodes: model.nodes, protocol: protocolOf(program), bounds: { stepsMax: 1e6, effectsMax: 1e4 } };
  return new LocalStates(setting, modelProgram(program.make, program.roles));
}

export const exploreModel = (
  model: Model,
  program: SmallProgram,
  answering: NodeAnswerer = answeringOf(model, program),
): Exploration => explore(model, protocolOf(program), answering);

export function plainly(model: Model, { make, roles }: SmallProgram, statesMax?: number): PlainResult {
  const made = make(SharedNode);
  const classes = Object.fromEntries(Object.entries(roles).map(([role, name]) => [role, made[name]]));
  return plainSearch(model, classes as Parameters<typeof plainSearch>[1], statesMax === undefined ? {} : { statesMax });
}

const lengths = (broken: Iterable<readonly [AnyProperty, number]>) =>
  Object.fromEntries([...broken].map(([{ id }, steps]) => [id, steps] as const).sort(([a], [b]) => (a < b ? -1 : 1)));
const ids = (properties: Iterable<AnyProperty>) => [...properties].map(({ id }) => id).sort();

/** The result of either search, in a form that can be compared. */
export interface Said {
  readonly states: number;
  readonly depth: number;
  readonly resting: number;
  readonly crashes: number;
  readonly broken: { readonly [id: string]: number };
  readonly reached: readonly string[];
  readonly missed: readonly string[];
  readonly threw: number | undefined;
}

export const saidBy = ({ states, depth, resting, crashes, broken, reached, missed, end }: Exploration): Said => ({
  states,
  depth,
  resting,
  crashes,
  broken: lengths(broken.map(({ property, steps }) => [property, steps.filter(({ kind }) => kind !== 'boot').length])),
  reached: ids(reached),
  missed: missed.map(({ what }) => what),
  threw: end.kind === 'threw' ? end.steps.length : undefined,
});

export const saidPlainly = ({ broken, reached, missed, ...rest }: PlainResult): Said => ({
  ...rest,
  broken: lengths(broken),
  reached: ids(reached),
  missed: missed.map(({ what }) => what),
});
