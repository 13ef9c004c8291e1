import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { figures, given, notes, smallCourse } from './course.fixture.ts';
import type { Edition } from './edition.ts';
import type { Status } from './live-site.ts';
import { Publisher } from './publisher.ts';
import { serve } from './serve.ts';
import { SiteBuild } from './site-build.ts';
import { describeProblem } from './sources.ts';

const courseKey = 'the-key-of-this-course';
const ending = (text: string) => `${given[notes]}\n${text}\n`;
const until = (holds: () => unknown) => vi.waitUntil(holds, { timeout: 100_000 });

/** The background build does not begin until `finish` is called, which resolves to its problems. */
async function served(readers: Edition['readers'], files: Parameters<typeof smallCourse>[0] = {}) {
  const { root, write } = smallCourse(files);
  let release = () => {};
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  const builds: string[] = [];
  const { address, close } = await serve(new Publisher(root), {
    edition: () => ({ readers, day: '2027-01-01' }),
    courseKeys: [courseKey],
    onProgress: () => released,
    onBuilt: ({ problems }) => builds.push(problems.map(describeProblem).join('\n')),
  });
  onTestFinished(() => {
    release();
    return close();
  });
  return {
    root,
    write,
    builds,
    async get(path: string) {
      const response = await fetch(address + path);
      return `${response.status} ${await response.text()}`;
    },
    async status(): Promise<Status> {
      const events = (await fetch(`${address}live`)).body?.pipeThrough(new TextDecoderStream()).getReader();
      let told = '';
      while (!told.includes('\n')) told += (await events?.read())?.value;
      await events?.cancel();
      return JSON.parse(told.slice('data: '.length, told.indexOf('\n')));
    },
    async finish() {
      release();
      await until(() => builds.length > 0);
      return builds[0];
    },
  };
}

