/**
 * Calls a pure exported function with JSON arguments and a JSON result. The step limit and error messages are the same
 * as for a handler.
 */

import { REFUSED } from '../../../engine/base/codec.ts';
import { SharedNode } from '../../../engine/simulator/current-node.ts';
import { describeThrown, isStackOverflow, tooDeep, tooLong } from '../../../engine/simulator/describe-thrown.ts';
import type { BootedProgram, StartBoot } from '../../../engine/simulator/live-backend.ts';
import { listening } from '../../../engine/simulator/printing.ts';
import type { NodeError } from '../../../engine/trace/events.ts';
import { DependenceGraph } from '../../../engine/tracer/dependence-graph.ts';
import { Printer } from '../../../engine/tracer/printer.ts';
import { sliceOf } from '../../../engine/tracer/slice.ts';
import { anyJson } from '../../codec/codec.ts';
import type { BuiltProgram } from '../../compiler/program.ts';
import type { CallAnswer, CallCommand } from './messages.ts';
import { whereIn } from './where.ts';

/** For a slice, `start` must be the program with probes. */
export function callFunction(start: StartBoot, program: BuiltProgram, command: CallCommand): CallAnswer {
  if (command.trace === undefined) return call(start, program, command);
  if (command.trace === 'slice') return callWithSlice(start, program, command);
  let booted: BootedProgram | undefined;
  const printer = new Printer(() => ({ at: whereIn(program)(booted?.position() ?? -1) }));
  const answer = listening(printer, () => call((hooks) => (booted = start(hooks)), program, command));
  return { ...answer, notes: printer.take() };
}

/** To the graph, the call is the only handler of a run. */
function callWithSlice(start: StartBoot, program: BuiltProgram, command: CallCommand): CallAnswer {
  const graph = new DependenceGraph(program.probed?.sites ?? []);
  graph.start(0, '', {});
  const answer = call((hooks) => start({ ...hooks, sites: graph }), program, command);
  const error = answer.kind === 'node-error' ? answer.nodeError : undefined;
  const thrown = error?.at && graph.failedAt(error.at, 0);
  // The lines that were recorded say nothing about the end of a longer call, unless it never ends.
  const isEndless = error?.kind === 'overrun';
  if (!graph.isComplete(0) && !isEndless) return answer;
  const handlers = thrown === undefined ? [{ event: 0, distance: 0 }] : [];
  const criterion = { effects: [], statuses: [], handlers, ...(isEndless && { endless: 0 }) };
  return { ...answer, slice: sliceOf(graph, criterion, thrown).map(([, line]) => line) };
}

function call(start: StartBoot, program: BuiltProgram, command: CallCommand): CallAnswer {
  let nodeError: NodeError | undefined;
  let engineNote: string | undefined;
  let position = -1;
  let writtenNames: Record<string, string> | undefined;
  const stop = (kind: NodeError['kind'], text: string): never => {
    nodeError ??= { kind, text };
    throw new Error(text);
  };
  try {
    const booted = start({
      Node: SharedNode,
      todo: (what) => stop('todo', String(what)),
      overrun: (kind) =>
        stop('overrun', kind === 'depth' ? tooDeep(command.export) : tooLong(command.export, command.bounds.stepsMax)),
      steps: command.bounds.stepsMax,
    });
    writtenNames = booted.writtenNames;
    booted.reset(command.bounds.stepsMax); // a shared program still has the counters from the previous call
    const found = booted.exports[command.file]?.[command.export];
    if (typeof found !== 'function')
      stop('missing', `${command.file} does not export a function called ${command.export}.`);
    try {
      const raw: unknown = (found as (...args: unknown[]) => unknown)(...command.args.map((arg) => anyJson.clone(arg)));
      const value = anyJson.copy(raw);
      if (value === REFUSED) stop('refused', `${command.export} must return JSON data, but ${anyJson.refusal(raw)}.`);
      else if (nodeError === undefined) return { kind: 'answered', value };
    } finally {
      position = booted.position();
    }
  } catch (error) {
    if (nodeError === undefined && isStackOverflow(error))
      nodeError = { kind: 'overrun', text: tooDeep(command.export) };
    if (nodeError === undefined) {
      let text = 'threw something that cannot be shown';
      try {
        text = describeThrown(
          error,
          (message) => {
            engineNote = message;
          },
          writtenNames,
        );
      } catch {
        // reading the value threw again: keep the text above
      }
      nodeError = { kind: 'threw', text: `${command.export} ${text}` };
    }
  }
  const at = whereIn(program)(position);
  return {
    kind: 'node-error',
    // Every path to this line has set it.
    nodeError: { ...(nodeError as NodeError), ...(at === undefined ? {} : { at }) },
    ...(engineNote === undefined ? {} : { engineNote }),
  };
}
