/** For the likely causes of all parts: what became of a timer. */
import { type FailingRun, type RanHandler, showName } from '#course';

type Handler = Pick<RanHandler, 'n' | 'node' | 'boot' | 'timer' | 'event' | 'timersSet'>;
type Run = Pick<FailingRun, 'wait'> & { readonly handlers: readonly Handler[] };

/**
 * Why the timer that `from` sets has not helped, or '' if the run does not show it. `most` is the longest acceptable
 * timeout in ms. `candidates`: those of the handler's timers that may be the one that counts.
 */
export function fateOfTimer({ handlers, wait }: Run, from: Handler, most: number, candidates = from.timersSet): string {
  const { node } = from;
  const later = handlers.filter((it) => it.node === node && it.boot === from.boot && it.n > from.n);
  if (from.timersSet.length === 0) {
    const hasAny = later.some((it) => it.timer !== undefined) || wait?.timers.some((it) => it.node === node);
    return hasAny || from.event.cut ? '' : `${node} sets no timer in #${from.n}, and none fires afterwards.`;
  }
  const [timer, ...others] = candidates;
  if (timer === undefined || others.length > 0) return '';
  const subject = `The timer ${showName(timer.name)}, which ${node} sets in #${from.n},`;
  if (timer.ms > most) return `${subject} runs for ${timer.ms} ms; the limit is ${most} ms.`;
  for (const { n, timer: fired, event } of later) {
    if (fired === timer.name) return `${subject} fires in #${n}.`;
    const change = event.effects.findLast((it) => 'name' in it && it.name === timer.name);
    if (change?.kind === 'cancel-timer') return `${subject} is cancelled in #${n}.`;
    if (change?.kind === 'set-timer' && event.at + 1000 * change.ms > from.event.at + 1000 * timer.ms)
      return `${subject} is set again in #${n} before it fires, which postpones it.`;
  }
  return '';
}

/** Leaves out the empty sentences. */
export const paragraph = (...sentences: readonly (string | false | undefined)[]): string =>
  sentences.filter(Boolean).join(' ');
