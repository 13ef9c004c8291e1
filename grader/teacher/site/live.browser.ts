/**
 * Used only while the site is being served. Updates a changed page in place, and shows the problems of a failed build.
 */
let shownVersion = Number(document.querySelector<HTMLMetaElement>('meta[name=version]')?.content);
const events = new URL('live', (document.currentScript as HTMLScriptElement).src); // it is a classic script
let source: EventSource | undefined;

/** The first formula adds a style sheet to a page, and the first challenge changes its content security policy. */
const needsOf = (page: Document) =>
  [...page.querySelectorAll('link[rel=stylesheet], meta[http-equiv]')].map((it) => it.outerHTML).join();
const needs = needsOf(document); // this script is the last element of the head

const parts = ['#text', '.columns > aside'];
/** Each block as it came from the server, before the reader opened anything in it. */
const served = new WeakMap<Element, string>();

/** Only what has changed is replaced: that is quicker, and a figure stays on its current step. */
function patch(old: Element, fresh: Element): void {
  const before = [...old.children];
  const after = [...fresh.children];
  for (const block of after) served.set(block, block.outerHTML);
  const isSame = (a?: Element, b?: Element) => a && b && (served.get(a) ?? a.outerHTML) === served.get(b);
  let next: Element | null = null;
  while (isSame(before.at(-1), after.at(-1))) {
    next = before.pop() ?? null;
    after.pop();
  }
  while (isSame(before[0], after[0])) {
    before.shift();
    after.shift();
  }
  const isOpen = before.some((block) => block.querySelector('details[open]'));
  for (const block of before) block.remove();
  for (const block of after) {
    if (isOpen) block.querySelector('details')?.setAttribute('open', '');
    old.insertBefore(block, next);
  }
}

async function update({ data }: MessageEvent<string>): Promise<void> {
  const { version, problems } = JSON.parse(data) as { version: number; problems: string[] }; // a `Status`
  showProblems(problems); // before the fetch, during which a newer status may arrive
  if (version === shownVersion) return;
  shownVersion = version;
  if (document.querySelector('#text') === null) return location.reload(); // slides keep their position in the URL
  const page = new DOMParser().parseFromString(await (await fetch(location.href)).text(), 'text/html');
  if (version !== shownVersion) return;
  if (page.querySelector('#text') === null || needsOf(page) !== needs) return location.reload();
  const top = scrollY;
  // The frame has both.
  for (const part of parts) patch(document.querySelector(part) as Element, page.querySelector(part) as Element);
  document.title = page.title;
  dispatchEvent(new Event('replaced'));
  scrollTo({ top, behavior: 'instant' });
}

function showProblems(problems: readonly string[]): void {
  document.querySelector('.problems')?.remove();
  if (problems.length === 0) return;
  const banner = Object.assign(document.createElement('pre'), { className: 'problems', role: 'alert' });
  banner.textContent = ['The site is not up to date. Fix this and save:', ...problems].join('\n');
  banner.style.cssText =
    'position:fixed;inset:auto 0 0;z-index:99;max-height:40vh;overflow:auto;margin:0;padding:1em;' +
    'border-radius:0;background:#8f1d14;color:#fff;white-space:pre-wrap';
  document.body.append(banner);
}

/** A browser allows six connections to one server, so background tabs release theirs. */
function listen(): void {
  source?.close();
  source = document.hidden ? undefined : new EventSource(events);
  source?.addEventListener('message', update);
}
addEventListener('DOMContentLoaded', listen);
document.addEventListener('visibilitychange', listen);
addEventListener('pagehide', () => source?.close());

export {};
