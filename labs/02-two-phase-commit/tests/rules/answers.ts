/** Part A: each request is answered, and lost pages are reported. */

import {
  eventOf,
  type Fold,
  type NodeId,
  Overdue,
  own,
  type Ref,
  showName,
  showValue,
  typed,
  Violation,
} from '#course';
import type { StableOutput, StableRequest } from '../../messages.ts';
import { silentAboutLoss } from '../causes/stable-storage.ts';
import type { StableTypes } from '../protocol.ts';
import { holding, isLost, onDisk, onPut, type Pages, pagesOf } from './pages.ts';

const { property } = typed<StableTypes>();

interface Disasters {
  readonly pages: Pages;
  /** Page → when it was lost. Cleared by the next put. */
  readonly lost: { [page: number]: Ref };
  /** Page → when the node reported it as lost, since its last start; until it is put or revives. */
  reported: { [page: number]: Ref };
  /** Id → the page of that put. */
  readonly puts: { [id: string]: number };
  /** The pages that the status lists. */
  listed: readonly number[];
  exercised: boolean;
}

export const disastersAreLost = property<Disasters>({
  id: 'disasters-are-lost',
  class: 'convention',
  rule: 'A page is reported as lost for as long as both of its copies are bad. The status lists what was reported.',
  source: 'Lampson & Sturgis 1979, §5.1',
  cause: [
    { saying: ['its status does not list'], text: 'The status is not updated when a page is reported as lost.' },
    {
      saying: ['The status of'],
      text: 'A page must enter the status only when both copies are bad, and leave it when it is put again.',
    },
  ],
  lecture: 'stable-storage',
  kind: 'always',
  goal: 'a page is lost and then requested',
  exercised: ({ exercised }) => exercised,
  initial: () => ({ pages: {}, lost: {}, reported: {}, puts: {}, listed: [], exercised: false }),
  on: {
    request(state, { request, ref, node }) {
      const violation = wrongStatus(state, node, ref);
      if (request.type === 'put') {
        state.puts[request.id] = request.page;
        delete state.reported[request.page];
      }
      return violation ?? state;
    },
    boot: (state) => Object.assign(state, { listed: [], reported: {} }),
    put: onPut,
    disk(state, fact) {
      if (isLost(onDisk(state, fact).pages, fact.page)) state.lost[fact.page] = fact.ref;
      else delete state.reported[fact.page];
      return state;
    },
    output(state, { value, ref, node }) {
      const { pages, lost, reported, puts } = state;
      const output = value;
      if (output.type === 'put') {
        const page = own(puts, output.id);
        if (page !== undefined && !isLost(pages, page)) delete lost[page];
        return state;
      }
      if (output.type === 'lost') state.exercised = true;
      const about = output.type === 'clean' ? pagesOf(pages) : [output.page];
      const says = output.type === 'clean' ? output.lost : output.type === 'lost' ? [output.page] : [];
      for (const page of says) reported[page] = ref;
      const wrong = [...about, ...says].find((page) => isLost(pages, page) !== says.includes(page));
      if (wrong === undefined) return state;
      const verdict =
        output.type === 'value'
          ? `returns ${showValue(output.data)} for page ${wrong}`
          : `says that page ${wrong} is ${says.includes(wrong) ? 'lost' : 'not lost'}`;
      return new Violation({ facts: [lost[wrong] ?? ref, ref] }, `${node} ${verdict}: ${holding(pages, wrong)}.`);
    },
    status: (state, { after, ref, node }) =>
      wrongStatus(Object.assign(state, { listed: after.lost }), node, ref) ?? state,
  },
});

/** A page may stay in the status after it revives, but not after it is put. */
function wrongStatus({ listed, lost, reported }: Disasters, node: string, ref: Ref): Violation | undefined {
  const left = Object.entries(reported).find(([page]) => !listed.includes(Number(page)));
  if (left !== undefined) {
    const because = `${node} has reported page ${left[0]} as lost, but its status does not list it.`;
    return new Violation({ facts: [left[1], ref] }, because);
  }
  const wrong = listed.find((page) => lost[page] === undefined);
  if (wrong === undefined) return undefined;
  return new Violation({ facts: [ref] }, `The status of ${node} lists page ${wrong} as lost, which it is not.`);
}

interface Answers {
  /** Id → the request, until it is answered. */
  open: { [id: string]: { readonly node: NodeId; readonly request: StableRequest; readonly ref: Ref } };
  /** Describes the first answer that is late or matches no request. */
  odd?: { readonly because: string; readonly ref: Ref };
}

const answers: Fold<Answers, StableTypes> = {
  initial: () => ({ open: {} }),
  on: {
    request(state, { node, request, ref }) {
      state.open[request.id] = { node, request, ref };
      return state;
    },
    crash: (state) => Object.assign(state, { open: {} }),
    output(state, { value: output, node, ref }) {
      const asked = own(state.open, output.id);
      if (asked === undefined || !fits(asked.request, output)) {
        state.odd ??= {
          ref,
          because: `${node} outputs ${output.type} with id ${showName(output.id)}, which answers no open request.`,
        };
        return state;
      }
      delete state.open[output.id];
      if (eventOf(asked.ref) !== eventOf(ref))
        state.odd ??= {
          ref,
          because: `${node} answers ${showName(output.id)} after the request’s handler has returned.`,
        };
      return state;
    },
  },
};

export const everyRequestAnswered = property<Answers>({
  id: 'every-request-answered',
  class: 'liveness',
  rule: 'Every request receives an answer of the matching type, unless a crash interrupts it.',
  source: 'the handout',
  cause: [silentAboutLoss],
  lecture: 'stable-storage',
  kind: 'eventually',
  ...answers,
  missing({ open }) {
    const [left] = Object.values(open);
    if (left === undefined) return undefined;
    const { node, request, ref } = left;
    const because = `The request ${showName(request.id)} (${request.type}) was never answered.`;
    return new Overdue({ nodes: [node], must: `answer ${showName(request.id)}`, since: ref }, because);
  },
});

export const answeredAtOnce = property<Answers>({
  id: 'answered-at-once',
  class: 'convention',
  rule: 'A request is answered only once, and in the handler that receives it.',
  source: 'the handout',
  cause: [
    { saying: ['answers no open request'], text: 'The answer is output twice, or has the wrong id, type or page.' },
  ],
  lecture: 'stable-storage',
  kind: 'eventually',
  ...answers,
  missing: ({ odd }) => odd && new Violation({ facts: [odd.ref] }, odd.because),
});

function fits(request: StableRequest, output: StableOutput): boolean {
  if (output.type === 'put') return request.type === 'put';
  if (output.type === 'clean') return request.type === 'cleanup';
  return request.type === 'get' && request.page === output.page;
}
