/**
 * Compiles the schemas of a protocol. The guest and the judge each compile their own, since neither trusts the other.
 */
import type { TSchema } from '@sinclair/typebox';
import type { Codec } from '../../engine/base/codec.ts';
import type { ProtocolCodecs, RoleCodecs } from '../../engine/simulator/effects.ts';
import { anyJson, compileCodec } from '../codec/codec.ts';
import type { Protocol } from './suite.ts';

const compiled = new WeakMap<Protocol, ProtocolCodecs>();

export function compileProtocol(protocol: Protocol): ProtocolCodecs {
  const codecs = compiled.get(protocol) ?? codecsOf(protocol);
  compiled.set(protocol, codecs);
  return codecs;
}

const bySchema = new WeakMap<TSchema, Map<string, Codec>>();

/** The protocols of a lab often share schemas. Sharing their codecs too means that V8 optimises each only once. */
function codecOf(schema: TSchema, name: string, sizeMax?: number): Codec {
  const known = bySchema.get(schema) ?? new Map<string, Codec>();
  const key = `${name} ${sizeMax}`;
  const codec = known.get(key) ?? compileCodec(schema, name, sizeMax);
  bySchema.set(schema, known.set(key, codec));
  return codec;
}

/** `sizeMax`: as for `compileCodec`. A real cluster has larger values than a simulated one. */
export function codecsOf(protocol: Protocol, sizeMax?: number): ProtocolCodecs {
  const roles: Record<string, RoleCodecs> = {};
  for (const [name, role] of Object.entries(protocol.roles)) {
    roles[name] = {
      request: codecOf(role.request, 'request', sizeMax),
      output: codecOf(role.output, 'output', sizeMax),
      status: codecOf(role.status, 'status', sizeMax),
    };
  }
  const json = sizeMax === undefined ? anyJson : compileCodec({} as TSchema, 'value', sizeMax);
  return { message: codecOf(protocol.message, 'message', sizeMax), json, roles };
}
