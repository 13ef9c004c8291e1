import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { otherVersions } from '#dev/other-node';
import { nodeErrors } from '#dev/sample-endings';
import { sampleReport } from '#dev/sample-reports';
import {
  checkCores,
  checkMemory,
  checkNode,
  checkTerminal,
  checkWriting,
  type Diagnosis,
  examine,
  testedNodeVersions,
} from './examine.ts';
import { FakeTerminal, fakeContext, fakeJudge, graded } from './fakes.fixture.ts';
import { main } from './main.ts';

test.each([
  [checkNode('20.19.0'), 'fine'],
  [checkNode('24.1.0'), 'fine'],
  [checkNode('22.18.0'), 'fine'],
  [checkNode('26.0.0'), 'fine'],
  [checkNode('23.11.0'), 'limited'],
  [checkCores(8), 'fine'],
  [checkCores(1), 'limited'],
  [checkMemory(4e9), 'fine'],
  [checkMemory(1e9), 'limited'],
  [checkTerminal({ terminal: new FakeTerminal() }), 'fine'],
  [checkTerminal({ terminal: Object.assign(new FakeTerminal(), { width: 60 }) }), 'limited'],
  [checkTerminal({ terminal: Object.assign(new FakeTerminal(), { unicode: false }) }), 'limited'],
] satisfies [Diagnosis, Diagnosis['kind']][])('%o', (finding, kind) => {
  expect(finding.kind).toBe(kind);
  if (finding.kind !== 'fine') expect(finding.cost).toMatch(/\.$/); // every finding states its effect
});

test('a folder that cannot be written', () => {
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-doctor-'));
  expect(checkWriting(folder).kind).toBe('fine');
  rmSync(join(folder, '.lockstep'), { recursive: true });
  writeFileSync(join(folder, '.lockstep'), 'in the way');
  expect(checkWriting(folder)).toMatchObject({ kind: 'limited', cost: expect.stringContaining('replay') });
  rmSync(folder, { recursive: true });
});

async function doctor(judge: ReturnType<typeof fakeJudge>) {
  const cwd = mkdtempSync(join(tmpdir(), 'lockstep-doctor-'));
  const context = fakeContext({ judge, cwd });
  const code = await main(['doctor'], context);
  rmSync(cwd, { recursive: true });
  return { code, printed: context.terminal.printed };
}

test('a program that runs: exit 0', async () => {
  const { code, printed } = await doctor(fakeJudge(() => graded(sampleReport({}))));
  expect(code).toBe(0);
  expect(printed).toContain('a program runs in a separate process');
  expect(printed).toContain('Grading works on this machine.');
});

test('a program that does not run: exit 4, with the consequences', async () => {
  const { code, printed } = await doctor(fakeJudge(() => Promise.reject(new Error('bad option: --permission'))));
  expect(code).toBe(4);
  expect(printed).toContain('a program could not run: bad option: --permission');
  expect(printed).toContain('No program can be graded.');
});

test('the quick findings come first', async () => {
  const findings: string[] = [];
  for await (const { what } of examine(
    fakeContext({ judge: fakeJudge(() => graded(sampleReport(nodeErrors))), cwd: tmpdir() }),
  ))
    findings.push(what);
  expect(findings).toEqual(['Node.js', 'Cores', 'Memory', 'Terminal', 'Writing', 'Builder', 'Sandbox', 'TypeScript']);
});

test('the versions of Node that doctor calls tested are the ones that the tests run', () => {
  expect(testedNodeVersions).toEqual(Object.keys(otherVersions).map(Number));
});
