/** Records a lab's example run, so that a page can show it without the program. */

import type { Manifest } from '../../grading/course/manifest.ts';
import { playTestId } from '../../grading/course/playground.ts';
import { loadPlayground } from '../../grading/loader/load-playground.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import type { Frame } from './frame.ts';
import { buildFor, loadLab } from './load-lab.ts';
import type { Scene } from './scene.ts';

/** JSON data. It reveals no more than a figure does: no fields and no printed lines. Times are in µs. */
export interface Animation {
  /** What happens, for readers who cannot see it. */
  readonly alt: string;
  /** At normal speed, this much virtual time passes in one second. */
  readonly perSecond: number;
  /** Each scene lasts until the next one. */
  readonly scenes: readonly { readonly at: number; readonly scene: Scene }[];
  /** Each caption tells what happens up to its time. */
  readonly captions: readonly { readonly until: number; readonly text: string }[];
}

/** The solution's run. Undefined if the lab has no example. Throws a CourseError. */
export async function animationOf(manifest: Manifest): Promise<Animation | undefined> {
  const example = (await loadPlayground(manifest.id))?.example;
  if (example === undefined) return undefined;
  const { world, actions, moments, alt } = example;
  const lab = await loadLab(manifest);
  const { built } = await buildFor(lab, readProgram(manifest.id, { kind: 'solution' }));
  const session = lab.playground.open({ test: playTestId(world), seed: 1, actions }, built);
  const captions = moments.map(({ at, caption }) => ({ until: 1000 * at, text: caption }));
  const end = captions.at(-1)?.until ?? 0;
  const scenes: Animation['scenes'][number][] = [];
  for (let at = 0; at <= end; ) {
    session.reach({ at, taken: actions.length });
    const frame = session.frame();
    scenes.push({ at, scene: sceneOf(frame) });
    if (frame.ending !== undefined) break;
    at = frame.nextAt;
  }
  return { alt, perSecond: 1000 * session.frame().msPerSecond, scenes, captions };
}

/** Names each property, so that nothing that is added to a frame gets published by accident. */
function sceneOf({ layout, nodes, messages, cuts, picture }: Frame): Scene {
  return {
    layout,
    nodes: nodes.map(({ id, isUp, hasStarted, isPaused, waiting, timers }) => ({
      id,
      isUp,
      hasStarted,
      isPaused,
      waiting,
      timers,
    })),
    messages: messages.map(({ key, from, to, left, arrives, mark, type }) => ({
      key,
      from,
      to,
      left,
      arrives,
      mark,
      text: type,
    })),
    cuts,
    picture: { rows: picture.rows.map(({ boxes: _, ...row }) => row) },
  };
}
