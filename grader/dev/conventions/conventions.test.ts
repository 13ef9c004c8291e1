/**
 * Tests of the code base itself. Each rule about imports is also tried on a planted mistake, to show that it can fail.
 */
import { execSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { describe, expect, test } from 'vitest';
import { projectFiles } from '#dev/project-files';
import { solutionPath } from '../../grading/course/manifest.ts';
import { listLabs } from '../../grading/loader/labs.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { ImportGraph, importsIn, isCode, isProduct, withoutComments } from './import-graph.ts';
import { bans, columnsMax, groups, markupSinks, wideLinesMax } from './rules.ts';
import { shellMistakes } from './shell-advice.ts';

const files = projectFiles();
const tree = new Map(files.map((file) => [file, readFileSync(join(courseRoot, file), 'utf8')]));
const text = (file: string) => tree.get(file) ?? '';
const code = files.filter(isCode);
const product = code.filter(isProduct);
const markdown = files.filter((file) => file.endsWith('.md'));
const graph = new ImportGraph(tree, await importsIn(tree));

/** The graph after these lines are appended to these files, which may be new. */
async function planted(lines: { readonly [file: string]: string }): Promise<ImportGraph> {
  const added = new Map(Object.entries(lines));
  return new ImportGraph(new Map([...added, ...tree]), [...graph.imports, ...(await importsIn(added))]);
}

describe('imports', () => {
  test('only point down, to the file that defines the name', () => expect(graph.forbiddenImports()).toEqual([]));

  test.each([
    ['grader/cli/say.ts', "import { World } from '#engine';", 'the file that defines the name'],
    ['grader/cli/say.ts', "import('../teacher/course/time.ts');", 'the student copy does not have'],
    ['grader/cli/say.ts', "import './teacher/quiz.ts';", 'the student copy does not have'],
    ['grader/student/watch/keys.ts', "import type { Time } from '../../teacher/course/time.ts';", 'teacher is above'],
    ['grader/views/reports/text.ts', "import '../../grading/judge/api.ts';", 'only types from grading'],
    ['labs/00-warm-up/messages.ts', "import '../../grader/engine/base/draw.ts';", 'may import only'],
    ['grader/engine/base/draw.ts', "import { loadSuite } from '#grading';", 'grading is above engine'],
    ['grader/engine/base/draw.ts', "import '../simulator/world.ts';", 'may not import engine/simulator'],
    ['grader/cli/say.ts', "import '#lab/00-warm-up';", 'the grader knows no lab'],
    ['grader/cli/say.ts', "import './fakes.fixture.ts';", 'must not use test code'],
    ['labs/00-warm-up/messages.ts', "import '../../solutions/00-warm-up/client.ts';", 'may import only'],
  ])('%s: %s is refused', async (file, line, why) => {
    expect((await planted({ [file]: line })).forbiddenImports()).toEqual([expect.stringContaining(why)]);
  });

  test('form no cycle', async () => {
    expect(graph.cycle()).toEqual([]);
    expect((await planted({ 'grader/engine/base/bytes.ts': "import '../index.ts';" })).cycle()).not.toEqual([]);
  });

  test('of a hand-in file are only #contract, other hand-in files, and types', () => {
    const handIn = listLabs().flatMap(({ id, handIn }) => handIn.map((name) => `labs/${id}/${name}`));
    const wrong = graph.imports.filter(
      ({ file, target, specifier, kind }) =>
        handIn.includes(file) && kind !== 'type' && specifier !== '#contract' && !handIn.includes(target),
    );
    expect(wrong).toEqual([]);
    expect(handIn.length).toBeGreaterThan(10);
  });
});

describe('dead code', () => {
  test('every file is used, and the product contains no file that only tests use', () => {
    expect(graph.deadFiles()).toEqual([]);
  });

  test('is found even if it imports itself, has a common name, or has a test', async () => {
    const dead = {
      'grader/engine/base/a.ts': "import './b.ts';",
      'grader/engine/base/b.ts': "import './a.ts';",
      'grader/engine/base/more/index.ts': '',
      'grader/views/viewer/text.ts': 'export const dead = 1;',
      'grader/dev/support/unused.ts': '',
      'grader/views/unused.fixture.ts': '',
      'solutions/00-warm-up/tests/forgotten.ts': '',
    };
    const users = { 'grader/views/viewer/text.test.ts': "import { dead } from './text.ts';" };
    expect((await planted({ ...dead, ...users })).deadFiles()).toEqual(Object.keys(dead));
  });

  test('only the public entry points are indexes', () => {
    const entries = Object.values(JSON.parse(text('package.json')).exports);
    expect(product.filter((file) => /\/index\b.*\.ts$/.test(file) && !entries.includes(`./${file}`))).toEqual([]);
  });
});

/** A lab fresh from `lockstep new` has none, and so no run for its lesson to show. */
const hasPlayground = (lab: string) => code.includes(`labs/${lab}/tests/playground.ts`);

describe('layout', () => {
  const entriesOf = (folder: string) =>
    [
      ...new Set(files.flatMap((file) => (file.startsWith(folder) ? file.slice(folder.length).split('/', 1) : []))),
    ].sort();

  test('grader/ contains the groups and the documentation, and each group has an introduction', () => {
    expect(entriesOf('grader/')).toEqual([...groups, 'docs'].sort());
    // The contract is one file, which starts with its introduction.
    expect(groups.filter((group) => !tree.has(`grader/${group}/README.md`))).toEqual(['contract']);
  });

  test("code for the browser is in web/, except for the lecture site's own", () => {
    const isForBrowser = (file: string) => file.endsWith('.browser.ts');
    expect(product.filter((file) => isForBrowser(file) && !/^grader\/(web|teacher\/site)\//.test(file))).toEqual([]);
  });

  test.each(listLabs())('$id shows a student only the handout, the message types and their own files', (lab) => {
    const { id, handIn } = lab;
    const handout = ['README.md', 'spec.md', ...(hasPlayground(id) ? ['run.svg'] : [])];
    expect(entriesOf(`labs/${id}/`)).toEqual([...handout, 'lab.json', 'messages.ts', 'tests', ...handIn].sort());
    expect(entriesOf(`solutions/${id}/`).filter((it) => it !== 'tests' && it !== 'evidence')).toEqual(
      handIn.filter((name) => solutionPath(lab, name).includes(id)).sort(),
    );
  });
});

test('the core is pure', () => {
  const pure = product.filter((file) => /^grader\/(contract|engine)\//.test(file));
  const wrong = pure.flatMap((file) =>
    bans
      .filter(({ pattern }) => pattern.test(withoutComments(text(file))))
      .map(({ pattern, instead }) => `${file}: ${pattern.source}; use ${instead}`),
  );
  expect(wrong).toEqual([]);
  expect(pure.length).toBeGreaterThan(20);
});

test('only the CLI prints or exits', () => {
  const printing = product.filter(
    (file) =>
      !file.startsWith('grader/cli/') &&
      file !== 'grader/student/testing/index.ts' && // passes what a student's program prints on to Vitest
      // After a backquote, `console.log` is advice to a student, and not a call.
      /(?<!`)\bconsole\.|process\.(exit\(|stdout|exitCode)/.test(withoutComments(text(file))),
  );
  expect(printing).toEqual([]);
});

test('no page builds markup from strings', () => {
  expect(product.filter((file) => markupSinks.test(withoutComments(text(file))))).toEqual([]);
  for (const line of ['a.innerHTML = b', 'a.outerHTML += b', 'a.insertAdjacentHTML(b, c)', 'unsafeSVG(a)'])
    expect(line).toMatch(markupSinks);
});

test("only the files that read the site's own HTML use a parser", () => {
  expect(product.filter((file) => /new DOMParser\b/.test(text(file))).toSorted()).toEqual([
    'grader/teacher/site/live.browser.ts',
    'grader/teacher/site/search.browser.ts',
    'grader/web/lab/lesson-text.browser.ts',
  ]);
});

describe('line width', () => {
  const wideLines = (paths: readonly string[], linesOf = (file: string) => text(file).split('\n')) =>
    paths.flatMap((file) =>
      linesOf(file).flatMap((line, place) =>
        [...line].length > columnsMax ? { at: `${file}:${place + 1}`, line } : [],
      ),
    );

  test('comments are wrapped, and few lines of code are too wide', () => {
    const wide = wideLines(code);
    const comments = wide.filter(({ line }) => /^\s*(\/\/|\/?\*)|\s\/\/ /.test(line) && !line.includes('biome-ignore'));
    expect(comments.map(({ at }) => at)).toEqual([]);
    expect(wide.length).toBeLessThanOrEqual(wideLinesMax);
  });

  test('Markdown is wrapped, except for tables, headings and code', () => {
    const blank = (block: string) => block.replace(/.+/g, '');
    const prose = (file: string) =>
      text(file)
        .replace(/^(`{3,})[\s\S]*?^\1$|^\s*[|#].*$/gm, blank)
        .split('\n');
    expect(wideLines(markdown, prose).map(({ at }) => at)).toEqual([]);
  });
});

test.each(listLabs().filter(({ id }) => hasPlayground(id)))(
  '$id has recorded results, a challenge, and a place in the weekly workflow',
  ({ id }) => {
    expect(text(`solutions/${id}/evidence/verdicts.txt`)).toMatch(/^solution /m);
    expect(text(`labs/${id}/tests/playground.ts`)).toMatch(/\bchallenges\b(?!: \[\])/);
    expect(text('.github/workflows/slow.yml')).toContain(`"${id.slice(0, 2)}"`);
  },
);

describe('documentation', () => {
  test.each(listLabs().filter(({ id }) => hasPlayground(id)))(
    'the lesson of $id shows a run, and starts with links to the rest',
    ({ id, lecture }) => {
      const lesson = text(`labs/${id}/README.md`);
      expect(lesson).toMatch(/!\[[^\]]+\]\(run\.svg\)/);
      const [top] = lesson.split('\n## ');
      for (const link of ['spec.md', `../../lectures/${lecture}/notes.md`]) expect(top).toContain(`](${link}`);
    },
  );

  test('no reference follows an article, which would read as "a Definition 5.1"', () => {
    const misused = /\b(an?|the)\s+:(definition|theorem|figure|exercise)\[.*/gi;
    expect(markdown.flatMap((file) => text(file).match(misused) ?? [])).toEqual([]);
  });

  test('links lead to files that exist', () => {
    const broken = markdown
      .filter((file) => !/^lectures\/[^/]+\/|\/golden\//.test(file)) // the publisher checks the notes
      .flatMap((file) =>
        [
          ...text(file)
            .replace(/^```[\s\S]*?^```$|`[^`\n]*`/gm, '')
            .matchAll(/\]\(([^):#\s]+)[^):]*\)/g),
        ].flatMap(([, link = '']) =>
          existsSync(join(courseRoot, posix.dirname(file), link)) ? [] : `${file}: ${link}`,
        ),
      );
    expect(broken).toEqual([]);
  });

  test("the grader's pages do not link into dev/, which the tarball lacks", () => {
    const packed = markdown.filter((file) => /^grader\/(?!dev\/)/.test(file));
    expect(packed.filter((file) => /\]\((\.\.\/)*dev\//.test(text(file)))).toEqual([]);
  });

  test('source files that comments and guides name exist', () => {
    const exists = (name: string) => files.some((file) => `/${file}`.endsWith(`/${name}`));
    const missing = [
      ...product,
      ...markdown.filter((file) => /^(grader\/(docs\/|\w+\/README)|\.github\/)/.test(file)),
    ].flatMap((file) =>
      [...text(file).matchAll(/`((?:[a-z][\w-]*\/)+[\w.-]+\.ts)`/g)].flatMap(([, name = '']) =>
        exists(name) || /NN-|20-name/.test(name) ? [] : `${file}: ${name}`,
      ),
    );
    expect(missing).toEqual([]);
  });
});

describe('advice works in PowerShell too', () => {
  test('in every guide, hint and message', () => {
    const guides = files.filter((file) => /\.md$|\/lab\.json$/.test(file) && !file.startsWith('findings/'));
    // A hosted autograder's scripts run on its platform's Linux.
    const messages = product.filter((file) => !/autograder/.test(file));
    const wrong = [...guides, ...messages].flatMap((file) =>
      shellMistakes(isCode(file) ? text(file).replace(/^\s*(\/\/|\/?\*).*/gm, '') : text(file)).map(
        (mistake) => `${file}:${mistake}`,
      ),
    );
    expect(wrong).toEqual([]);
  });

  test.each([
    'npm ci && npx lockstep grade 01',
    '`LOCKSTEP_DEBUG=1 npx lockstep grade 00` shows it',
    'export LOCKSTEP_KEY=abc',
    'npx lockstep grade 01 --path "my work" --format json > report.json',
    '`redis-cli GET counter | wc -c`',
    'npx lockstep show 05 --until role=leader,term=2',
    'npx lockstep class 01 @list',
    'npx lockstep class 01 ~/Downloads/class.zip',
    'mkdir -p ../trial/ada',
    'mkdir ../ada ../bob',
    'To start over, run: rm -rf results',
    'run `chmod -R u+rX` on its folder',
  ])('but not: %s', (line) => {
    expect(shellMistakes(line)).toHaveLength(1);
    expect(shellMistakes(`${line}\n\nIn PowerShell, write something else.`)).toEqual([]);
  });
});

test('the project names no machine and no registry', () => {
  const home = process.env.HOME ?? '';
  const wrong = files.filter(
    (file) =>
      text(file).includes(courseRoot) ||
      (home.length > 5 && text(file).includes(`${home}/`)) ||
      /"resolved": "https?:/.test(text(file)),
  );
  expect(wrong).toEqual([]);
});

test('the lock file holds what it names, for every platform: otherwise `npm ci` refuses it', () => {
  type Locked = { optionalDependencies?: { [name: string]: string } };
  const { packages } = JSON.parse(text('package-lock.json')) as { packages: { [path: string]: Locked } };
  const missing = Object.entries(packages).flatMap(([path, { optionalDependencies = {} }]) =>
    Object.keys(optionalDependencies).filter(
      (name) =>
        packages[`node_modules/${name}`] === undefined && packages[`${path}/node_modules/${name}`] === undefined,
    ),
  );
  expect(missing).toEqual([]);
});

test("the browser's compiler is the grader's, and `tsc` is not the browser's older TypeScript", () => {
  const { dependencies } = JSON.parse(text('package.json'));
  expect(dependencies['esbuild-wasm']).toBe(dependencies.esbuild);
  expect(execSync('npx tsc --version', { cwd: courseRoot, encoding: 'utf8' })).toContain(dependencies.typescript);
});
