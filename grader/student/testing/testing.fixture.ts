import { Node } from '#contract';
import type { AnyNode, NodeClass } from './node.ts';

/** What a test would import from the student's file. Only the name is used. */
export const classNamed = (name: string): NodeClass<AnyNode> =>
  Object.defineProperty(class extends Node<unknown, unknown, unknown> {}, 'name', { value: name });
