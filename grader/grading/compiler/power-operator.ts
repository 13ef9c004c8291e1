/** `**` and `**=`: engines round differently, so both become a call to the course's own `pow`. */
import type { AnyNode } from 'acorn';
import type MagicString from 'magic-string';

export function rewritePow(node: AnyNode, text: MagicString): void {
  if (node.type === 'BinaryExpression' && node.operator === '**' && node.left.type !== 'PrivateIdentifier') {
    text.appendRight(node.start, '$lockstep_pow(');
    text.update(node.left.end, node.right.start, ', ');
    text.prependLeft(node.end, ')');
  }
  if (node.type !== 'AssignmentExpression' || node.operator !== '**=') return;
  const { left, right } = node;
  const target = text.original.slice(left.start, left.end);
  if (isSimple(left)) {
    text.update(left.end, right.start, ` = $lockstep_pow(${target}, `);
    text.prependLeft(node.end, ')');
  } else if (left.type === 'MemberExpression') {
    // The object and the key are evaluated once, and the old value is read before the exponent is evaluated.
    const { object, property, computed } = left;
    const owner = object.type === 'Super' ? 'super' : 'object';
    const member = computed ? `${owner}[key]` : `${owner}.${text.original.slice(property.start, property.end)}`;
    if (object.type === 'Super') text.update(object.start, object.end, 'null');
    text.appendRight(
      left.start,
      `((object, key, base = ${member}) => (power) => ${member} = $lockstep_pow(base, power))(`,
    );
    if (computed) {
      text.update(object.end, property.start, ', (');
      text.update(property.end, right.start, '))(');
    } else text.update(object.end, right.start, ')(');
    text.prependLeft(node.end, ')');
  }
}

function isSimple(node: AnyNode): boolean {
  if (node.type === 'Identifier') return true;
  if (node.type !== 'MemberExpression' || node.computed) return false;
  return node.object.type === 'ThisExpression' || node.object.type === 'Super' || node.object.type === 'Identifier';
}
