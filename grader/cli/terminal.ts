/**
 * The terminal: everything that commands print goes through it. They take a `Terminal`, which tests replace with a
 * fake.
 */
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';

export interface Terminal {
  /** In columns; 80 when unknown. */
  readonly width: number;
  readonly color: boolean;
  readonly unicode: boolean;
  /** stderr is a terminal: a progress line can be drawn there and redrawn. */
  readonly live: boolean;
  /** stdin and stdout are terminals: keys can be read and the screen redrawn. */
  readonly interactive: boolean;
  out(text: string): void;
  err(text: string): void;
  /** Draws the progress line; null removes it. Does nothing unless `live`. */
  status(line: string | null): void;
  /** The answer in lower case; '' if the input ends. Only when `interactive`. */
  ask(question: string): Promise<string>;
  /** The lines of standard input. None if it is a terminal but stdout is not, as for a job in the background. */
  lines(): AsyncIterable<string> | Iterable<string>;
  /** Reads keys until the screen is closed. `whole`: also takes over the window. Only when `interactive`. */
  openScreen(whole: boolean): Screen;
}

/** The whole terminal as a page of lines that is redrawn, and its keys. Closing it restores what was there before. */
export interface Screen {
  height(): number;
  draw(lines: readonly string[]): void;
  /** For a screen that is not `whole`. */
  print(text: string): void;
  onInput(take: (chunk: string) => void): void;
  onResize(take: () => void): void;
  /** Hands the terminal to another program until it exits. Output is deferred in the meantime. */
  lend(to: () => Promise<void>): Promise<void>;
  close(): void;
}

/** The part of a terminal that decides how text looks. */
export const lookOf = ({ width, color, unicode }: Terminal): Pick<Terminal, 'width' | 'color' | 'unicode'> => ({
  width,
  color,
  unicode,
});

type Env = Readonly<Record<string, string | undefined>>;

export interface Streams {
  readonly stdin: Readable & { readonly isTTY?: boolean; setRawMode?(raw: boolean): unknown };
  readonly stdout: Writable & { readonly isTTY?: boolean; readonly columns?: number; readonly rows?: number };
  readonly stderr: Writable & { readonly isTTY?: boolean; readonly columns?: number };
}

/** In columns. Longer lines are hard to read, and diagrams gain nothing from them. */
const widthMax = 120;

export function terminalOf({ stdin, stdout, stderr }: Streams, env: Env, platform: string): Terminal {
  let drawn = false;
  const clear = () => {
    if (drawn) stderr.write('\r\u001b[2K');
    drawn = false;
  };
  const live = stderr.isTTY === true && env.TERM !== 'dumb' && !env.CI;
  return {
    get width() {
      return Math.min(widthMax, (stdout.isTTY ? stdout.columns : undefined) || 80);
    },
    color: hasColor(env, stdout.isTTY === true),
    unicode: hasUnicode(env, platform),
    live,
    interactive: stdin.isTTY === true && stdout.isTTY === true && env.TERM !== 'dumb',
    out(text) {
      clear();
      stdout.write(text);
    },
    err(text) {
      clear();
      stderr.write(text);
    },
    status(line) {
      if (!live) return;
      clear();
      if (line === null) return;
      stderr.write(line);
      drawn = true;
    },
    ask: (question) =>
      new Promise((answer) => {
        const lines = createInterface({ input: stdin, output: stdout }).on('close', () => answer(''));
        lines.question(question, (text) => {
          answer(text.trim().toLowerCase());
          lines.close();
        });
      }),
    lines: () => (stdin.isTTY && !stdout.isTTY ? [] : createInterface({ input: stdin })),
    openScreen: (whole) => screenOf(stdin, stdout, whole),
  };
}

const alternate = { enter: '\u001b[?1049h\u001b[?25l', leave: '\u001b[?25h\u001b[?1049l' };

function screenOf(stdin: Streams['stdin'], stdout: Streams['stdout'], whole: boolean): Screen {
  let isOurs = false;
  let page = '';
  let unprinted = '';
  const print = (text: string) => {
    unprinted += text;
    if (!isOurs || unprinted === '') return;
    stdout.write(unprinted);
    unprinted = '';
  };
  const take = (wanted: boolean) => {
    if (isOurs === wanted) return;
    isOurs = wanted;
    stdin.setRawMode?.(wanted);
    if (wanted) stdin.resume();
    else stdin.pause();
    if (whole) stdout.write(wanted ? alternate.enter + page : alternate.leave);
    print('');
  };
  const forget = () => {
    page = '';
  };
  const giveBack = () => take(false);
  stdin.setEncoding('utf8');
  take(true);
  stdout.on('resize', forget);
  process.on('exit', giveBack); // a second signal ends the process immediately
  const undo: (() => void)[] = [giveBack, () => stdout.off('resize', forget), () => process.off('exit', giveBack)];
  return {
    height: () => stdout.rows || 24,
    draw(lines) {
      // Clears each line just before it is written, because clearing the whole window first would flicker.
      const next = `\u001b[H${lines.map((line) => `\u001b[2K${line}`).join('\r\n')}`;
      if (isOurs && next !== page) stdout.write(next);
      page = next;
    },
    print,
    onInput(take) {
      stdin.on('data', take);
      undo.push(() => stdin.off('data', take));
    },
    onResize(take) {
      stdout.on('resize', take);
      undo.push(() => stdout.off('resize', take));
    },
    async lend(to) {
      if (!isOurs) return; // a key that was pressed twice
      take(false);
      try {
        await to();
      } finally {
        take(undo.length > 0); // unless it was closed in the meantime
      }
    },
    close() {
      for (const back of undo.splice(0)) back();
    },
  };
}

/** NO_COLOR (https://no-color.org) takes precedence, then FORCE_COLOR, then whether the output is a terminal. */
export function hasColor(env: Env, isTerminal: boolean): boolean {
  if (env.NO_COLOR) return false;
  if (env.FORCE_COLOR !== undefined) return env.FORCE_COLOR !== '0' && env.FORCE_COLOR !== 'false';
  return isTerminal && env.TERM !== 'dumb';
}

/** True, unless the locale is not UTF-8 or the console is known to lack the characters. */
export function hasUnicode(env: Env, platform: string): boolean {
  if (env.TERM === 'linux' || env.TERM === 'dumb') return false;
  if (platform === 'win32')
    return Boolean(env.WT_SESSION || env.TERM_PROGRAM || env.ConEmuTask || env.TERM?.startsWith('xterm'));
  const locale = env.LC_ALL || env.LC_CTYPE || env.LANG;
  return !locale || /utf-?8/i.test(locale);
}
