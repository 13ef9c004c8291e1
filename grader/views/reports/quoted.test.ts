import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { onPath } from '#dev/system-program';
import { quoted } from './commands.ts';

const paths: readonly (readonly [path: string, word: string, read?: string])[] = [
  ['../term/lab-1', '../term/lab-1'],
  ['ada@example.org', 'ada@example.org'],
  ['my work/lab (1)', '"my work/lab (1)"'],
  ['Lovelace,Ada', '"Lovelace,Ada"'],
  ['@ada', '"@ada"'],
  ["O'Brien & co; #1", `"O'Brien & co; #1"`],
  ['王小明', '"王小明"'],
  ['C:\\Users\\ada', '"C:\\Users\\ada"'],
  ['.\\my work\\', '".\\my work/"', '.\\my work/'],
  ['\\\\server\\share', "'\\\\server\\share'"],
  ['$HOME `x` done!', "'$HOME `x` done!'"],
  ['“final”', "'“final”'"],
  ["O'Brien’s $5", `O"'"'Brien'"’"'s $5'`],
  ["$5 O'Brien", `./'$5 O'"'"'Brien'`, "./$5 O'Brien"],
];

test('a path is quoted only as much as necessary', () => {
  expect(paths.map(([path]) => quoted(path))).toEqual(paths.map(([, word]) => word));
});

const shells = [onPath('sh'), onPath('pwsh', 'powershell.exe')].flatMap((shell) => shell ?? []);

test.each(shells)('%s passes each word to Node as its path', (shell) => {
  const line = `node -p "JSON.stringify(process.argv.slice(1))" ${paths.map(([path]) => quoted(path)).join(' ')}`;
  // An encoded command reaches PowerShell without another round of quoting.
  const encoded = ['-NoProfile', '-EncodedCommand', Buffer.from(line, 'utf16le').toString('base64')];
  const printed = execFileSync(shell, /\bsh$/.test(shell) ? ['-c', line] : encoded, { encoding: 'utf8' });
  expect(JSON.parse(printed)).toEqual(paths.map(([path, , read = path]) => read));
});
