/** Every command in a guide is run by a test, or is listed here with the reason why it cannot be. */
import { marked } from 'marked';
import { expect, test } from 'vitest';
import { examplesIn } from '#dev/examples';
import { fakeContext } from '../../cli/fakes.fixture.ts';
import { commandsOf } from '../../cli/main.ts';
import { guides, readInKit } from './guides.fixture.ts';

const notRun = {
  'git clone ADDRESS lockstep': 'The address depends on where Lockstep is published.',
  'git pull': "It needs a teacher's repository, and runs none of our code.",
  'Set-ExecutionPolicy -Scope CurrentUser RemoteSigned': "It would change a Windows user's security settings.",
  '(redis-cli -p 7379 GET counter).Length': 'It needs PowerShell. We run the POSIX command beside it.',
  '.ci/run': 'It runs the tests. The workflow runs the same stages as separate jobs.',
  'npm run test:all': 'It runs the tests. .ci/run starts each of its stages.',
  'npm run test:slow': 'It would run itself. The weekly workflow starts each of its stages.',
  'npm run test:mutation -- lateness points/score': 'It would repeat a long part of the stage that runs all areas.',
  'npx vitest run --mode slow prediction': 'It runs a file of the slow tier.',
  'npx vitest run --mode slow challenge-wins': 'It runs a file of the slow tier.',
  'npm run bench -- nemesis': 'It runs dozens of real clusters, for a minute each. We run one for lab 06.',
  'npm run bench -- cost-short': 'It runs `npm test` in two fresh clones, and needs an idle machine.',
  'npm run bench -- nemesis-wrong': 'It runs a real cluster for each of hundreds of variants, for a minute each.',
  'npm run bench -- harm': 'It gives hundreds of variants a full run.',
};

/** The command, the file that runs it, and how it is written there, if that differs. */
const runElsewhere: readonly (readonly [command: string, file: string, text?: string])[] = [
  ['npm ci', '.ci/run'],
  ['npm start', '.github/workflows/ci.yml'],
  ['npm.cmd ci; npm.cmd start', '.github/workflows/ci.yml'],
  ['npm run test:slow -- 05', '.github/workflows/slow.yml', 'npm run test:slow -- '],
  ['npm test', 'grader/dev/tiers/main.ts'],
  ['npm run test:mutation', 'grader/dev/tiers/main.ts'],
  ['npm run check', 'grader/dev/tiers/main.ts'],
  ['npx lockstep check', 'grader/dev/tiers/main.ts'],
  ['npx lockstep strength 01', 'grader/dev/tiers/main.ts', 'npx lockstep strength '],
  ['npx vitest run mine.test', 'grader/student/testing/guide.system.test.ts', "'run', 'mine.test'"],
  ['redis-cli --pipe', 'grader/cluster/cluster.system.test.ts'],
];

const SHELL_COMMAND = /^\(?(np[mx](\.cmd)?|node|git|pip|go|bash|sh|redis-\w+|Set-\w+) |^\.ci\//;
/** What labs/cluster.md has its reader type into a running cluster. */
const CONSOLE_COMMAND = /^[a-z]\w* [^-]/;
/** A word in capitals, a saved run, an address or a version, for which a test may put in any word. */
const PLACEHOLDER = /\S*FILE\S*|\b[A-Z]{2,}\b|\bN\b|redis:\S+|[\d.]+(?=\.tgz)/g;

const linesOf = (script: string): string[] =>
  script
    .replace(/ +# .*/g, '')
    .trim()
    .split(/\n| && /);

function codeIn(markdown: string) {
  const spans: string[] = [];
  const shellLines: string[] = [];
  marked.walkTokens(marked.lexer(markdown), (token) => {
    if (token.type === 'codespan') spans.push(...linesOf(token.text));
    if (token.type === 'code' && /^((ba)?sh|shell|powershell)$/.test(token.lang))
      shellLines.push(...linesOf(token.text));
    if (token.type === 'code' && !token.lang) shellLines.push(...(token.text.match(/(?<=^[$>] ).*/gm) ?? []));
  });
  return { spans, shellLines };
}

function commandsIn(markdown: string, hasConsole = false): string[] {
  const { spans, shellLines } = codeIn(markdown);
  return [...shellLines, ...spans.filter((it) => SHELL_COMMAND.test(it) || (hasConsole && CONSOLE_COMMAND.test(it)))];
}

const slowTest = readInKit('grader/dev/e2e/guide-commands.slow.test.ts');
const accountedFor = [
  ...(slowTest.match(/(?<=\b(run|start|startAndStop|type)\(\s*['`])[^'`]+/g) ?? []),
  // `tarball.system.test.ts` runs these, and fails if there is another block.
  ...examplesIn('grader/docs/teaching.md', 'sh').flatMap(linesOf),
  // `examples.system.test.ts` does the same with these.
  ...examplesIn('grader/docs/writing-a-lab.md', 'sh').flatMap(linesOf),
  ...runElsewhere.map(([command]) => command),
  ...Object.keys(notRun),
];

function isUntested(command: string): boolean {
  // Redis's own commands are in capitals too.
  const general = /^np[mx] | KEY/.test(command) ? command.replace(PLACEHOLDER, '…') : command;
  const escaped = general.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
  const pattern = new RegExp(`^${escaped.replaceAll('…', '\\S+')}$`);
  return !accountedFor.some((it) => pattern.test(it));
}

const written = guides.flatMap((guide) => commandsIn(readInKit(guide), guide === 'labs/cluster.md'));

test('every command is run', () => {
  expect(written.filter(isUntested), 'Run these in guide-commands.slow.test.ts').toEqual([]);
});

test('a new command would be noticed', () => {
  const guide = 'Try `npx lockstep grade 01\n--quickly` or `npx lockstep help COMMAND`.\n```sh\nnpm ci && make\n```';
  expect(commandsIn(guide).filter(isUntested)).toEqual(['make', 'npx lockstep grade 01 --quickly']);
});

test('the exceptions are up to date', () => {
  const listed = [...Object.keys(notRun), ...runElsewhere.map(([command]) => command)];
  expect(listed.filter((command) => !written.includes(command))).toEqual([]);
  expect(runElsewhere.filter(([command, file, text = command]) => !readInKit(file).includes(text))).toEqual([]);
});

test('a mention such as `class --diff` or `--diff` names an option that exists', async () => {
  const kinds = [{}, { isStudentCopy: true }];
  const commands = (await Promise.all(kinds.map((kind) => commandsOf(fakeContext(kind))))).flat();
  // The guide for contributors also has the options of other tools.
  const spans = guides.flatMap((guide) => (guide.endsWith('CONTRIBUTING.md') ? [] : codeIn(readInKit(guide)).spans));
  const wrong = spans.filter((span) => {
    const words = span.replace(/^(npx )?lockstep (?!-)/, '').split(' ');
    const meant = commands.filter((it) => span.startsWith('--') || it.name() === words[0]);
    const options = meant.flatMap((it) => [it, ...it.commands]).flatMap((it) => it.options.map(({ long }) => long));
    return meant.length > 0 && words.some((word) => word.startsWith('--') && !options.includes(word));
  });
  expect(wrong).toEqual([]);
  expect(spans).toContain('class --diff');
});
