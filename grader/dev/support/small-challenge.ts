/** A small challenge that can have every kind of move. */
import type { Json, NodeId } from '#contract';
import { type Challenge, property, timersUpTo, Violation } from '#course';
import { Node } from '#figure';
import { definitionsOf } from '../../teacher/site/figures/challenge.ts';
import { ownProgram } from '../../teacher/site/figures/own-program.ts';
import { PlaygroundLab } from '../../web/playground/lab.ts';

type Message = { type: 'add'; amount: number } | { type: 'think' };

/** It sends several messages of one type at once, equal ones, and one to itself. */
export class Client extends Node<Message, Json, number> {
  override onRequest(): void {
    this.send(this.self, { type: 'think' });
  }
  override onMessage(): void {
    for (const amount of [2, 1, 1]) this.send('s1', { type: 'add', amount });
    this.setTimer('soon', 10);
    this.setTimer('later', 20);
  }
  override onTimer(name: string): void {
    this.send('s1', { type: 'add', amount: name === 'soon' ? 1 : 3 });
  }
}

class Server extends Node<Message, Json, number> {
  private total = 0;
  override onStart(): void {
    this.total = 2 * Number(this.storage.get('total') ?? 0);
  }
  override onMessage(_from: NodeId, message: Message): void {
    if (message.type !== 'add' || this.total > 7) return;
    this.total += message.amount;
    this.storage.set('total', this.total);
    this.output(this.total);
  }
}

export const totalIsNever = (total: number) =>
  property<null>({
    id: 'never',
    class: 'safety',
    rule: `The total is never ${total}.`,
    source: '',
    cause: '',
    lecture: '',
    kind: 'always',
    goal: '',
    exercised: () => true,
    initial: () => null,
    on: { output: (_, { value, ref }) => (value === total ? new Violation({ facts: [ref] }, 'It is now.') : null) },
  });

export function search(changes: Partial<Omit<Challenge, 'repair'>> = {}, client = Client) {
  const roles = { client, server: Server };
  const texts = { title: '', objective: '', task: '', hints: [], moral: '', fix: '', difficulty: 1 } as const;
  const challenge = {
    ...texts,
    id: 'sum',
    roles,
    nodes: [
      { id: 'c1', role: 'client' },
      { id: 's1', role: 'server' },
    ],
    network: 'multiset' as const,
    requests: [{ at: 0, node: 'c1', request: { type: 'go' } }],
    prunes: [timersUpTo({ c1: 1 })],
    limits: 'one timeout',
    goal: totalIsNever(5),
    ...changes,
  };
  const lab = new PlaygroundLab(definitionsOf('sums', [challenge]));
  const { graph, answer } = lab.graphOf('sum', ownProgram(roles).live);
  const newGame = () => lab.game('sum', JSON.parse(JSON.stringify(graph)));
  return { answer, game: newGame(), newGame };
}
