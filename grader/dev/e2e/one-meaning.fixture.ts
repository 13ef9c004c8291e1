/** A differential test: a program does the same in plain Node and in each tool, or each tool refuses it. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gradingOf } from '#dev/edited-solution';
import { Cluster } from '../../cluster/cluster.ts';
import { planCluster } from '../../cluster/plan.ts';
import type { Judge } from '../../grading/judge/api.ts';
import { prepareDebugRun } from '../../grading/judge/runs/debug-run.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import type { Problem, Program } from '../../grading/loader/program.ts';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { TestedLab } from '../../student/testing/tested-lab.ts';
import { classNamed } from '../../student/testing/testing.fixture.ts';
import { buildFor, loadLab } from '../../web/playground/load-lab.ts';

const lab = '00-warm-up';

type Files = ReadonlyMap<string, string>;

/** The result of `outcomes()` in main.ts, in a new process, with no compiler at all. The files must have no types. */
export function inPlainNode(files: Files): string[] {
  const cwd = makeTempFolder();
  const run = "import { outcomes } from './main.ts'; console.log(JSON.stringify(outcomes()));";
  for (const [name, text] of new Map(files).set('run.ts', run))
    writeFileSync(join(cwd, name.replace('.ts', '.mjs')), text.replaceAll(".ts'", ".mjs'"));
  const printed = execFileSync(process.execPath, ['run.mjs'], { cwd, encoding: 'utf8' });
  return JSON.parse(printed.trimEnd().split('\n').at(-1) ?? '');
}

/**
 * A program whose client compares `outcomes()` with `expected`. It throws its finding, such as "all 7 agree", because
 * every tool reports an exception, whether or not it listens to prints.
 */
export function comparing(files: Files, expected: readonly string[] = inPlainNode(files)): Program {
  const client = `import { Node } from '#contract';
    import { outcomes } from './main.ts';
    const expected = ${JSON.stringify(expected)};
    export class Client extends Node {
      onStart() {
        const found = outcomes();
        const at = expected.findIndex((it, i) => it !== found[i]);
        const finding = at < 0
          ? \`all \${found.length} agree\`
          : \`body \${at} gives \${found[at]}, not \${expected[at]}\`;
        console.log(finding);
        throw new Error(finding);
      }
    }`;
  const solution = gradingOf(lab).programOf({ kind: 'solution' });
  return { ...solution, files: new Map([...solution.files, ...files, ['client.ts', client]]) };
}

const placesOf = (problems: readonly Problem[]) =>
  problems.map(({ file, line, text }) => `${file}:${line} ${text}`).join();

/** Each tool runs a program, and resolves to a text with its exception, or with the places where it was refused. */
export function toolsOf(judge: Judge) {
  const grading = (test: string) => async (program: Program) => {
    const outcome = await judge.grade({ lab, program, test });
    if (outcome.kind !== 'graded') throw new Error(JSON.stringify(outcome));
    const { problems, failures } = outcome.report;
    return (
      placesOf(problems) ||
      JSON.stringify([{ ...failures[0]?.counterexample, events: [], transcript: null }, outcome.engineNotes])
    );
  };
  return {
    grade: grading('hello'),
    'the model checker': grading('two-questions'),

    /** In a browser, it has the same sealed loader as `grade`. */
    async 'the playground'(program: Program) {
      const loaded = await loadLab(loadManifest(lab));
      const { built, problems } = await buildFor(loaded, program);
      if (problems.length > 0) return placesOf(problems);
      const test = loaded.playground.menu.worlds[0]?.test ?? '';
      const session = loaded.playground.open({ test, seed: 1, actions: [] }, built, { isTraced: true });
      session.play(1_000);
      return JSON.stringify(session.counterexample());
    },

    async debug(program: Program) {
      const prepared = await prepareDebugRun(
        { lab, test: 'hello', property: null, run: { seed: 1, choices: [] } },
        program,
      );
      if (!('start' in prepared)) return placesOf(prepared);
      // Only the printed lines come from the debugger's own build.
      const lines: string[] = [];
      prepared.start(({ text }) => lines.push(text));
      return lines.at(-1) ?? '';
    },

    '#testing': (program: Program) =>
      new TestedLab(loadManifest(lab), program, () => {}).startNode(classNamed('Client')).then(() => '', String),

    async cluster(program: Program) {
      const plan = await planCluster({ lab, servers: 1 }, program);
      if (!('nodes' in plan)) return placesOf(plan);
      const cluster = new Cluster(plan, { data: makeTempFolder(), program: 'a test', isScratch: true });
      try {
        await Promise.all([once(cluster, 'failed'), cluster.start(['c1'])]);
        return JSON.stringify(cluster.firstFailure);
      } finally {
        await cluster.stop();
      }
    },
  };
}
