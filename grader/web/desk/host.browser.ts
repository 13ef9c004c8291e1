/** What the desk's views share: calls to the server, addresses, and the frame around them. */
import { html, nothing, type TemplateResult } from 'lit-html';
import type { DeskApi, Download, Job } from './api.ts';

export class CallError extends Error {
  /** Somebody else has changed what the page showed. */
  readonly isConflict: boolean;
  constructor(message: string, isConflict = false) {
    super(message);
    this.isConflict = isConflict;
  }
}

/** Rejects with a `CallError`. A change is on disk once this resolves. */
export async function call<Name extends keyof DeskApi>(
  name: Name,
  request: Parameters<DeskApi[Name]>[0],
): Promise<ReturnType<DeskApi[Name]>> {
  const response = await fetch(`api/${name}`, { method: 'POST', body: JSON.stringify(request) }).catch(() => {
    throw new CallError('The desk does not answer. Run `npx lockstep desk` again, and open its new address.');
  });
  if (!response.ok) throw new CallError(await response.text(), response.status === 409);
  return response.json();
}

/** One screen of the desk. */
export interface View {
  /** Fetches what it shows, at first and whenever that may have changed. Rejects with a `CallError`. */
  load(): Promise<void>;
  title(): string;
  /** Only called after `load` has succeeded. */
  template(): TemplateResult;
  /** For a key that is pressed outside a form's fields. */
  onKey?(event: KeyboardEvent): void;
}

export interface Host {
  draw(): void;
  /**
   * Makes a change, and says that it is saved, or why not. Changes run one at a time, and a failure cancels those that
   * were waiting behind it. Resolves to whether it was saved.
   */
  save(change: () => Promise<unknown>): Promise<boolean>;
  /** Shows a job's progress and output, and then loads the view again. */
  run(job: Job): void;
  readonly isRunning: boolean;
}

/** The address of a view within the page. */
export const hrefOf = (view: string, parameters: Record<string, string> = {}): string =>
  `#${view}?${new URLSearchParams(parameters)}`.replace(/\?$/, '');

/** A handler for `submit`, which gets the form's fields by name. */
export const onSubmit =
  (handle: (field: (name: string) => string, form: HTMLFormElement) => unknown) => (event: Event) => {
    event.preventDefault();
    const form = event.target as HTMLFormElement; // only a form is submitted
    const data = new FormData(form);
    void handle((name) => String(data.get(name) ?? ''), form);
  };

export const jobButton = (host: Host, job: Job, label: string, isPrimary = true) =>
  html`<button type="button" class=${isPrimary ? 'primary' : ''} ?disabled=${host.isRunning}
    @click=${() => host.run(job)}>${label}</button>`;

export function downloadList(downloads: readonly Download[]) {
  const items = downloads.map(
    ({ name, href, purpose }) => html`<li><a href=${href} download=${name}>${name}</a> <small>${purpose}</small></li>`,
  );
  return items.length === 0 ? nothing : html`<ul class="downloads">${items}</ul>`;
}

export const capitalised = (text: string): string => text.replace(/^./, (first) => first.toUpperCase());
