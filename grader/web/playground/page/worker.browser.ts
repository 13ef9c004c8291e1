/** Runs the simulation, so that a program which never returns cannot freeze the page. */

import { encodeTranscript } from '../../../engine/trace/transcript.ts';
import { errorMessage } from '../../../grading/course/errors.ts';
import { loadSealed, sealRealm } from '../../../grading/sandbox/guest/load-sealed.ts';
import type { SavedRun } from '../frame.ts';
import { type LabDefinitions, PlaygroundLab } from '../lab.ts';
import { type Command, type FrameRequest, type Reply, WORKING_EVERY_MS } from '../page-data.ts';
import type { Session } from '../session.ts';

let session: Session; // the page sends `open` first
let repliedAt = 0;

function reply(it: Reply): void {
  repliedAt = performance.now();
  postMessage(it);
}

function onProgress(): void {
  if (performance.now() - repliedAt >= WORKING_EVERY_MS) reply({ kind: 'working' });
}

export function serveLab(definitions: LabDefinitions): void {
  sealRealm(); // now, because the page's watchdog does not run yet
  const lab = new PlaygroundLab(definitions, loadSealed);
  addEventListener('message', ({ data }: MessageEvent<FrameRequest>) => sendFrame(lab, data));
  postMessage({ kind: 'working' }); // the script has loaded
}

function sendFrame(lab: PlaygroundLab, { command, filter }: FrameRequest): void {
  try {
    const saved = execute(lab, command);
    reply({ kind: 'done', frame: session.frame(filter), saved });
  } catch (error) {
    reply({ kind: 'error', text: errorMessage(error) });
  }
}

function execute(lab: PlaygroundLab, command: Command): SavedRun | undefined {
  switch (command.kind) {
    case 'open': {
      const { run, program, moment, event } = command;
      session = lab.open(run, program, { isTraced: true, onProgress });
      if (moment === undefined) session.finish();
      else session.reach(moment);
      if (event !== undefined) session.rewindTo(event);
      break;
    }
    case 'play':
      session.play(command.to);
      break;
    case 'seek':
      session.seek(command.step);
      break;
    case 'forward':
    case 'back':
      session[command.kind]();
      break;
    case 'look':
      break;
    case 'act':
      session.act(command.moves, command.at);
      break;
    case 'save':
      return {
        actions: session.played().actions,
        nodes: session.results(),
        transcript: encodeTranscript(session.transcript(command.origin)).slice(),
      };
    default:
      command satisfies never;
  }
  return undefined;
}
