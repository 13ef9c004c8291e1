/** Writes one student's exam. It is one file, and loads nothing. */
import { escaped } from '../../views/picture/svg-text.ts';
import { bundle } from '../page/bundle.ts';
import { singleFilePage } from '../page/document.ts';
import { type ExamData, MARKS } from './page-data.ts';

/** `title` and `student` are plain text. */
export async function examPage(title: string, student: string, data: ExamData): Promise<string> {
  const body = `<main class="exam">
<h1>${escaped(title)}</h1>
<p>This exam is for <b>${escaped(student)}</b>. If that is not you, tell the examiner now.</p>
<p>Each of the two programs below has one flaw. For each program:</p>
<ol>
<li><b>Break its guarantee (${MARKS.run} marks).</b> You choose what happens next, one move at a time. Any run that
breaks the guarantee earns all ${MARKS.run} marks, even if it is not the shortest. Undoing moves costs nothing.
Your hand-in has every move that you make, so a run that comes close can earn some of the marks.</li>
<li><b>Explain the cause in two sentences (${MARKS.cause} marks).</b> You can earn these marks without a run, but
not by repeating the flaw or the guarantee.</li>
</ol>
<p>There is no clock: a message arrives only when you deliver it, and a timer fires only when you fire it. A node that
crashes loses its memory and its timers, and restarts with only what it has stored durably. Press an envelope to
deliver it. If a move looks disabled, press it to find out why.</p>
<p>This browser saves your work as you go, but sends nothing. Before time is up, press <b>Download hand-in</b>, and hand
in the downloaded file.</p>
<noscript><p class="card warning">The exam needs JavaScript. Tell the examiner.</p></noscript>
<div id="flaws"></div>
</main>
<footer id="hand-in"></footer>`;
  const style = await bundle(new URL('./exam.css', import.meta.url));
  const script = await bundle(new URL('./main.browser.ts', import.meta.url));
  return singleFilePage({ title: `${title} · ${student}`, body, style, script, data, runsPrograms: true });
}
