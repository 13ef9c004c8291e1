/** Reads the file that describes a cluster across machines. Every member of the cluster uses the same file. */
import { randomBytes } from 'node:crypto';
import { type Static, Type } from '@sinclair/typebox';
import type { NodeId } from '#contract';
import { REFUSED } from '../engine/base/codec.ts';
import { compileCodec } from '../grading/codec/codec.ts';
import { UsageError } from '../grading/course/errors.ts';
import { readText } from '../grading/loader/read-text.ts';
import { reasonOf } from '../grading/loader/text-file.ts';
import { type Options, SERVERS_MAX } from './plan.ts';
import type { Address } from './wire.ts';

const Fields = Type.Object(
  {
    name: Type.String({ pattern: '^[a-z0-9-]{1,40}$' }),
    lab: Type.String({ minLength: 1 }),
    part: Type.Optional(Type.String({ pattern: '^[A-Z]$' })),
    servers: Type.Integer({ minimum: 1, maximum: SERVERS_MAX }),
    addresses: Type.Record(Type.String(), Type.String()),
    secret: Type.Optional(Type.String()),
    options: Type.Optional(Type.Record(Type.String(), Type.Unsafe<Options[string]>({}))),
  },
  { additionalProperties: false },
);

export type ClusterFile = Omit<Static<typeof Fields>, 'addresses'> & {
  readonly addresses: { readonly [node: NodeId]: Address };
};

const SECRET_MIN = 16;

const example = `{ "name": "our-class", "lab": "07", "servers": 3,
  "addresses": { "s1": "127.0.0.1:7401", "s2": "127.0.0.1:7402", "s3": "127.0.0.1:7403" } }`;

const isLoopback = (host: string): boolean => /^(localhost|::1|127(\.\d{1,3}){3})$/.test(host);

/** `label`: its name in messages. `listen`: the host to listen on, if not the node's own. Throws a UsageError. */
export function readClusterFile(path: string, label: string, listen: string | undefined): ClusterFile {
  const refuse = (why: string): never => {
    throw new UsageError(`The cluster file ${label} ${why}. It should look like this:\n${example}`);
  };
  const file = readText(path);
  if (file.kind !== 'text') return refuse(file.kind === 'missing' ? 'does not exist' : reasonOf(file));
  let json: unknown;
  try {
    json = JSON.parse(file.text);
  } catch {
    refuse('is not valid JSON: look for a missing or extra comma or quote');
  }
  const codec = compileCodec(Fields, 'file');
  if (codec.copy(json) === REFUSED) refuse(`is not valid: ${codec.refusal(json)}`);
  const fields = json as Static<typeof Fields>; // checked above
  const addresses = Object.entries(fields.addresses).map(([node, text]) => {
    const [, bracketed, plain, port] = /^(?:\[([\da-f:]+)\]|([\w.-]+)):(\d{1,5})$/i.exec(text) ?? [];
    if (!(Number(port) >= 1 && Number(port) <= 65535)) refuse(`gives ${node} the address "${text}", not HOST:PORT`);
    return [node, { host: bracketed ?? plain ?? '', port: Number(port) }] as const;
  });
  const owners = new Map<string, NodeId>();
  for (const [node, { host, port }] of addresses) {
    if (/^(0\.0\.0\.0|::)$/.test(host)) refuse(`gives ${node} the host ${host}, at which no peer can reach it`);
    const address = `${host.toLowerCase().replace(/^localhost$/, '127.0.0.1')}:${port}`;
    if (owners.has(address)) refuse(`gives ${owners.get(address)} and ${node} the same address`);
    owners.set(address, node);
  }
  const outside = [...addresses.map(([, { host }]) => host), listen ?? '::1'].find((host) => !isLoopback(host));
  const lacksSecret = fields.secret === undefined && outside !== undefined;
  const hasShortSecret = fields.secret !== undefined && fields.secret.length < SECRET_MIN;
  if (lacksSecret || hasShortSecret)
    throw new UsageError(
      `${outside === undefined ? '' : `Other machines can reach ${outside}. `}The cluster file ${label} needs a ` +
        `secret of at least ${SECRET_MIN} characters. Use this line, and share the file only within your group:\n` +
        `  "secret": "${randomBytes(16).toString('hex')}",`,
    );
  return { ...fields, addresses: Object.fromEntries(addresses) };
}