describe("the instructors' edition", () => {
  test('is served before it is built, and the end of the build neither changes nor reloads a page', async () => {
    const { get, finish } = await served('instructors');
    const paths = ['', '11-heartbeats', 'assets/search.js', 'gone.html'];
    const early = await Promise.all(paths.map(get));
    expect(early.map((it) => it.slice(0, 3))).toEqual(['200', '200', '200', '404']);
    expect(await finish()).toBe('');
    expect(await Promise.all(paths.map(get))).toEqual(early); // a page contains its version
  });

  test.each(['during', 'after'])('shows saves and their problems %s the first build', async (when) => {
    const { get, status, write, finish } = await served('instructors');
    if (when === 'after') await finish();
    const lesson = 'labs/04-single-decree-paxos';
    for (const [file, text, path] of [
      [notes, ending('EDITED'), '11-heartbeats/'],
      [figures, given[figures].replaceAll('suspects', 'EDITED'), '11-heartbeats/runs/falseAlarm.js'],
      [`${lesson}/spec.md`, '# EDITED\n', `${lesson}-spec.html`],
    ] as const) {
      expect(await get(path)).not.toContain('EDITED');
      const { version } = await status();
      write(file, text);
      await until(async () => (await get(path)).includes('EDITED'));
      expect((await status()).version).toBeGreaterThan(version);
    }
    write(notes, ending('BROKEN [a](gone.md)'));
    await until(async () => (await get('11-heartbeats/')) && (await status()).problems.length > 0);
    const shown = when === 'after' ? '<p>EDITED' : 'BROKEN'; // the last successful build, if there is one
    expect(await get('11-heartbeats/')).toContain(shown);
    await finish();
    expect(await get('11-heartbeats/')).toContain(shown);
    write(notes, ending('FIXED'));
    await until(async () => (await get('11-heartbeats/')).includes('FIXED'));
    expect((await status()).problems).toEqual([]);
  });

  test('follows the sources until a build has succeeded', async () => {
    const appendix = 'lectures/appendix/notes.md';
    const { root, get, write, finish } = await served('instructors', { [appendix]: given[notes] }); // no figures.ts
    expect(await get('11-heartbeats/')).toMatch(/^200/);
    expect(await finish()).toContain(appendix);
    write(notes, ending('EDITED'));
    await until(async () => (await get('11-heartbeats/')).includes('EDITED'));
    rmSync(join(root, 'lectures/11-heartbeats'), { recursive: true });
    await until(async () => (await get('11-heartbeats/')).startsWith('404'));
  });

  test('notices a save that closely follows another', async () => {
    const { root, write } = await served('instructors');
    const build = new Publisher(root).open({ readers: 'instructors', day: '2027-01-01' });
    let saves = 0;
    // Each rebuild takes no time, and causes the next save.
    const open = vi.spyOn(Publisher.prototype, 'open').mockImplementation(() => {
      if (saves < 10) write(notes, ending(`Save ${++saves}`));
      return build;
    });
    onTestFinished(() => open.mockRestore());
    write(notes, ending('EDITED'));
    await expect.poll(() => saves, { timeout: 100_000 }).toBe(10);
  });

  test('reports a page that cannot be built, tries it again, and refreshes it', async () => {
    const { get, status, builds, finish } = await served('instructors');
    const file = vi.spyOn(SiteBuild.prototype, 'file').mockRejectedValueOnce(new Error('No <memory>'));
    onTestFinished(() => file.mockRestore());
    expect(await get('')).toMatch(/^500 .*live\.js.*No &#60;memory/);
    expect(builds.pop()).toContain('No <memory>');
    const { version } = await status();
    expect(await get('')).toMatch(/^200/);
    await finish();
    expect(await status()).toEqual({ version: version + 1, problems: [] });
  });

  test('ignores the failure of a build that a save has replaced', async () => {
    const { get, status, builds, write } = await served('instructors');
    const { version } = await status();
    const file = vi.spyOn(SiteBuild.prototype, 'file').mockImplementationOnce(async () => {
      write(notes, ending('EDITED'));
      await until(async () => (await status()).version > version);
      throw new Error('Out of date');
    });
    onTestFinished(() => file.mockRestore());
    expect(await get('11-heartbeats/')).toContain('EDITED');
    expect(builds).toEqual([]);
  });

  test('reports a problem in a page that nobody has opened', async () => {
    const { finish } = await served('instructors', { [notes]: ending('[a](#gone)') });
    expect(await finish()).toContain('has no anchor #gone');
  });
});

describe("the students' edition", () => {
  const answer = 'The SECRET is that any two majorities have a server in common.';
  const code = [1, 2, 3, 4, 5].map((n) => `const SECRET${n} = ${n};\n`).join('');
  const paths = ['', '11-heartbeats/', '11-heartbeats/runs/falseAlarm.js', 'assets/search.js', 'assets/page.js'];

  test.each([
    ['a mistyped marker', '::answer\nSECRET\n\n:::answer\n$\\SECRET$\n:::', 'with three colons'],
    ['a copy of an answer', `:::answer\n${answer}\n:::\n\n${answer}`, 'Students would see'],
    ['code of a solution', `\`\`\`\n${code}\`\`\``, 'repeats solutions/04/a.ts'],
    ['the course key', `SECRET ${courseKey}`, 'contains the course key'],
  ])('never shows %s, at the start or after a save', async (_, text, problem) => {
    const files = { [notes]: ending(text), 'solutions/04/a.ts': code };
    const { get, status, write, finish } = await served('students', files);
    const early = await Promise.all(paths.map(get));
    expect(await finish()).toContain(problem);
    for (const answered of [...early, ...(await Promise.all(paths.map(get)))]) expect(answered).toMatch(/^503/);
    expect((await status()).problems.join()).toMatch(/^(lectures\S*:\d+: See the terminal\.,?)+$/);

    write(notes, ending('FIXED'));
    await until(async () => (await get('11-heartbeats/')).includes('FIXED'));
    write(notes, ending(text));
    await until(async () => (await status()).problems.length > 0);
    expect((await Promise.all(paths.map(get))).join()).not.toContain('SECRET');
  });

  test('shows a waiting page, which reloads once the site has been checked', async () => {
    const { get, status, finish } = await served('students');
    expect(await get('11-heartbeats/')).toMatch(/^503 .*"version" content="0".*live\.js.*not ready yet/);
    expect(await get('live.js')).toMatch(/^200/);
    await finish();
    expect((await status()).version).toBe(1);
    expect(await get('11-heartbeats/')).toContain('A false alarm');
  });
});
