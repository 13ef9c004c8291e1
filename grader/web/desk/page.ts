/** The desk's page. It has no data of its own: its script asks the server for everything (`api.ts`). */
import { bundle } from '../page/bundle.ts';
import { singleFilePage } from '../page/document.ts';

export async function deskPage(): Promise<string> {
  const [style, script] = await Promise.all([
    bundle(new URL('./desk.css', import.meta.url)),
    bundle(new URL('./main.browser.ts', import.meta.url)),
  ]);
  const body = '<div id="desk"></div><noscript><p>The desk needs JavaScript.</p></noscript>';
  return singleFilePage({ title: 'Desk', body, style, script, data: null, loadsFiles: true });
}
