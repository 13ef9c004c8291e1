/** Runs the simulation, so that a program which never returns cannot freeze the page. */
import { encodeTranscript, type StateGraph } from '#engine';
import { type LabDefinitions, PlaygroundLab } from '../lab.ts';
import type { Command, Reply, Saved } from '../page-data.ts';
import type { Session } from '../session.ts';

let session: Session; // the page sends `open` first

const reply = (it: Reply) => postMessage(it);

export function serveLab(definitions: LabDefinitions): void {
  const lab = new PlaygroundLab(definitions);
  addEventListener('message', async ({ data }: MessageEvent<Command>) => {
    try {
      const saved = await execute(lab, data);
      reply({ kind: 'done', frame: session.frame(), saved });
    } catch (error) {
      reply({ kind: 'error', text: error instanceof Error ? error.message : String(error) });
    }
  });
  reply({ kind: 'working' }); // the script has loaded
}

async function execute(lab: PlaygroundLab, command: Command): Promise<Saved | undefined> {
  switch (command.kind) {
    case 'open': {
      const { run, program, moment, event } = command;
      const runnable = program instanceof Blob ? await graphIn(program) : program;
      session = lab.open(run, runnable, { isTraced: true, onProgress: () => reply({ kind: 'working' }) });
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
    case 'act':
      session.act(command.moves, command.at);
      break;
    case 'press':
      session.act([session.requestOf(command.node, command.label)], command.at);
      break;
    case 'save':
      return {
        run: session.played(),
        scenario: session.scenario(),
        transcript: encodeTranscript(session.transcript(command.origin)).slice(),
      };
    default:
      command satisfies never;
  }
  return undefined;
}

const graphIn = (file: Blob): Promise<StateGraph> =>
  new Response(file.stream().pipeThrough(new DecompressionStream('gzip'))).json();
