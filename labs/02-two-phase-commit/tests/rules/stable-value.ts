/** Part A: what stable storage promises. */

import { causeOf, type Facts, type Json, own, type Ref, showValue, typed, Violation, violationKind } from '#course';
import { falselyLost, wrongValue } from '../causes/stable-storage.ts';
import type { StableTypes } from '../protocol.ts';
import { type AboutPage, holding, isLost, onDisk, onPut, type Pages, repairTimeIn, stateOfPage } from './pages.ts';

const { property } = typed<StableTypes>();

interface Values {
  readonly pages: Pages;
  /** Pages that a disaster has struck, until they are put. */
  readonly struck: { [page: number]: true };
  /** Page → what a get may return: one value or, after a crash during a put, the old value and the new one. */
  readonly values: { [page: number]: readonly Json[] };
  /** By id: the puts that have not been answered. Each may or may not have taken effect. */
  open: { [id: string]: { readonly page: number; readonly data: string } };
  readonly since: { [page: number]: Ref };
  /** Page → when a fault last changed it, in µs. */
  readonly harmed: { [page: number]: number };
  /** In µs. Null while the node is down. */
  upSince: number | null;
  readonly repairTime: number;
  exercised: boolean;
}

/** Losing the second copy is a disaster only if the node has not had time to repair the first. */
function onFault(state: Values, fact: Facts['disk']): Values {
  const { pages, harmed, upSince, repairTime } = onDisk(state, fact);
  const { page, at, change } = fact;
  const hadTime = upSince !== null && at > Math.max(upSince, harmed[page] ?? at) + repairTime;
  if (change === 'decays' && isLost(pages, page) && !hadTime) state.struck[page] = true;
  harmed[page] = at;
  return state;
}

const returnsWrongValue = violationKind(
  ({ node, page, data, allowed }: Omit<AboutPage, 'copies'> & { data: Json; allowed: readonly Json[] }) =>
    `${node} returns ${showValue(data)} for page ${page}, which should hold ${allowed.map(showValue).join(' or ')}.`,
);
const lostWithoutDisaster = violationKind(
  ({ node, page, copies }: AboutPage) =>
    `${node} says that page ${page} is lost, but there was no disaster: ${holding(copies)}.`,
);

function onValue(state: Values, page: number, data: Json, { node, ref }: Facts['output']): Values | Violation {
  const { values, open, since } = state;
  const pending = Object.values(open).flatMap((put) => (put.page === page ? [put.data] : []));
  const allowed = [...(values[page] ?? [null]), ...pending];
  if (!allowed.includes(data))
    return new Violation(
      { facts: [since[page] ?? ref, ref], subject: { kind: 'output', path: ['data'], expected: { oneOf: allowed } } },
      returnsWrongValue({ node, page, data, allowed }),
    );
  if (allowed.length > 1) {
    state.exercised = true;
    values[page] = [data];
    since[page] = ref;
  }
  return state;
}

export const stableValue = property<Values>({
  id: 'stable-value',
  class: 'safety',
  isGuarantee: true,
  rule:
    'A get returns what the last put wrote. After a crash during a put, it returns either the old value or the new ' +
    'one, and keeps returning that same value. Only a disaster causes a page to be lost.',
  source: 'Lampson & Sturgis 1979, §5.1',
  cause: [causeOf(lostWithoutDisaster, falselyLost), causeOf(returnsWrongValue, wrongValue)],
  lecture: 'stable-storage',
  kind: 'always',
  goal: 'a crash interrupts a put, and the page is read afterwards',
  exercised: ({ exercised }) => exercised,
  initial: (context) => ({
    pages: {},
    struck: {},
    values: {},
    open: {},
    since: {},
    harmed: {},
    upSince: 0,
    repairTime: repairTimeIn(context),
    exercised: false,
  }),
  on: {
    request(state, { request }) {
      if (request.type === 'put') state.open[request.id] = request;
      return state;
    },
    crash(state) {
      const { values, open } = state;
      for (const { page, data } of Object.values(open)) values[page] = [...(values[page] ?? [null]), data];
      return Object.assign(state, { open: {}, upSince: null });
    },
    boot: (state, { at }) => Object.assign(state, { upSince: at }),
    put: onPut,
    disk: onFault,
    output(state, fact) {
      const { value: output, ref, node } = fact;
      const { open, values, since, pages, struck } = state;
      if (output.type === 'value') return onValue(state, output.page, output.data, fact);
      if (output.type !== 'put') {
        const page = (output.type === 'lost' ? [output.page] : output.lost).find((it) => !struck[it]);
        if (page === undefined) return state;
        const field =
          output.type === 'lost'
            ? { path: ['type'], expected: { is: 'value' } }
            : { path: ['lost', output.lost.indexOf(page)] };
        return new Violation(
          { facts: [since[page] ?? ref, ref], subject: { kind: 'output', ...field } },
          lostWithoutDisaster({ node, ...stateOfPage(pages, page) }),
        );
      }
      const put = own(open, output.id);
      if (put === undefined) return state;
      delete open[output.id];
      if (!isLost(pages, put.page)) delete struck[put.page];
      values[put.page] = [put.data];
      since[put.page] = ref;
      return state;
    },
  },
});
