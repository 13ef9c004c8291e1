/** Renders a lesson in the pieces that a lab's page shows one at a time. */
import { lessonFor, parseLesson, type Reader, type StepHint, type StepText } from '../../grading/course/lesson.ts';
import { type StepTodo, stepTodosIn } from '../../grading/course/lesson-steps.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { shippedSkeleton } from '../../grading/loader/skeletons.ts';
import type { LessonData, StepData } from '../../web/lab/lesson-data.ts';
import { withCode } from '../../web/playground/challenge/markup.ts';
import { highlighted } from './blocks.ts';
import { type Declaration, declarationsOf } from './declarations.ts';
import { render } from './markdown.ts';
import { bodyOf, type Handout, handoutText, type LabMention, notesOnPart } from './pages.ts';
import type { Surroundings } from './rendering.ts';

/** The lesson with the passages of both readers, for checking its links and images. Lines keep their numbers. */
export const withAllPassages = (markdown: string): string =>
  markdown.replace(/<!-- page:(.*?)-->|<!-- \/?terminal -->/gs, '$1');

/** It reports no mistakes: rendering `withAllPassages` finds them. Throws a CourseError if the lab cannot be read. */
export function lessonData(
  handout: Handout,
  reader: Reader,
  mentions: readonly LabMention[],
  around: Surroundings,
): LessonData {
  const { lab } = handout;
  const { root } = around;
  const { introduction, parts, steps, ending } = parseLesson(handout.text, reader);
  const whole = lessonFor(handout.text, reader);
  const rendered = render({ ...handout, text: whole }, around);
  if (steps.length === 0) {
    // It is only ever shown whole, so its sections stay in the author's order.
    const html = handoutText({ ...handout, ...rendered }, mentions);
    return { reader, introduction: html, parts: [], steps: [], ending: '' };
  }
  // A link may be defined in another piece than the one that uses it.
  const definitions = (whole.match(/^\[[^\]\n]+\]: +\S+$/gm) ?? []).join('\n');
  const htmlOf = (text: string) => bodyOf(render({ ...handout, text: `${text}\n\n${definitions}` }, around)).join('');
  const hintOf = ({ title, text }: StepHint) => ({ title, html: htmlOf(text) });
  const headingOf = (level: number, start: string) =>
    rendered.headings.find((it) => it.level === level && it.text.startsWith(start)) ?? { id: start, text: start };
  const isBonus = (part: string) => headingOf(2, `Part ${part}`).text.includes('★');

  const todos = skeletonTodos(lab, root);
  const stepOf = ({ id, title, text, uses, mistakes, hints }: StepText): StepData => {
    const file = todos.find(({ step }) => step === id)?.file;
    return {
      id,
      title,
      anchor: headingOf(3, id).id,
      file,
      html: htmlOf(text),
      uses: declarationList(declarationsOf(lab, uses, { file, root })),
      mistakes: mistakes.map(hintOf),
      hints: hints.map(hintOf),
    };
  };
  return {
    reader,
    introduction: htmlOf(introduction),
    parts: parts.map((part) => ({
      id: part.id,
      title: `Part ${part.id}${isBonus(part.id) ? ' ★' : ''} · ${part.title}`,
      anchor: headingOf(2, `Part ${part.id}`).id,
      html: htmlOf(part.introduction),
      isBonus: isBonus(part.id),
      isAssigned: handout.parts?.includes(part.id) ?? true,
      notes: notesOnPart(handout, part.id, mentions),
    })),
    steps: steps.map(stepOf),
    ending: htmlOf(ending),
  };
}

function skeletonTodos(lab: string, root: string): StepTodo[] {
  const { handIn } = loadManifest(lab, root);
  return stepTodosIn(new Map(handIn.map((file) => [file, shippedSkeleton(lab, file, root)])));
}

function declarationList(declarations: readonly Declaration[]): string {
  const items = declarations.map(({ name, signature, description }) => {
    const words = withCode(description);
    return `<li><pre><code>${highlighted(signature || name, 'ts')}</code></pre>${words}</li>`;
  });
  return items.length === 0 ? '' : `<ul class="uses">${items.join('')}</ul>`;
}
