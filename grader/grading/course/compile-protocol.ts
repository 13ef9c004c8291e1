/**
 * Compiles the schemas of a protocol. The guest and the judge each compile their own, since neither trusts the other.
 */
import type { TSchema } from '@sinclair/typebox';
import type { ProtocolCodecs, RoleCodecs } from '#engine';
import { anyJson, compileCodec } from '../codec/index.ts';
import type { Protocol } from './suite.ts';

const compiled = new WeakMap<Protocol, ProtocolCodecs>();

export function compileProtocol(protocol: Protocol): ProtocolCodecs {
  const codecs = compiled.get(protocol) ?? codecsOf(protocol);
  compiled.set(protocol, codecs);
  return codecs;
}

/** Not cached. `sizeMax`: as for `compileCodec`. A real cluster has larger values than a simulated one. */
export function codecsOf(protocol: Protocol, sizeMax?: number): ProtocolCodecs {
  const roles: Record<string, RoleCodecs> = {};
  for (const [name, role] of Object.entries(protocol.roles)) {
    roles[name] = {
      request: compileCodec(role.request, 'request', sizeMax),
      output: compileCodec(role.output, 'output', sizeMax),
      status: compileCodec(role.status, 'status', sizeMax),
    };
  }
  const json = sizeMax === undefined ? anyJson : compileCodec({} as TSchema, 'value', sizeMax);
  return { message: compileCodec(protocol.message, 'message', sizeMax), json, roles };
}
