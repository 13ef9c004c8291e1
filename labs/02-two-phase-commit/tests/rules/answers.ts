/** Part A: each request is answered, and lost pages are reported. */

import {
  causeOf,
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
  violationKind,
} from '#course';
import type { StableOutput, StableRequest } from '../../messages.ts';
import { silentAboutLoss } from '../causes/stable-storage.ts';
import type { StableTypes } from '../protocol.ts';
import { type AboutPage, holding, isLost, onDisk, onPut, type Pages, pagesOf, stateOfPage } from './pages.ts';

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
  /** The last output or status. After its handler, the status was `listed`. */
  last: Ref;
  exercised: boolean;
}

type Listing = Pick<AboutPage, 'node' | 'page'>;

const lossNotListed = violationKind(
  ({ node, page }: Listing) => `${node} has reported page ${page} as lost, but its status does not list it.`,
);
const listedButNotLost = violationKind(
  ({ node, page }: Listing) => `The status of ${node} lists page ${page} as lost, which it is not.`,
);
const returnsLostPage = violationKind(
  ({ node, page, copies, data }: AboutPage & { data: string | null }) =>
    `${node} returns ${showValue(data)} for page ${page}: ${holding(copies)}.`,
);
const misreportsLoss = violationKind(
  ({ node, page, copies, saysLost }: AboutPage & { saysLost: boolean }) =>
    `${node} says that page ${page} is ${saysLost ? 'lost' : 'not lost'}: ${holding(copies)}.`,
);

export const disastersAreLost = property<Disasters>({
  id: 'disasters-are-lost',
  class: 'convention',
  rule: 'A page is reported as lost for as long as both of its copies are bad. The status lists what was reported.',
  source: 'Lampson & Sturgis 1979, §5.1',
  cause: [
    causeOf(lossNotListed, 'The status is not updated when a page is reported as lost.'),
    causeOf(
      listedButNotLost,
      'A page must enter the status only when both copies are bad, and leave it when it is put again.',
    ),
  ],
  lecture: 'stable-storage',
  kind: 'always',
  goal: 'a page is lost and then requested',
  exercised: ({ exercised }) => exercised,
  initial: () => ({ pages: {}, lost: {}, reported: {}, puts: {}, listed: [], last: 0, exercised: false }),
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
    output(state, { value: output, ref, node }) {
      const { pages, lost, reported, puts } = state;
      state.last = ref;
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
      const details = { node, ...stateOfPage(pages, wrong) };
      const saysLost = says.includes(wrong);
      const field =
        output.type === 'clean'
          ? { path: ['lost'], expected: { is: about.filter((page) => isLost(pages, page)) } }
          : { path: ['type'], expected: { is: saysLost ? 'value' : 'lost' } };
      return new Violation(
        { facts: [lost[wrong] ?? ref, ref], subject: { kind: 'output', ...field } },
        output.type === 'value'
          ? returnsLostPage({ ...details, data: output.data })
          : misreportsLoss({ ...details, saysLost }),
      );
    },
    status: (state, { after, ref, node }) =>
      wrongStatus(Object.assign(state, { listed: after.lost, last: ref }), node, ref) ?? state,
  },
});

/** A page may stay in the status after it revives, but not after it is put. */
function wrongStatus({ listed, last, lost, reported }: Disasters, node: NodeId, ref: Ref): Violation | undefined {
  const left = Object.entries(reported).find(([page]) => !listed.includes(Number(page)));
  if (left !== undefined)
    return new Violation(
      { facts: [left[1], ref], subject: { kind: 'status', in: last, path: ['lost'] } },
      lossNotListed({ node, page: Number(left[0]) }),
    );
  const page = listed.find((it) => lost[it] === undefined);
  if (page === undefined) return undefined;
  return new Violation(
    { facts: [ref], subject: { kind: 'status', in: last, path: ['lost', listed.indexOf(page)] } },
    listedButNotLost({ node, page }),
  );
}

interface Answers {
  /** Id → the request, until it is answered. */
  open: { [id: string]: { readonly node: NodeId; readonly request: StableRequest; readonly ref: Ref } };
  /** The first answer that is late, or else matches no request. */
  odd?: { readonly node: NodeId; readonly output: StableOutput; readonly ref: Ref; readonly isLate: boolean };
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
        state.odd ??= { node, output, ref, isLate: false };
        return state;
      }
      delete state.open[output.id];
      if (eventOf(asked.ref) !== eventOf(ref)) state.odd ??= { node, output, ref, isLate: true };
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
    const absent = { kind: 'output', pattern: answerTo(request) } as const;
    const because = `The request ${showName(request.id)} (${request.type}) was never answered.`;
    return new Overdue({ nodes: [node], must: `answer ${showName(request.id)}`, absent, since: ref }, because);
  },
});

const answersNothing = violationKind(
  ({ node, type, id }: { node: NodeId; type: StableOutput['type']; id: string }) =>
    `${node} outputs ${type} with id ${showName(id)}, which answers no open request.`,
);

export const answeredAtOnce = property<Answers>({
  id: 'answered-at-once',
  class: 'convention',
  rule: 'A request is answered only once, and in the handler that receives it.',
  source: 'the handout',
  cause: [causeOf(answersNothing, 'The answer is output twice, or has the wrong id, type or page.')],
  lecture: 'stable-storage',
  kind: 'eventually',
  ...answers,
  missing({ odd }) {
    if (odd === undefined) return undefined;
    const { node, ref, isLate } = odd;
    const { type, id } = odd.output;
    return new Violation(
      { facts: [ref] },
      isLate
        ? `${node} answers ${showName(id)} after the request’s handler has returned.`
        : answersNothing({ node, type, id }),
    );
  },
});

/** What every answer that `fits` has in common. */
function answerTo(request: StableRequest) {
  const { id } = request;
  if (request.type === 'get') return { id, page: request.page };
  return { type: request.type === 'put' ? 'put' : 'clean', id };
}

function fits(request: StableRequest, output: StableOutput): boolean {
  if (output.type === 'put') return request.type === 'put';
  if (output.type === 'clean') return request.type === 'cleanup';
  return request.type === 'get' && request.page === output.page;
}
