/** The finding for a balance that is wrong. */
import { own, showName } from '#course';
import type { Run } from './run.ts';

/** Looks at the handler whose status first shows the wrong balance. */
export function wrongBalance(run: Run, { account }: { account: string }): string | undefined {
  if (run.second === undefined) return undefined;
  const { n, node, message, boot, isBoot, before, after } = run.second;
  const earlier = run.handlersOf(node).filter((it) => it.n < n);
  if (isBoot) {
    if (boot === 1) return `${node} does not start with the balances in \`this.options.accounts\`.`;
    // A restart that another crash interrupts reports no status, so any of them may have gone wrong.
    const reported = earlier.findLast((it) => !it.event.cut)?.n ?? -1;
    const crash = run.crashesOf(node).find((it) => it > reported);
    if (crash === undefined) return undefined;
    return (
      `The status in #${n} is the first that ${node} reports after its crash in #${crash}. From there on, compare ` +
      'what it has in storage with what it rebuilds.'
    );
  }
  if (message === undefined || own(before?.balances, account) === own(after?.balances, account)) return undefined;
  const name = showName(message.tx);
  if (message.type === 'prepare')
    return `The balance changes in #${n}, on the prepare of ${name}. Only a commit may change it.`;
  const decided = earlier.find((it) => it.boot === boot && it.outputs.some(({ tx }) => tx === message.tx));
  if (decided === undefined || !('outcome' in message) || message.outcome !== 'commit') return undefined;
  return `${node} decides ${name} in #${decided.n}, but the balance changes when it is told again in #${n}.`;
}
