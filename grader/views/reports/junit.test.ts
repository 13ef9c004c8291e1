import { expect, test } from 'vitest';
import { halfWay } from '#dev/sample-endings';
import { sampleReport } from '#dev/sample-reports';
import { renderJunit } from './junit.ts';

test('every string from a student or a teacher is escaped', () => {
  const text = '<raw & "raw">';
  const parts = sampleReport(halfWay).parts.map((part) => ({
    ...part,
    title: text,
    properties: part.properties.map((rule) => ({ ...rule, rule: text, because: text })),
  }));
  const xml = renderJunit(text, [
    { name: text, parts, properties: { [text]: text } },
    { name: text, parts: text },
  ]);
  expect(xml).toContain('raw');
  expect(xml).not.toMatch(/<raw|& |"raw"/);
});
