/** The playground for a chapter's challenges, which `challenges.browser.ts` loads on demand. */
import { PlaygroundView } from '../../web/playground/page/playground.browser.ts';

interface Challenge {
  readonly lab: string;
  readonly id: string;
  /** The address of the folder that `playgrounds.ts` writes for the lab. */
  readonly files: string;
}

async function openChallenge(box: HTMLElement, { lab, id, files }: Challenge): Promise<PlaygroundView> {
  const download = async (name: string) => {
    const response = await fetch(`${files}/${name}`);
    if (!response.ok) throw new Error(`${name}: ${response.status}`);
    return response.blob();
  };
  const [menu, code, graph] = await Promise.all([
    download('menu.json'),
    download('challenges.js'),
    download(`graphs/${id}.json.gz`),
  ]);
  const view = new PlaygroundView(box, {
    lab: { id: lab, suiteHash: '' }, // only a saved run needs the hash, and a chapter saves none
    menu: JSON.parse(await menu.text()),
    code: () => code.text(),
    graphOf: async () => graph,
    challenge: id,
    hasFiles: false,
  });
  view.start();
  return view;
}

export type OpenChallenge = typeof openChallenge;

Object.assign(document.currentScript ?? {}, { data: openChallenge });
