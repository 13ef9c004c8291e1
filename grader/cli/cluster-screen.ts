/** The screen of a running cluster: a table of its nodes, recent messages, and a line to type commands into. */
import { PassThrough } from 'node:stream';
import type { Json } from '#contract';
import type { Cluster } from '../cluster/cluster.ts';
import type { Gateway } from '../cluster/gateway/gateway-process.ts';
import type { Sessions } from '../cluster/gateway/sessions.ts';
import type { Clients } from '../cluster/sharded/clients.ts';
import { short, status as statusWords } from '../engine/trace/short.ts';
import { widthOf } from '../engine/trace/text.ts';
import type { BuiltProgram } from '../grading/compiler/program.ts';
import type { Problem } from '../grading/loader/program.ts';
import { programName, shortLab } from '../views/reports/commands.ts';
import { clip, leftAndRight, padEnd } from '../views/reports/layout.ts';
import { count, type Style, sanitised, styleOf } from '../views/reports/style.ts';
import type { Terminal } from './terminal.ts';

const FRAME_MS = 100;
const LOG_MAX = 200;

const CTRL_C = '\u0003';
const CTRL_D = '\u0004';
const CTRL_U = '\u0015';
const DELETE = '\u007f';

function cellOf(value: Json): string {
  if (typeof value === 'string') return value;
  return value === null ? '' : short(value, 40);
}

/** A character may take two UTF-16 code units. */
function withoutLastCharacter(text: string): string {
  const last = [...text.slice(-2)].at(-1) ?? '';
  return text.slice(0, text.length - last.length);
}

/** A heading, and a line for each node. Without `columns`, nodes of different roles show their fields by name. */
export function nodeTableLines(cluster: Cluster, style: Style): string[] {
  const { links, plan, isolated, redisPorts } = cluster;
  const { columns = (status: Json): { readonly [field: string]: Json } => Object(status) } = plan.deployment;
  const { sharded } = plan.deployment;
  const isMixed = plan.deployment.columns === undefined && new Set(plan.nodes.map(({ role }) => role)).size > 1;
  const fields = links.ids.map((node) => {
    const status = links.statuses.get(node);
    const port = node in redisPorts ? { port: redisPorts[node] } : {};
    const group = sharded && { group: sharded.groupOf(node) };
    if (status === undefined) return { ...port, ...group };
    return { ...port, ...group, ...(isMixed ? { status: statusWords(status, style.width) } : columns(status)) };
  });
  const headings = [...new Set(fields.flatMap((it) => Object.keys(it)))];
  const rows = sanitised(
    [
      ['node', 'pid', 'state', ...headings],
      ...links.ids.map((node, place) => [
        node,
        `${cluster.pidOf(node) ?? ''}`,
        cluster.stateOf(node) === 'up' && isolated.includes(node) ? 'cut off' : cluster.stateOf(node),
        ...headings.map((heading) => cellOf(Object(fields[place])[heading] ?? null)),
      ]),
    ],
    style.unicode,
  );
  // Wide enough for the usual values, so that the columns stay in place.
  const usualWidths = [4, 7, 8, ...(sharded ? [5] : []), headings[0] === 'port' ? 5 : 9];
  const widthAt = (column: number) =>
    Math.max(usualWidths[column] ?? 5, ...rows.map((row) => widthOf(row[column] ?? '')));
  const leaders = [...links.leaders(), ...cluster.masters()];
  return rows.map((row, place) => {
    const cells = row.map((cell, column) => padEnd(cell, widthAt(column)));
    const line = clip(cells.join('  ').trimEnd(), style.width, style.ellipsis);
    if (place === 0) return style.ink.dim(line);
    const [node = '', , state] = row;
    if (state !== 'up') return style.ink.red(line);
    return leaders.includes(node) ? style.ink.green(line) : line;
  });
}

export interface RunningCluster {
  readonly cluster: Cluster;
  /** Both are undefined if the lab has no store. */
  readonly sessions: Sessions | Clients | undefined;
  readonly gateway: Gateway | undefined;
  /** The program's label, and the data folder as shown to the user. */
  readonly program: string;
  readonly data: string;
  /** Builds the program as it is now. */
  readonly rebuild: () => Promise<BuiltProgram | readonly Problem[]>;
}

