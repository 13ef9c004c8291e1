/** The words on the stage for this chapter's challenge. */
import { asSeats, type StageDescription } from '#course';
import type { Done, Message, Request } from './registers.ts';

const replicas = ['a', 'b'];

/** Only the client writes, and its request has the id c1. */
export const stage: StageDescription = {
  fields({ role, status, requests, outputs, received }) {
    if (role === 'replica') return [{ label: 'x', memory: `${status.x}` }];
    if (role === 'client')
      return [{ label: 'waits for', memory: requests.length > outputs.length ? 'its write' : 'nothing' }];
    const acknowledged = received.filter(({ message }) => message.type === 'done').map(({ from }) => from);
    return [{ label: 'applied by', memory: asSeats(acknowledged, replicas.length) }];
  },
  message(message: Message) {
    if (message.type === 'read') return `Read ${message.key}`;
    if (message.type === 'done') return message.id === 'c1' ? 'Done' : `${message.key} is ${message.value}`;
    return `${message.type === 'write' ? 'Write' : 'Apply'} ${message.key} = ${message.value}`;
  },
  request: (request: Request) =>
    request.type === 'read' ? `Read ${request.key}` : `Write ${request.key} = ${request.value}`,
  output: ({ id, key, value }: Done) => `${id === 'c1' ? 'wrote' : 'read'} ${key} = ${value}`,
};
