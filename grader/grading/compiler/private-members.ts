/**
 * Lets the grader read `#private` fields, which only code inside their class can do. The members themselves are left
 * alone, so they mean what they always do. A class with the field `#n` gets the block
 *
 *   static { $lockstep.registerPrivateFields(this, (it) => [#n in it && ["#n", it.#n]]) }
 */
import type { AnyNode } from 'acorn';
import type MagicString from 'magic-string';
import { keyName } from './syntax.ts';

export const isPrivateMember = (member: AnyNode): boolean => 'key' in member && member.key.type === 'PrivateIdentifier';

export function revealPrivateFields(node: AnyNode, text: MagicString): void {
  if (node.type !== 'ClassBody' || !node.body.some(isPrivateMember)) return;
  const names = node.body
    .filter((member) => member.type === 'PropertyDefinition')
    .filter(isPrivateMember)
    .map(keyName);
  const fields = names.map((name) => `${name} in it&&["${name}",it.${name}]`);
  text.appendLeft(node.start + 1, `static{$lockstep.registerPrivateFields(this,(it)=>[${fields.join(',')}])}`);
}
