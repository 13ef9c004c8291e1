/**
 * The publisher: turns `lectures/` and the labs' handouts into a static site. It returns files and problems, and never
 * prints. `lectures/README.md` explains how to write a chapter. Main type: `Publisher`.
 *
 * `sources.ts` reads the notes and `figures.ts` simulates their figures. `markdown.ts` renders one file, using marked,
 * its extensions and our directives (`syntax.ts` finds them; `blocks.ts` and `references.ts` render them). `pages.ts`,
 * `home.ts` and `slides.ts` lay out the result, `publisher.ts` checks the links between pages, and `serve.ts` serves
 * them. `playgrounds.ts` supplies the challenges and the home page's cluster.
 * `markers.ts`, `quotable.ts` and `leaks.ts` keep withheld content out of the students' edition.
 * `lab/` turns a lesson into a page on which a visitor edits and grades the lab.
 *
 * To add a directive, add a line to `blocks.ts`. To add a language, start in `grader/views/viewer/words.ts`.
 */
export { scan } from '../classroom/student-copy/canaries.ts';
export { type Built, type Edition, Publisher } from './publisher.ts';
export { serve } from './serve.ts';
export { describeProblem, type Problem } from './sources.ts';
