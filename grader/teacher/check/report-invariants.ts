/**
 * What must be true of every report (`grader/docs/decisions.md`), as far as a program can tell. `check` applies this to
 * the report of every variant, so a lab's author hears of a test that would show a student something false.
 */

import { isDeepStrictEqual } from 'node:util';
import { Errors } from '@sinclair/typebox/errors';
import type { Json } from '#contract';
import { citedEvents } from '../../engine/trace/describe.ts';
import { effectOf, eventOf, type HandlerEvent, type Send, sentOf } from '../../engine/trace/events.ts';
import { typeOf } from '../../engine/trace/short.ts';
import { mentions } from '../../engine/trace/text.ts';
import type { ExpectedValue } from '../../engine/trace/violation-data.ts';
import * as checked from '../../grading/judge/checked.ts';
import type { Counterexample } from '../../grading/judge/report.ts';
import { idsIn } from '../../views/diagram/ids.ts';
import { drawnEvents } from '../../views/diagram/key-events.ts';
import { runLines, stateLines } from '../../views/reports/counterexample.ts';
import { plainPage, sanitised, styleOf } from '../../views/reports/style.ts';

/** Each result continues "variant ID: …". Empty if all is well. */
export function untruthsIn(run: Counterexample): string[] {
  return [
    ...impossibleDeliveries(run),
    ...unheardPeers(run),
    ...wrongTimes(run),
    ...undrawnCitations(run),
    ...hiddenNames(run),
    ...privateTerms(run),
    ...unsoundData(run),
    ...malformed(run),
  ];
}

/** A lab's page shows nothing of a report that does not fit this schema. */
function malformed(run: Counterexample): string[] {
  if (checked.matches(checked.Counterexample, run)) return [];
  const { path, message } = Errors(checked.Counterexample, run).First() ?? {};
  return [`a lab's page would refuse its run, at ${path}: ${message}`];
}

const handlersOf = ({ events }: Counterexample): HandlerEvent[] => events.filter((it) => it.kind === 'handler');

const sentencesOf = ({ rule, because, wait, diagnosis, cause }: Counterexample): string[] =>
  [rule, because, wait?.duty, wait?.instead, diagnosis, cause].filter((it) => typeof it === 'string');

/** A violation says what it is about, and the run bears that out. */
function unsoundData({ violation, nodes: all, played = [] }: Counterexample): string[] {
  if (!violation?.rule) return [];
  const { rule, nodes, subject, absent } = violation;
  const problem = (text: string) => [`its violation of ${rule} ${text}`];
  if (subject === undefined && absent === undefined)
    return problem('is about nothing in its run. Give it a `subject` that the run has, or say what is `absent`');
  for (const node of nodes) {
    if (played.includes(node)) return problem(`blames ${node}, which the test plays`);
    if (!all.includes(node)) return problem(`blames ${node}, which is not a node of its run`);
  }
  if (subject === undefined) return [];
  const { kind, ref, path, value, expected } = subject;
  const field = `${[kind, ...path].join('.')} in #${eventOf(ref)}`;
  if (value === undefined && expected === undefined) return problem(`names ${field}, but there is no such field`);
  if (expected !== undefined && isAsExpected(value, expected)) return problem(`names ${field}, which is as expected`);
  return [];
}

function isAsExpected(value: Json | undefined, expected: ExpectedValue<Json>): boolean {
  const { is, isNot, oneOf, atLeast, atMost, above, below } = expected;
  const number = typeof value === 'number' ? value : Number.NaN;
  return (
    (is === undefined || isDeepStrictEqual(value, is)) &&
    (isNot === undefined || !isDeepStrictEqual(value, isNot)) &&
    (oneOf === undefined || oneOf.some((it) => isDeepStrictEqual(value, it))) &&
    (atLeast === undefined || number >= atLeast) &&
    (atMost === undefined || number <= atMost) &&
    (above === undefined || number > above) &&
    (below === undefined || number < below)
  );
}

/** A message has one fate. */
function impossibleDeliveries(run: Counterexample): string[] {
  const byNumber = new Map(handlersOf(run).map((event) => [event.n, event]));
  return run.events.flatMap((event) => {
    const sent = sentOf(event);
    const send = sent === undefined ? undefined : byNumber.get(eventOf(sent))?.effects[effectOf(sent) - 1];
    if (send?.kind !== 'send' || send.fate === 'sent' || send.fate === 'held') return [];
    return `in its run, a ${typeOf(send.message)} is ${send.fate}, and yet it arrives in #${event.n}`;
  });
}

/** What a node has been sent by one other node, and how it has replied. */
interface Inbox {
  readonly sends: Send[];
  delivered: number;
  /** As JSON. A script repeats a reply to imitate a network that duplicates it, so each counts once. */
  readonly replies: Set<string>;
}

/**
 * A scripted peer must not seem to answer what it never received. It may speak unprompted, and even reply when nothing
 * was sent to it, because that is how a script delivers a stale reply without playing out its history.
 */
