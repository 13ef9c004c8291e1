/** Promises and acceptances: a column for each proposal number. It is drawn from messages, as the rules judge them. */
import {
  type Box,
  type DetailedViolation,
  type DrawPicture,
  explainsDashes,
  legendOf,
  type NodeView,
  type PictureRow,
} from '#course';
import type { AcceptorStatus, LearnerStatus, Proposal, ProposerStatus } from '../messages.ts';
import { acceptedIn, isAcceptor, isLearner, keyOf, majorityOf, type PaxosTypes } from './protocol.ts';

type Agent = NodeView<PaxosTypes>;

const COLUMNS_MAX = 6;

const short = (value: string): string => ([...value].length <= 6 ? value : `${[...value].slice(0, 5).join('')}…`);

/** Depends only on the value, so that it keeps its colour for the whole run. */
const colourOf = (value: string): number => [...value].reduce((sum, letter) => sum + letter.charCodeAt(0), 1);

/** A report in a promise counts too, since a crash may have cut off the `accepted`. */
const acceptedBy = ({ sent }: Agent): Proposal[] => sent.flatMap(({ message }) => acceptedIn(message) ?? []);

const sentOfType = <T extends 'prepare' | 'promise' | 'accept'>({ sent }: Agent, type: T) =>
  sent.flatMap(({ message }) => (message.type === type ? (message as Extract<typeof message, { type: T }>) : []));

/** The proposals that a majority has accepted, by `keyOf`. */
function chosenAmong(agents: readonly Agent[]): Map<string, Proposal> {
  const majority = majorityOf(agents.map(({ node }) => node));
  const votes = new Map<string, Set<string>>();
  const chosen = new Map<string, Proposal>();
  for (const acceptor of agents.filter(({ node }) => isAcceptor(node)))
    for (const proposal of acceptedBy(acceptor)) {
      const key = keyOf(proposal);
      const voters = (votes.get(key) ?? new Set<string>()).add(acceptor.node);
      votes.set(key, voters);
      if (voters.size >= majority) chosen.set(key, proposal);
    }
  return chosen;
}

const numbersSentBy = ({ sent }: Agent): number[] => sent.flatMap(({ message }) => ('n' in message ? message.n : []));

/** As in messages, proposal numbers are the fields `n` and `promised`, at any depth. */
const numbersIn = (value: unknown): number[] =>
  Object.entries(typeof value === 'object' ? (value ?? {}) : {}).flatMap(([name, field]) =>
    typeof field === 'number' && (name === 'n' || name === 'promised') ? field : numbersIn(field),
  );

/**
 * The numbers in the violation, the last one of each agent that it is about, the first with which each value was
 * chosen, and then the latest ones.
 */
function numbersToShow(agents: readonly Agent[], chosen: readonly Proposal[], violation?: DetailedViolation): number[] {
  const used = agents.flatMap(numbersSentBy);
  const firsts = new Map([...chosen].sort((a, b) => b.n - a.n).map(({ n, value }) => [value, n]));
  const latest = [...new Set(used)].sort((a, b) => b - a);
  const named = numbersIn([violation?.details, violation?.absent?.pattern]).filter((n) => latest.includes(n));
  const ofAgents = agents.flatMap((it) => (violation?.concerns.includes(it.node) ? numbersSentBy(it).slice(-1) : []));
  const byImportance = new Set([...named, ...ofAgents, ...firsts.values(), ...latest]);
  return [...byImportance].slice(0, COLUMNS_MAX).sort((a, b) => a - b);
}

/** The role says which status an agent has. A scripted one has none. */
function labelsOf({ role, status }: Agent): Omit<PictureRow, 'node' | 'boxes'> {
  if (status === null) return { summary: ['scripted', 'relay'].includes(role) ? 'scripted' : role };
  if (role === 'acceptor') {
    const { promised, accepted } = status as AcceptorStatus;
    const summary = promised === 0 ? 'no promise' : `promised ${promised}`;
    return { summary, ...(accepted && { colour: colourOf(accepted.value) }) };
  }
  if (role === 'proposer') {
    const { n, phase } = status as ProposerStatus;
    return { summary: phase === 'idle' ? phase : `${phase} ${n}` };
  }
  const { learned } = status as LearnerStatus;
  if (learned === null) return { summary: 'not learned' };
  return { summary: `learned ${short(learned)}`, colour: colourOf(learned), isHighlighted: true };
}

export const picture: DrawPicture<PaxosTypes> = (agents, violation) => {
  const chosen = chosenAmong(agents);
  const numbers = numbersToShow(agents, [...chosen.values()], violation);

  const boxOf = (proposal: Proposal, detail: string): Omit<Box, 'column'> => ({
    text: short(proposal.value),
    detail,
    colour: colourOf(proposal.value),
    isTentative: !chosen.has(keyOf(proposal)),
  });

  /** By number. Phase 2 comes second, so that it replaces phase 1. */
  function boxesOf(agent: Agent): Map<number, Omit<Box, 'column'>> {
    const byNumber = new Map<number, Omit<Box, 'column'>>();
    for (const { n } of sentOfType(agent, 'prepare')) byNumber.set(n, { text: 'prepare', isTentative: true });
    for (const { n, accepted } of sentOfType(agent, 'promise'))
      byNumber.set(n, {
        text: 'promise',
        ...(accepted && { detail: `reports ${short(accepted.value)}` }),
        isTentative: true,
      });
    for (const proposal of sentOfType(agent, 'accept')) byNumber.set(proposal.n, boxOf(proposal, 'accept'));
    if (isAcceptor(agent.node)) for (const it of acceptedBy(agent)) byNumber.set(it.n, boxOf(it, 'accepted'));
    if (!isLearner(agent.node)) return byNumber;
    const heard = new Map<number, Set<string>>();
    for (const { boot, from, message } of agent.received) {
      if (boot !== agent.boot || message.type !== 'accepted') continue;
      const voters = (heard.get(message.n) ?? new Set<string>()).add(from);
      heard.set(message.n, voters);
      byNumber.set(
        message.n,
        boxOf(message, `from ${voters.size > 2 ? `${voters.size} acceptors` : [...voters].join(', ')}`),
      );
    }
    return byNumber;
  }

  const rows = agents.map((agent): PictureRow => {
    const byNumber = boxesOf(agent);
    const boxes = numbers.flatMap((n, column) => {
      const box = byNumber.get(n);
      return box === undefined ? [] : { column, ...box };
    });
    return { node: agent.node, ...labelsOf(agent), boxes };
  });
  return { legend: legendFor(rows, violation), columns: numbers.map(String), rows };
};

/** In a report, it explains only what the boxes use. Elsewhere, one legend serves a whole run. */
function legendFor(rows: readonly PictureRow[], violation?: DetailedViolation): string {
  const hasNews = rows.some(({ node, boxes }) => isLearner(node) && (violation === undefined || boxes.length > 0));
  return legendOf(
    'Columns are proposal numbers.',
    hasNews && "A learner's boxes are the acceptances that it has heard of.",
    explainsDashes(rows, violation) &&
      'A box is dashed unless it shows a proposal that a majority has reported as accepted.',
  );
}
