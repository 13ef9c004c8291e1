/** Renders references: links, images, citations, and mentions of labs, figures and definitions. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { Tokens } from 'marked';
import { didYouMean } from '../../engine/base/nearest.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import { kitOf, rootFor } from '../../grading/loader/root.ts';
import { escaped } from '../../views/picture/svg-text.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { quotable } from './quotable.ts';
import { hrefOf, type Rendering } from './rendering.ts';
import { homeFile, referencesFile } from './sources.ts';
import type { Mention } from './syntax.ts';

export const numberedKinds = ['figure', 'algorithm', 'definition', 'theorem', 'exercise'] as const;

const isOutside = (href: string): boolean => /^[a-z][a-z0-9+.-]*:|^\/\//i.test(href);

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text; // a lone %
  }
}

/** Links name source files, as they would in an editor: `../04-single-decree-paxos/notes.md#learners`. */
export function link(token: Pick<Tokens.Link, 'href'>, html: string, context: Rendering): string {
  if (isOutside(token.href)) return `<a href="${escaped(token.href)}">${html}</a>`;
  const [path = '', anchor = ''] = token.href.split('#').map(decoded);
  const file = path === '' ? context.source.file : posix.join(posix.dirname(context.source.file), path);
  if (context.pages.has(file)) return linkTo(file, anchor, html, token, context);
  // The file is not in the site. It may be one of the kit's chapters that this course leaves out.
  if (!path.startsWith('/') && [context.root, kitOf(context.root)].some((root) => existsSync(join(root, file))))
    return html;
  return context.refuse(
    token,
    `The link "${token.href}" is broken: there is no ${file}.${didYouMean(file, context.pages.keys())}`,
  );
}

function linkTo(file: string, anchor: string, html: string, token: object, context: Rendering): string {
  if (anchor !== '') context.out.links.push({ line: context.lineOf(token), file, anchor });
  const target = context.pages.get(file);
  if (!target?.isReleased) return html;
  const page = file === context.source.file && anchor !== '' ? '' : hrefOf(context.source.page, target.page);
  return `<a href="${page}${anchor === '' ? '' : `#${escaped(anchor)}`}">${html}</a>`;
}

export function image(token: Tokens.Image, context: Rendering): string {
  const { href, text } = token;
  if (text.trim() === '')
    return context.refuse(token, `The image has no text alternative. Write ![what it shows](${href}).`);
  const found = quotable(posix.dirname(context.source.file), decoded(href), token, context);
  if (found === undefined) return '';
  const { file, isInCourse } = found;
  const source = join(rootFor(file, context.root), file);
  if (isOutside(href) || !isInCourse || !statSync(source).isFile())
    return context.refuse(
      token,
      `The image "${href}" is not a file in the course. ` +
        'The site must work offline, so put the image next to the notes.',
    );
  const path = `images/${file}`;
  context.out.files.set(path, readFileSync(source));
  return `<img src="${hrefOf(context.source.page, path)}" alt="${escaped(text)}">`;
}

export function mention(token: Mention, context: Rendering): string {
  const { name, argument } = token;
  if (name === '@') return citation(token, context);
  if (name === 'lab') return lab(token, context);
  if (!numberedKinds.some((kind) => kind === name))
    return context.refuse(
      token,
      `There is no directive :${name}[…]. Inline directives: lab, ${numberedKinds.join(', ')}.`,
    );
  const found = context.numbered.get(`${name} ${argument}`);
  // A figure without a run is reported separately, and has no anchor.
  if (found !== undefined && name === 'figure' && typeof context.figures.simulated.get(argument) !== 'object')
    return found.label;
  if (found !== undefined) return linkTo((context.notes ?? context.source).file, found.id, found.label, token, context);
  const known = [...context.numbered.keys()].flatMap((key) => (key.startsWith(name) ? key.slice(name.length + 1) : []));
  return context.refuse(token, `This chapter has no ${name} "${argument}".${didYouMean(argument, known)}`);
}

/** `[@raft, §5.2; @thesis]` */
function citation(token: Mention, context: Rendering): string {
  const references = context.references();
  const works = token.argument.split(/[;；] ?@/).map((cited) => {
    const [, key = '', place = ''] = /^([^,，]*)(.*)$/.exec(cited) ?? [];
    const work = Object.hasOwn(references, key) ? references[key] : undefined;
    if (work === undefined)
      return context.refuse(
        token,
        `${referencesFile} has no work "${key}".${didYouMean(key, Object.keys(references))}`,
      );
    if (context.notes !== undefined) return escaped(work.label + place); // slides have no list of references
    context.out.cited.push(key);
    return `<a href="#cite-${escaped(key)}">${escaped(work.label)}</a>${escaped(place)}`;
  });
  return `<span class="citation">[${works.join('; ')}]</span>`;
}

/** The lab with this number. Undefined if the course leaves it out, or after reporting that there is none. */
export function labNumbered(number: string, token: object, context: Rendering): Manifest | undefined {
  const found = context.labs.find(({ id }) => shortLab(id) === number);
  // The kit's pages mention labs that a course may leave out, or whose numbers it may use for labs of its own.
  const ofKit = labFolders(kitOf(context.root)).find((id) => shortLab(id) === number);
  // The kit has a home page too, but a course never gets that one.
  const isKitPage = context.source.file !== homeFile && existsSync(join(kitOf(context.root), context.source.file));
  if (isKitPage && ofKit !== undefined && ofKit !== found?.id) return undefined;
  if (found === undefined)
    context.refuse(
      token,
      `There is no lab "${number}". Available: ${context.labs.map(({ id }) => shortLab(id)).join(', ')}.`,
    );
  return found;
}

/** `:lab[05]`, `:lab[05 A]` */
function lab(token: Mention, context: Rendering): string {
  const [number = '', part] = token.argument.split(' ');
  const found = labNumbered(number, token, context);
  if (found === undefined) return context.words.lab(number, part);
  if (part !== undefined && !found.parts.some(({ id }) => id === part))
    return context.refuse(
      token,
      `Lab ${number} has no part "${part}". Its parts: ${found.parts.map(({ id }) => id).join(', ')}.`,
    );
  const section = context.section();
  if (part !== undefined && section !== undefined) context.out.labParts.push({ lab: found.id, part, section });
  return linkTo(
    `labs/${found.id}/README.md`,
    part ? `part-${part}` : '',
    context.words.lab(number, part),
    token,
    context,
  );
}
