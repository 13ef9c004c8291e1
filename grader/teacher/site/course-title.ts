/** A course has one title: `title` in the course file, or else the heading of the front page. */
import { Marked, type Tokens } from 'marked';
import type { CourseFile } from '../course/course-file.ts';
import { asMarkdown } from '../course/markdown-text.ts';
import { stripTags } from './rendering.ts';
import { readHome } from './sources.ts';

/** The headings that the kit and `init` give the front page. They do not name anybody's course. */
const defaultHeadings = ['Lockstep', 'Lecture notes'];

const characters: { readonly [entity: string]: string } = { amp: '&', lt: '<', gt: '>', quot: '"', '#39': "'" };

/** Plain text, on one line. Undefined if the teacher has not named the course. */
export function courseTitle(root: string, course: CourseFile | undefined): string | undefined {
  if (course?.title !== undefined) return course.title;
  const heading = titleHeadingIn(readHome(root, []).text);
  const title = stripTags(new Marked().parseInline(heading?.text ?? '', { async: false }))
    .replace(/&(#?\w+);/g, (entity, name: string) => characters[name] ?? entity)
    .replace(/\s+/g, ' ')
    .trim();
  return title === '' || defaultHeadings.includes(title) ? undefined : title;
}

/** The front page, with the course file's title as its heading. Lines keep their numbers. */
export function withTitle(home: string, title: string | undefined): string {
  const heading = titleHeadingIn(home);
  if (title === undefined || heading === undefined) return home;
  return home.replace(heading.raw, (raw) => `# ${asMarkdown(title)}${raw.replace(/[^\n]/g, '')}`);
}

const titleHeadingIn = (markdown: string): Tokens.Heading | undefined =>
  new Marked().lexer(markdown).find((token): token is Tokens.Heading => token.type === 'heading' && token.depth === 1);
