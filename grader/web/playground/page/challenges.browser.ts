/** The challenges of the playground's menu. Each keeps its game while the user looks at something else. */
import { type PositionAfter, positionsFrom } from '../challenge/positions.browser.ts';
import { ChallengeView } from '../challenge/view.browser.ts';
import type { Menu } from '../lab.ts';
import type { PlaygroundOptions } from './player.browser.ts';

export class ChallengeBoxes {
  private readonly options: PlaygroundOptions;
  private readonly boxes = new Map<string, HTMLElement>();

  constructor(options: PlaygroundOptions) {
    this.options = options;
  }

  of(challenge: Menu['challenges'][number]): HTMLElement {
    const box = this.boxes.get(challenge.id) ?? this.open(challenge);
    this.boxes.set(challenge.id, box);
    return box;
  }

  private open(challenge: Menu['challenges'][number]): HTMLElement {
    const box = document.createElement('div');
    box.className = 'challenge-box';
    const loaded = this.load(challenge.id);
    loaded.catch(() => this.boxes.delete(challenge.id)); // so that choosing it again repeats the download
    new ChallengeView(box, { text: challenge, positionAfter: async (moves) => (await loaded)(moves) });
    return box;
  }

  private async load(id: string): Promise<PositionAfter> {
    const [code, graph] = await Promise.all([this.options.code(), this.options.graphOf(id)]);
    return positionsFrom(code, id, graph);
  }
}
