/** The words on the stage for this chapter's challenge. A call or a refusal is sealed with its incarnation number. */
import { asTerm, namedFields, type StageDescription, sealed } from '#course';

const messages: { readonly [type: string]: string } = { call: 'Pay', refused: 'Refused', result: 'Paid' };
const outputs: { readonly [type: string]: string } = {
  executed: 'payment made',
  succeeded: 'call succeeded',
  unknown: 'outcome unknown',
};

export const stage: StageDescription = {
  fields(node) {
    if (node.role === 'server')
      return namedFields(node, {
        incarnation: { show: asTerm },
        last: { label: 'remembers', show: (last) => (last === 0 ? 'no call' : `call ${last}`) },
      });
    return [
      { label: 'knows incarnation', memory: asTerm(node.status.incarnation) },
      { label: 'waits for', memory: node.status.waiting ? 'a result' : 'nothing' },
    ];
  },
  message: ({ type, incarnation }) => sealed(messages[type], incarnation),
  request: () => 'Pay',
  timer: () => 'Time out',
  output: ({ type }) => outputs[type],
};