function unheardPeers(run: Counterexample): string[] {
  const { played = [] } = run;
  const inboxes = new Map<string, Inbox>();
  function inboxOf(node: string, from: string): Inbox {
    const inbox = inboxes.get(`${node} ${from}`) ?? { sends: [], delivered: 0, replies: new Set() };
    inboxes.set(`${node} ${from}`, inbox);
    return inbox;
  }
  for (const { n, node, cause, effects } of handlersOf(run)) {
    if (cause.kind === 'deliver') inboxOf(node, cause.from).delivered++;
    for (const send of effects.filter((it) => it.kind === 'send')) {
      const inbox = inboxOf(node, send.to);
      if (isReply(send)) inbox.replies.add(JSON.stringify(send.message));
      if (played.includes(node) && answersUnheard(send, inbox))
        return [`in #${n} of its run, the scripted ${node} answers ${send.to}, whose messages have not reached it`];
      inboxOf(send.to, node).sends.push(send);
    }
  }
  return [];
}

const isReply = ({ message }: Send): boolean => typeOf(message).endsWith('Reply');

function answersUnheard(answer: Send, { sends, delivered, replies }: Inbox): boolean {
  // Two nodes may well send each other the same kind of request, as candidates do.
  const requests = sends.filter(({ message }) => typeOf(message) !== typeOf(answer.message));
  if (requests.length === 0) return false;
  // Any message but a reply may simply cross one that is still on its way.
  if (delivered === 0) return isReply(answer) || sends.every(({ fate }) => fate !== 'sent');
  // Each delivery explains one reply, however late. Any further reply seems to answer what was lost or held back.
  const isMissing = sends.length > delivered && requests.some(({ fate }) => fate !== 'sent');
  return isReply(answer) && replies.size > delivered && isMissing;
}

/** A model check shows no times. In any other run, no timer fires early, unless a clock is off. */
function wrongTimes(run: Counterexample): string[] {
  if (run.isUntimed) {
    const { rule, ...rest } = run;
    const timed = [...sentencesOf({ ...rest, rule: null }), ...drawnLines(run)].find((it) => /\d ms\b|# +ms/.test(it));
    return timed === undefined ? [] : [`its model check has no clock, but the report says "${timed.trim()}"`];
  }
  const due = new Map<string, number>();
  for (const { n, at, node, cause, effects } of handlersOf(run)) {
    if (cause.kind === 'timer' && at < (due.get(`${node} ${cause.name}`) ?? 0))
      return run.events.some(({ kind }) => kind === 'clock') ? [] : [`in #${n} of its run, a timer fires early`];
    for (const it of effects)
      if (it.kind === 'set-timer') due.set(`${node} ${it.name}`, at + (it.ms * 1000) / RATE_MAX);
  }
  return [];
}

/** A clock may run fast from the start, which no event shows, but by less than this factor. */
const RATE_MAX = 2;

/** The reader can find every event that the report points to, and the code that it quotes is the student's. */
function undrawnCitations(run: Counterexample): string[] {
  const { facts, focus, played = [] } = run;
  const drawn = drawnEvents(run);
  const cited = [...facts.map(({ event }) => event), ...sentencesOf(run).flatMap(citedEvents), focus ?? []].flat();
  const blamed = handlersOf(run).find(({ n }) => n === focus);
  return [
    ...[...new Set(cited)].flatMap((n) => (drawn.has(n) ? [] : `its report cites #${n}, which is not drawn`)),
    ...(blamed && played.includes(blamed.node) ? [`its report blames #${focus}, a handler of the test's own`] : []),
  ];
}

const drawnLines = (run: Counterexample): string[] => runLines(sanitised(run, true), styleOf(plainPage));

/** Shortening keeps the nodes, requests and keys that the violation names. */
function hiddenNames(run: Counterexample): string[] {
  const { because, events, nodes, pictures } = run;
  const style = styleOf(plainPage);
  const picture = stateLines(sanitised(run, true), style);
  const diagram = drawnLines(run).join('\n');
  // A long or unusual name is quoted and cut in its own way.
  const isPlain = (name: string) => /^[a-z]\w{0,11}$/.test(name);
  const named = nodes.filter((it) => isPlain(it) && mentions(because, it));
  const pictured = pictures?.at(-1)?.picture.rows.map(({ node }) => node) ?? [];
  const ids = [...idsIn(because, events, nodes)].filter((it) => isPlain(it) && /\d/.test(it));
  return [
    ...named.flatMap((node) =>
      pictured.includes(node) && !picture.some((line) => `${line} `.startsWith(`  ${node} `))
        ? `its picture leaves out ${node}, which the violation names`
        : [],
    ),
    ...ids.flatMap((id) => (mentions(diagram, id) ? [] : `its diagram hides ${id}, which the violation names`)),
    ...(picture.some((line) => line.includes('own picture failed')) ? ["the lab's picture throws on its run"] : []),
  ];
}

/** A student has not met these words. The id of a test, such as `vote-storm`, is only a name. */
function privateTerms(run: Counterexample): string[] {
  return sentencesOf(run).flatMap((sentence) => {
    const [term] = /(?<![\w-])(storms?|dut(y|ies)|not established)(?![\w-])/i.exec(sentence) ?? [];
    return term === undefined ? [] : `its report uses our own term "${term}": ${sentence}`;
  });
}
