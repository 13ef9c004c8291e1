/** The figures' "Step through" buttons. They are separate from the stepper, which the slides load only on demand. */

export interface SteppedFigure {
  readonly figure: HTMLElement;
  readonly button: HTMLButtonElement;
  readonly svg: SVGSVGElement;
  readonly stage: HTMLElement;
}

/** May be called again for new figures. */
export function offerSteps(open: (figure: SteppedFigure) => Promise<void>): void {
  for (const figure of document.querySelectorAll<HTMLElement>('figure.run')) {
    const button = figure.querySelector('button');
    const svg = figure.querySelector('svg');
    const stage = figure.querySelector<HTMLElement>('.stage');
    if (button === null || svg === null || stage === null || button.onclick !== null) continue;
    button.hidden = false;
    button.onclick = () => open({ figure, button, svg, stage });
  }
}
