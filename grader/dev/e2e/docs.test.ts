/** The documentation says what the code does. `npx vitest run docs.test -u` rewrites the generated files. */
import { execSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { describe, expect, test } from 'vitest';
import { examplesIn } from '#dev/examples';
import { fakeContext } from '../../cli/fakes.fixture.ts';
import { commandsOf } from '../../cli/main.ts';
import { gradeLocally } from '../../grading/judge/workers/grade-locally.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { svgFile } from '../../web/page/pages.ts';
import { groups } from '../conventions/rules.ts';

const read = (path: string) => readFileSync(join(courseRoot, path), 'utf8');
const docs = (name: string) => join(courseRoot, 'grader/docs', name);

test('the command reference is the help of the CLI', async () => {
  const sectionOf = (command: Command, name = command.name()): string => {
    const help = command.configureHelp({ helpWidth: 100 }).helpInformation();
    const inner = command.commands.map((it) => sectionOf(it, `${name} ${it.name()}`));
    return [`### ${name}\n\n\`\`\`text\n${help}\`\`\`\n`, ...inner].join('\n');
  };
  const visibleIn = async (isStudentCopy: boolean) =>
    (await commandsOf(fakeContext({ isStudentCopy }))).filter((it) =>
      it.parent?.createHelp().visibleCommands(it.parent).includes(it),
    );
  const teachers = await visibleIn(false);
  const students = await visibleIn(true);
  const isIn = (commands: readonly Command[]) => (one: Command) =>
    commands.some((it) => it.name() === one.name() && it.description() === one.description());
  const chapters = {
    'For everyone': teachers.filter(isIn(students)),
    'Only in the student copy': students.filter((it) => !isIn(teachers)(it)),
    'Only for teachers': teachers.filter((it) => !isIn(students)(it)),
  };
  const page = [
    '# Command reference\n\n<!-- Generated from the CLI by `npx vitest run docs.test -u`. Do not edit. -->\n',
    'Run each command as `npx lockstep COMMAND`. `npx lockstep help COMMAND` prints the same text.\n',
    ...Object.entries(chapters).flatMap(([title, commands]) => [
      `## ${title}\n`,
      ...commands.map((it) => sectionOf(it)),
    ]),
  ];
  await expect(page.join('\n')).toMatchFileSnapshot(docs('commands.md'));
});

describe('the README', () => {
  const readme = read('README.md');
  const [node = ''] = examplesIn('README.md', 'ts');

  test('has a node that is formatted like our own code', () => {
    const options = { cwd: courseRoot, input: node, encoding: 'utf8' } as const;
    expect(execSync('npx biome format --stdin-file-path client.ts', options)).toBe(node);
  });

  test('shows the counterexample that its node really gets', async () => {
    const lab = '00-warm-up';

    const solution = readProgram(lab, { kind: 'solution' });
    const program = { ...solution, files: new Map(solution.files).set('client.ts', node) };
    const outcome = await gradeLocally({ lab, program, test: 'lossy-storm' });
    const shown = outcome.kind === 'graded' ? outcome.report.failures[0]?.counterexample : undefined;
    if (!shown) throw new Error("The README's node gets no counterexample.");
    expect(readme).toContain(`**Rule:** ${shown.rule}\n>\n> **Violation:** ${shown.because}`);
    const run = { ...shown, marks: shown.facts.map(({ event }) => event) };
    await expect(await svgFile(run, shown.because)).toMatchFileSnapshot(docs('counterexample.svg'));
  });

  test('quotes the totals of the latest blind trial', () => {
    const figure = /\*\*\d+ of \d+\*\*/g;
    const sections = read('solutions/README.md').split('\n## ');
    const latest = sections.findLast((section) => section.startsWith('The trial for version'));
    expect(readme.match(figure)).toEqual(latest?.match(figure) ?? []);
  });
});

test("the groups' introductions name functions that are in the files they link to", () => {
  const rows = groups
    .slice(1)
    .flatMap((group) =>
      [...read(`grader/${group}/README.md`).matchAll(/\]\((\S+?)\).* \| `(?:\w+\.)?(\w+)` \|$/gm)].map(
        ([, file, name]) => ({ file: `grader/${group}/${file}`, name }),
      ),
    );
  const missing = rows.filter(
    ({ file, name }) => !new RegExp(`(function\\*?|class|const|private) ${name}\\b`).test(read(file)),
  );
  expect(missing).toEqual([]);
  expect(rows.length).toBeGreaterThan(5);
});
