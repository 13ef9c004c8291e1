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
export function link(token: Pick<Tokens.Link, 'href'>, html: string, it: Rendering): string {
  if (isOutside(token.href)) return `<a href="${escaped(token.href)}">${html}</a>`;
  const [path = '', anchor = ''] = token.href.split('#').map(decoded);
  const file = path === '' ? it.source.file : posix.join(posix.dirname(it.source.file), path);
  if (it.pages.has(file)) return linkTo(file, anchor, html, token, it);
  // The file is not in the site. It may be one of the kit's chapters that this course leaves out.
  if (!path.startsWith('/') && [it.root, kitOf(it.root)].some((root) => existsSync(join(root, file)))) return html;
  return it.refuse(
    token,
    `The link "${token.href}" is broken: there is no ${file}.${didYouMean(file, it.pages.keys())}`,
  );
}

function linkTo(file: string, anchor: string, html: string, token: object, it: Rendering): string {
  if (anchor !== '') it.out.links.push({ line: it.lineOf(token), file, anchor });
  const target = it.pages.get(file);
  if (!target?.isReleased) return html;
  const page = file === it.source.file && anchor !== '' ? '' : hrefOf(it.source.page, target.page);
  return `<a href="${page}${anchor === '' ? '' : `#${escaped(anchor)}`}">${html}</a>`;
}

export function image(token: Tokens.Image, it: Rendering): string {
  const { href, text } = token;
  if (text.trim() === '')
    return it.refuse(token, `The image has no text alternative. Write ![what it shows](${href}).`);
  const found = quotable(posix.dirname(it.source.file), decoded(href), token, it);
  if (found === undefined) return '';
  const { file, isInCourse } = found;
  const source = join(rootFor(file, it.root), file);
  if (isOutside(href) || !isInCourse || !statSync(source).isFile())
    return it.refuse(
      token,
      `The image "${href}" is not a file in the course. ` +
        'The site must work offline, so put the image next to the notes.',
    );
  const path = `images/${file}`;
  it.out.files.set(path, readFileSync(source));
  return `<img src="${hrefOf(it.source.page, path)}" alt="${escaped(text)}">`;
}

export function mention(token: Mention, it: Rendering): string {
  const { name, argument } = token;
  if (name === '@') return citation(token, it);
  if (name === 'lab') return lab(token, it);
  if (!numberedKinds.some((kind) => kind === name))
    return it.refuse(token, `There is no directive :${name}[…]. Inline directives: lab, ${numberedKinds.join(', ')}.`);
  const found = it.numbered.get(`${name} ${argument}`);
  // A figure without a run is reported separately, and has no anchor.
  if (found !== undefined && name === 'figure' && typeof it.figures.simulated.get(argument) !== 'object')
    return found.label;
  if (found !== undefined) return linkTo((it.notes ?? it.source).file, found.id, found.label, token, it);
  const known = [...it.numbered.keys()].flatMap((key) => (key.startsWith(name) ? key.slice(name.length + 1) : []));
  return it.refuse(token, `This chapter has no ${name} "${argument}".${didYouMean(argument, known)}`);
}

/** `[@raft, §5.2; @thesis]` */
function citation(token: Mention, it: Rendering): string {
  const references = it.references();
  const works = token.argument.split(/[;；] ?@/).map((cited) => {
    const [, key = '', place = ''] = /^([^,，]*)(.*)$/.exec(cited) ?? [];
    const work = Object.hasOwn(references, key) ? references[key] : undefined;
    if (work === undefined)
      return it.refuse(token, `${referencesFile} has no work "${key}".${didYouMean(key, Object.keys(references))}`);
    if (it.notes !== undefined) return escaped(work.label + place); // slides have no list of references
    it.out.cited.push(key);
    return `<a href="#cite-${escaped(key)}">${escaped(work.label)}</a>${escaped(place)}`;
  });
  return `<span class="citation">[${works.join('; ')}]</span>`;
}

/** The lab with this number. Undefined if the course leaves it out, or after reporting that there is none. */
export function labNumbered(number: string, token: object, it: Rendering): Manifest | undefined {
  const found = it.labs.find(({ id }) => shortLab(id) === number);
  // The kit's pages mention labs that a course may leave out, or whose numbers it may use for labs of its own.
  const ofKit = labFolders(kitOf(it.root)).find((id) => shortLab(id) === number);
  // The kit has a home page too, but a course never gets that one.
  const isKitPage = it.source.file !== homeFile && existsSync(join(kitOf(it.root), it.source.file));
  if (isKitPage && ofKit !== undefined && ofKit !== found?.id) return undefined;
  if (found === undefined)
    it.refuse(token, `There is no lab "${number}". Available: ${it.labs.map(({ id }) => shortLab(id)).join(', ')}.`);
  return found;
}

/** `:lab[05]`, `:lab[05 A]` */
function lab(token: Mention, it: Rendering): string {
  const [number = '', part] = token.argument.split(' ');
  const found = labNumbered(number, token, it);
  if (found === undefined) return it.words.lab(number, part);
  if (part !== undefined && !found.parts.some(({ id }) => id === part))
    return it.refuse(
      token,
      `Lab ${number} has no part "${part}". Its parts: ${found.parts.map(({ id }) => id).join(', ')}.`,
    );
  const section = it.section();
  if (part !== undefined && section !== undefined) it.out.labParts.push({ lab: found.id, part, section });
  return linkTo(`labs/${found.id}/README.md`, part ? `part-${part}` : '', it.words.lab(number, part), token, it);
}
