import type { Answer } from '../../messages.ts';
import { Asker } from './asker.ts';

export { PlainServer } from '../plain-server.ts';

export class Client extends Asker {
  // excerpt:start
  seen = new Set<string>();

  onAnswer(answer: Answer) {
    const { id, ticket } = answer;
    // flaw:start
    const key = `${id} ${ticket}`;
    // flaw:end
    if (this.seen.has(key)) return;
    this.seen.add(key);
    this.report(answer);
  }
  // excerpt:end
}