/** The command that connects `redis-cli`, if the cluster has a gateway or a Redis master. */
export function connectCommand(cluster: Cluster, gatewayPort: number | undefined): string | undefined {
  const port = gatewayPort ?? cluster.redisPorts[cluster.masters()[0] ?? cluster.local[0] ?? ''];
  return port === undefined
    ? undefined
    : `redis-cli -p ${port} ${cluster.plan.deployment.redis?.cliFlags ?? ''}`.trim();
}

/** `port`: the gateway's. `lines` yields the typed commands. Ctrl-C and Ctrl-D call `quit`. */
export function openClusterScreen(
  running: RunningCluster,
  port: number | undefined,
  terminal: Terminal,
  quit: () => void,
) {
  const { cluster, sessions, gateway, program } = running;
  const screen = terminal.openScreen(true);
  const lines = new PassThrough({ objectMode: true });
  const log: string[] = [];
  const typed: string[] = [];
  /** How many operations had been answered at each frame of the last second. */
  const totals: number[] = [];
  let input = '';
  let recalled = 0;

  function draw(): void {
    const style = styleOf(terminal);
    const { ink, dot, ellipsis, divider, unicode } = style;
    const { width } = terminal;
    const rate = (totals.at(-1) ?? 0) - (totals[0] ?? 0);
    const title = sanitised(`Lab ${shortLab(cluster.plan.lab)} ${dot} ${programName(program)}`, unicode);
    const clients = `${gateway === undefined ? '' : `${count(rate)} ops/s ${dot} `}${connectCommand(cluster, port) ?? ''}`;
    const rule = ink.dim(divider.repeat(width));
    const top = [
      ink.bold(leftAndRight(title, clients, width, ellipsis)),
      '',
      ...nodeTableLines(cluster, { ...style, width }),
      rule,
    ];
    let visible = sanitised(input.slice(-2 * width), unicode); // a pasted line may be long
    while (widthOf(visible) > width - 4 && visible !== '') visible = visible.slice(1);
    const keys = `help lists the commands ${dot} Ctrl-C stops the cluster`;
    const bottom = [`> ${visible}${terminal.color ? ink.inverse(' ') : '_'}`, ink.dim(clip(keys, width, ellipsis))];
    const room = Math.max(0, screen.height() - top.length - bottom.length);
    const recent = Array.from({ length: room }, (_, row) => log[log.length - room + row] ?? '');
    screen.draw([...top, ...recent, ...bottom].slice(-screen.height()));
  }

  function print(more: readonly string[]): void {
    log.push(...more);
    log.splice(0, log.length - LOG_MAX);
  }

  function press(key: string): void {
    if (key === CTRL_C || key === CTRL_D) quit();
    else if (key === DELETE || key === '\b') input = withoutLastCharacter(input);
    else if (key === CTRL_U) input = '';
    else if (key.length === 3 && 'AB'.includes(key[2] ?? '')) {
      // The escape sequence for the up arrow ends in A, and that for the down arrow in B.
      recalled = Math.max(0, Math.min(typed.length, recalled + (key[2] === 'A' ? -1 : 1)));
      input = typed[recalled] ?? '';
    } else if ((key === '\r' || key === '\n') && input !== '') {
      const { ink, ellipsis } = styleOf(terminal);
      print([ink.cyan(clip(`> ${sanitised(input, terminal.unicode)}`, terminal.width, ellipsis))]);
      typed.push(input);
      recalled = typed.length;
      lines.write(input);
      input = '';
    } else if (key >= ' ') input += key;
  }

  screen.onInput((chunk) => {
    // biome-ignore lint/suspicious/noControlCharactersInRegex: an arrow key is an escape sequence
    for (const key of chunk.match(/\u001b(?:\[[0-9;]*[A-Za-z~]|O[A-Z])|./gsu) ?? []) press(key);
    draw();
  });
  const frames = setInterval(() => {
    totals.push((sessions?.answered ?? 0) + (gateway?.answered() ?? 0));
    if (totals.length > 1 + 1000 / FRAME_MS) totals.shift();
    draw();
  }, FRAME_MS);
  return {
    lines: lines as AsyncIterable<string>, // `press` writes only strings
    print,
    close() {
      clearInterval(frames);
      screen.close();
    },
  };
}
