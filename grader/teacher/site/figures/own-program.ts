/** A program that consists of a chapter's own classes, for a figure or a challenge. */
import type { TSchema } from '@sinclair/typebox';
import type { LiveProgram } from '../../../engine/simulator/live-backend.ts';
import type { Protocol } from '../../../grading/course/suite.ts';

export type Roles = { readonly [role: string]: new () => object };

/** A chapter's classes need no schemas: any JSON data may be sent. `classes`: role → the name of its class. */
export function untypedProtocol(classes: { readonly [role: string]: string }): Protocol {
  const any = {} as TSchema; // the empty schema
  const roleOf = (name: string) => ({ file: 'figure', export: name, request: any, output: any, status: any });
  const roles = Object.fromEntries(Object.entries(classes).map(([role, name]) => [role, roleOf(name)]));
  return { id: 'figure', message: any, roles };
}

export function ownProgram(roles: Roles): { protocol: Protocol; live: LiveProgram } {
  const each = <T>(of: (role: string, Class: new () => object) => T) =>
    Object.fromEntries(Object.entries(roles).map(([role, Class]) => [role, of(role, Class)]));
  const protocol = untypedProtocol(each((role) => role));
  const exports = { figure: each((_, Class) => withStatus(Class)) };
  const start = () => ({ exports, reset() {}, position: () => -1 });
  return { protocol, live: { start, classes: protocol.roles, where: () => undefined } };
}

/** The simulator asks every node for its status, but a figure's client may have nothing to show. */
const withStatus = (Class: new () => object) =>
  'status' in Class.prototype
    ? Class
    : class extends Class {
        constructor() {
          super();
          if (!('status' in this)) Object.assign(this, { status: {} });
        }
      };
