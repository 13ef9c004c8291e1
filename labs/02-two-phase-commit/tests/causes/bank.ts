/** The finding for a balance that is wrong. */
import { own, showName } from '#course';
import type { Run } from './run.ts';

/** Looks at the handler whose status first shows the wrong balance. */
export function wrongBalance({ second: wrong, handlers, events, because }: Run): string | undefined {
  if (wrong === undefined) return undefined;
  const { n, node, message, boot, event, before, after } = wrong;
  const earlier = handlers.filter((it) => it.node === node && it.n < n);
  if (event.cause.kind === 'start') {
    if (boot === 1) return `${node} does not start with the balances in \`this.options.accounts\`.`;
    // A restart that another crash interrupts reports no status, so any of them may have gone wrong.
    const reported = earlier.findLast((it) => !it.event.cut)?.n ?? -1;
    const crash = events.find((it) => it.kind === 'crash' && it.node === node && it.n > reported);
    return (
      crash &&
      `The status in #${n} is the first that ${node} reports after its crash in #${crash.n}. From there on, compare ` +
        'what it has in storage with what it rebuilds.'
    );
  }
  if (message === undefined) return undefined;
  const name = showName(message.tx);
  const outcome = 'outcome' in message ? message.outcome : undefined;
  const decided = earlier.find((it) => it.boot === boot && it.outputs.some(({ tx }) => tx === message.tx));
  if (outcome === 'commit' && decided === undefined)
    return `The balance is wrong once ${node} is told to commit ${name} in #${n}. Look at how it applies the work.`;
  const account = Object.keys(after?.balances ?? {}).find((it) => because.includes(`balance of ${showName(it)} is`));
  if (account === undefined || own(before?.balances, account) === own(after?.balances, account)) return undefined;
  if (message.type === 'prepare')
    return `The balance changes in #${n}, on the prepare of ${name}. Only a commit may change it.`;
  if (outcome === 'abort') return `The balance changes in #${n}, when ${node} hears that ${name} is aborted.`;
  if (outcome !== 'commit') return undefined;
  return `${node} decides ${name} in #${decided?.n}, but the balance changes when it is told again in #${n}.`;
}
