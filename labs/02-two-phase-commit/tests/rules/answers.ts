/** Part A: each request is answered, and lost pages are reported. */
import { eventOf, own, type Ref, typed, Violation } from '#course';
import type { StableOutput, StableRequest } from '../../messages.ts';
import { holding, isLost, onDisk, onPut, type Pages, pagesOf } from './pages.ts';
import type { StableTypes } from './protocols.ts';

const { property } = typed<StableTypes>();

interface Disasters {
  readonly pages: Pages;
  /** Page → when it was lost. Cleared by the next put. */
  readonly lost: { [page: number]: Ref };
  /** Page → when the node reported it as lost, since its last start; until it is put or revives. */
  reported: { [page: number]: Ref };
  asked: StableRequest | null;
  /** The pages that the status lists. */
  listed: readonly number[];
  exercised: boolean;
}

export const disastersAreLost = property<Disasters>({
  id: 'disasters-are-lost',
  rule: 'A page is reported as lost if and only if both of its copies are bad.',
  source: 'Lampson & Sturgis 1979, §5.1',
  cause:
    'A page that cannot be read is answered with null or with its old data; ' +
    'or a few soft read errors, or one bad copy, are mistaken for a disaster; ' +
    'or a get reports a page as lost but the status does not; or a cleanup still reports a page that has revived.',
  lecture: 'stable-storage',
  kind: 'always',
  goal: 'a page is lost and then requested',
  exercised: ({ exercised }) => exercised,
  initial: () => ({ pages: {}, lost: {}, reported: {}, asked: null, listed: [], exercised: false }),
  on: {
    request: (state, { request, ref, node }) =>
      wrongStatus(Object.assign(state, { asked: request }), node, ref) ?? state,
    boot: (state) => Object.assign(state, { listed: [], reported: {} }),
    put: onPut,
    disk(state, fact) {
      if (isLost(onDisk(state, fact).pages, fact.page)) state.lost[fact.page] = fact.ref;
      else delete state.reported[fact.page];
      return state;
    },
    output(state, { value, ref, node }) {
      const { pages, lost, reported, asked } = state;
      const output = value;
      if (output.type === 'put' && asked?.type === 'put') {
        delete lost[asked.page];
        delete reported[asked.page];
      }
      if (output.type === 'put') return state;
      if (output.type === 'lost') state.exercised = true;
      const about = output.type === 'clean' ? pagesOf(pages) : [output.page];
      const says = output.type === 'clean' ? output.lost : output.type === 'lost' ? [output.page] : [];
      for (const page of says) reported[page] = ref;
      const wrong = [...about, ...says].find((page) => isLost(pages, page) !== says.includes(page));
      if (wrong === undefined) return state;
      const verdict =
        output.type === 'value'
          ? `returns ${JSON.stringify(output.data)} for page ${wrong}`
          : `says that page ${wrong} is ${says.includes(wrong) ? 'lost' : 'not lost'}`;
      return new Violation(`${node} ${verdict}: ${holding(pages, wrong)}.`, lost[wrong] ?? ref, ref);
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
    return new Violation(because, left[1], ref);
  }
  const wrong = listed.find((page) => lost[page] === undefined);
  if (wrong === undefined) return undefined;
  return new Violation(`The status of ${node} lists page ${wrong} as lost, which it is not.`, ref, ref);
}

interface Answers {
  /** Id → the request, until it is answered. */
  open: { [id: string]: { readonly request: StableRequest; readonly ref: Ref } };
  /** Describes the first answer that matches no request. */
  odd?: string;
}

export const everyRequestAnswered = property<Answers>({
  id: 'every-request-answered',
  rule:
    'Every request is answered once, in the handler that receives it and with an answer of the matching type, ' +
    'unless a crash interrupts it.',
  source: 'the handout',
  cause: 'No answer is output when a page is lost, or when it had to be repaired first; or the answer is output twice.',
  lecture: 'stable-storage',
  kind: 'eventually',
  initial: () => ({ open: {} }),
  on: {
    request(state, { request, ref }) {
      state.open[request.id] = { request, ref };
      return state;
    },
    crash: (state) => Object.assign(state, { open: {} }),
    output(state, { value: output, node, ref }) {
      const asked = own(state.open, output.id);
      delete state.open[output.id];
      if (asked === undefined || !fits(asked.request, output))
        state.odd ??= `${node} outputs ${output.type} with id ${output.id}, which answers no open request.`;
      else if (eventOf(asked.ref) !== eventOf(ref))
        state.odd ??= `${node} answers ${output.id} after the request’s handler has returned.`;
      return state;
    },
  },
  missing({ open, odd }) {
    const [left] = Object.values(open);
    return odd ?? (left && `The request ${left.request.id} (${left.request.type}) was never answered.`);
  },
});

function fits(request: StableRequest, output: StableOutput): boolean {
  if (output.type === 'put') return request.type === 'put';
  if (output.type === 'clean') return request.type === 'cleanup';
  return request.type === 'get' && request.page === output.page;
}
