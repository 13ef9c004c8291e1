/** Which labs and tests a site asks for. Bundling them takes seconds, so that is left to the other tests. */
import { expect, test, vi } from 'vitest';
import { figures, notes, smallCourse } from './course.fixture.ts';
import type { Edition } from './edition.ts';
import { buildLab } from './lab-assets.ts';
import { Publisher } from './publisher.ts';

vi.mock(import('./lab-page.ts'), () => ({ labPage: () => '' }));
vi.mock(import('./lab-assets.ts'), async (original) => ({
  ...(await original()),
  editorAssets: new Map(),
  compilerAssets: new Map(),
  buildLab: vi.fn(),
}));
vi.mock(import('./assets.ts'), async (original) => ({ ...(await original()), siteAssets: new Map() }));

const chapter =
  '---\nsummary: SECRET.\nrelease: 2027-03-02\n---\n\n# SECRET\n\n## SECRET too\n\n![a](a.svg) :lab[04 A]\n';

function newSite(files = {}) {
  vi.mocked(buildLab).mockImplementation(async (_, hasHiddenTests) => {
    const sources = new Map([['tests', hasHiddenTests ? 'all' : 'public']]);
    return { sources, assets: new Map() } as never; // only `labPage` uses the rest
  });
  const { root } = smallCourse({
    [figures]: '',
    [notes]: chapter,
    'lectures/11-heartbeats/a.svg': '<svg>SECRET</svg>',
    ...files,
  });
  const publisher = new Publisher(root);
  return (changes: Partial<Edition>) => publisher.build({ readers: 'students', day: '2027-03-02', ...changes });
}

test('hidden tests are published only on request, and only for a released lab', async () => {
  const build = newSite();
  const testsIn = async (changes: Partial<Edition>) => (await build(changes)).code.get('tests');
  expect(await testsIn({ editor: 'all-tests' })).toBe('all');
  expect(await testsIn({ editor: 'public-tests' })).toBe('public');
  expect(await testsIn({ editor: 'none' })).toBeUndefined();
  expect(await testsIn({ editor: 'all-tests', day: '2027-03-01' })).toBeUndefined();
});

test.each([{}, { 'lectures/11-heartbeats/slides.md': '## SECRET too\n\nText.\n' }])(
  'no file shows the text or the images of an unreleased chapter, even if its lab is out: %j',
  async (slides) => {
    const { files, problems } = await newSite(slides)({
      day: '2027-03-01',
      editor: 'none',
      labs: ['04-single-decree-paxos'],
    });
    const showing = [...files].filter(([, content]) => /SECRET too|<svg>SECRET/.test(String(content)));
    expect([problems, showing.map(([path]) => path)]).toEqual([[], []]);
  },
);
