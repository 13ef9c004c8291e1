/** TRANSITION: what labs 06 and 07 still use. */
import { type Rule, typed, Violation } from '#course';
import type { Handler as Ran } from './causes/run.ts';
import type { RaftTypes } from './protocol.ts';
import type { Handler } from './rules/handlers.ts';
import { eachHandler, type HandlerJudgement, type Server, serverWithLog, serverWithoutLog } from './rules/servers.ts';

export { occasionOf, sentIn } from '#course';

export const leadingUpTo = <H extends Pick<Ran, 'node' | 'boot' | 'n'>>(
  { handlers }: { readonly handlers: readonly H[] },
  { node, boot, n }: H,
): H[] => handlers.filter((it) => it.node === node && it.boot === boot && it.n <= n);

interface HandlerRule<M> extends Rule {
  readonly goal: string;
  readonly readsLog?: boolean;
  readonly memory?: (boot: Handler) => M;
  readonly judge: (handler: Handler, server: Server<M>) => HandlerJudgement | string;
}

/** @deprecated TRANSITION: use `nodeRule` with `eachHandler`. */
export const handlerRule = <M = undefined>({ memory, judge, readsLog, ...rule }: HandlerRule<M>) =>
  typed<RaftTypes>().nodeRule({
    ...rule,
    perNode: readsLog ? serverWithLog : serverWithoutLog,
    memory: () => undefined as M,
    on: {
      handled: eachHandler<M>((handler, server) => {
        if (server.memory === undefined) server.memory = memory?.(handler) as M;
        const found = judge(handler, server);
        return typeof found === 'string' ? new Violation({ facts: [handler.ref] }, found) : found;
      }),
    },
  });
