/** Says in one short sentence, and in the words of the stage, what an event is. */
import { describeFact, name, whyLost } from '../../engine/trace/describe.ts';
import { phraseOf, requestLabel } from '../../engine/trace/describe-stage.ts';
import type { HandlerEvent, TraceEvent } from '../../engine/trace/events.ts';
import { word } from '../../engine/trace/short.ts';
import type { StageDescription } from '../../engine/trace/stage.ts';

const listed = (items: readonly string[]): string => new Intl.ListFormat('en-GB').format(items);

export function sentenceOf(event: TraceEvent, stage: StageDescription | undefined): string {
  if (event.kind === 'handler') return causeOf(event, stage);
  if (event.kind === 'lost') {
    const { words } = phraseOf(event.message, stage);
    return `“${words}” from ${name(event.from)} to ${name(event.node)} is lost: ${whyLost(event)}.`;
  }
  if (event.kind !== 'partition' && event.kind !== 'heal') return `${describeFact(event, 0)}.`;
  const [from, to] = event.sides.map((side) => listed(side.map(name)));
  if (event.kind === 'heal') return `${from} can reach ${to} again.`;
  return `${from} can no longer reach ${to}.`;
}

function causeOf({ node, cause }: HandlerEvent, stage: StageDescription | undefined): string {
  const who = name(node);
  switch (cause.kind) {
    case 'start':
      return cause.boot > 1 ? `${who} restarts.` : `${who} starts.`;
    case 'request':
      return `${who} gets the request “${requestLabel(cause.request, stage)}”.`;
    case 'deliver': {
      const sender = cause.from === node ? 'itself' : name(cause.from);
      return `${who} receives “${phraseOf(cause.message, stage).words}” from ${sender}.`;
    }
    case 'timer':
      return `${who}’s ${word(cause.name)} timer fires.`;
    default:
      return cause satisfies never;
  }
}
