/** Why identical servers never elect a leader. */
import type { Run } from './run.ts';

/** The likely cause for the script `breaksTie`. */
export function sameTimeouts({ handlers }: Run): string | undefined {
  const [one, other] = handlers
    .filter(({ sends }) => sends.some(({ message }) => message.type === 'requestVote'))
    .slice(-2);
  if (one === undefined || other === undefined || one.node === other.node || one.event.at !== other.event.at)
    return undefined;
  return (
    `${one.node} and ${other.node} still stand at the same instant, in #${one.n} and #${other.n}. ` +
    'Draw each timeout afresh from this.random().'
  );
}
