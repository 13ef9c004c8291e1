/** The script that a challenge's page loads when the player starts to edit. It uses the compiler of the labs' pages. */
import { compilerClient, Downloads, matching } from '../../web/editor/compiler.browser.ts';
import { Built } from '../../web/editor/lab-data.ts';
import { Fixer } from '../../web/playground/fix/fixer.browser.ts';
import { buildInputOf, flawedRange } from '../../web/playground/fix/flawed-program.ts';
import type { FixKit } from '../../web/playground/fix/page-data.ts';

/** `site`: the site's root. `graph`: see `Fixer`. */
function openFixer(site: URL, id: string, graph: Blob, { workerCode, programs }: FixKit): Fixer {
  const program = programs[id];
  if (program === undefined) throw new Error(`The challenge "${id}" has no program.`);
  const compiler = compilerClient(new Downloads((path) => `${site}assets/${path}`));
  return new Fixer(id, graph, {
    workerCode: async () => workerCode,
    async compile(lines) {
      const { files, entries } = buildInputOf(program, lines);
      const built = await compiler.ask({ kind: 'build', program: { label: id, files }, entries }, matching(Built));
      return { built: built.program, lines: flawedRange(program, lines), problems: built.problems };
    },
  });
}

export type OpenFixer = typeof openFixer;

Object.assign(document.currentScript ?? {}, { data: openFixer });
