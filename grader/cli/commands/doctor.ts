/** `lockstep doctor`: shows what this machine has, and the effect of anything that is missing. */
import { hang } from '../../views/reports/layout.ts';
import { type Style, styleOf } from '../../views/reports/style.ts';
import type { Context } from '../context.ts';
import { type Diagnosis, examine } from '../examine.ts';
import { type ExitCode, exit } from '../exit.ts';

export async function doctor(context: Context): Promise<ExitCode> {
  const { terminal } = context;
  const style = styleOf(terminal);
  const findings: Diagnosis[] = [];
  for await (const finding of examine(context)) {
    terminal.status(null);
    terminal.out(`${findingLines(finding, style).join('\n')}\n`);
    findings.push(finding);
    if (context.signal.aborted) return exit.interrupted;
  }
  const missing = findings.filter((finding) => finding.kind === 'missing');
  const verdict =
    missing.length === 0
      ? `Grading works on this machine. Start with: ${style.ink.cyan('npx lockstep list')}`
      : `Grading does not work on this machine yet. To fix: ${missing.map((finding) => finding.what).join(', ')}.`;
  terminal.out(`\n${verdict}\n`);
  return missing.length === 0 ? exit.ok : exit.notEstablished;
}

const whatWidth = 12;

function findingLines(finding: Diagnosis, style: Style): string[] {
  const mark = { fine: style.mark('passed'), limited: '!', missing: style.mark('violated') }[finding.kind];
  const paint = { fine: style.ink.green, limited: style.ink.yellow, missing: style.ink.red }[finding.kind];
  const lead = `  ${mark} ${finding.what.padEnd(whatWidth)}  `;
  const lines = hang(lead, finding.found, style.width);
  const cost =
    finding.kind === 'fine' ? [] : hang(' '.repeat(lead.length), `${finding.cost} ${finding.fix}`.trim(), style.width);
  return [...lines.map((line, i) => (i === 0 ? `  ${paint(mark)}${line.slice(3)}` : line)), ...cost];
}
