/**
 * A lab that continues another one starts from the student's earlier program. Its skeleton contains a class whose
 * last members, starting at the line `// ── New in lab NN`, are the new steps. They are added to the student's class
 * of the same name. A file without such steps is just copied, and so are the student's own files. Any todo of an
 * earlier step is labelled with its lab.
 */
import { withTodosOfLab } from '../course/lesson-steps.ts';

export interface CarriedFile {
  readonly name: string;
  readonly text: string;
  /** The file of the earlier lab. */
  readonly own: string;
  /** Undefined: the file has no new steps. */
  readonly steps?: {
    /** The line at which they start (1-based). */
    readonly line: number;
    /**
     * False: the end of the class was not found, or it has a member of the same name, so the steps were appended as a
     * comment.
     */
    readonly isInClass: boolean;
  };
}

/** `own`: the file's text in `earlierLab`. `skeleton`: that of the new lab, unless the file is the student's own. */
export function carriedFile(earlierLab: string, name: string, own: string, skeleton = ''): CarriedFile {
  const steps = stepsIn(skeleton);
  const text = withTodosOfLab(earlierLab.slice(0, 2), own);
  if (steps === undefined) return { name, own, text };
  return { name, own, ...withSteps(missingImports(skeleton, own, steps.text) + text, steps) };
}

interface Steps {
  readonly className: string;
  readonly text: string;
}

export function stepsIn(skeleton: string): Steps | undefined {
  const [, className, text] = /^export class (\w+).*?^( *\/\/ ── New in lab .*?)^\}/ms.exec(skeleton) ?? [];
  return className === undefined || text === undefined ? undefined : { className, text };
}

function withSteps(own: string, { className, text }: Steps): Omit<CarriedFile, 'name' | 'own'> {
  // Only a class whose body is indented throughout: otherwise a brace in the first column may end something else.
  const head = String.raw`^(?:export )?class ${className}\b[^{]*\{[ \t]*(?://.*)?\r?\n`;
  const body = new RegExp(String.raw`${head}(?:(?:(?:[ \t]|//).*)?\r?\n)*(?=\}\s*(?:(?![^])|\n[^\s}]))`, 'm').exec(own);
  // If two members have the same name, the later one wins, so a Todo would silently replace the student's own.
  const members = membersIn(body?.[0] ?? '');
  const found = membersIn(text).some((name) => members.includes(name)) ? null : body;
  const at = found === null ? own.length : found.index + found[0].length;
  const before = `${own.slice(0, at)}\n`;
  const added = found === null ? text.replace(/^(?=.)/gm, '// ') : text;
  const steps = { line: before.split('\n').length, isInClass: found !== null };
  return { text: before + added + own.slice(at), steps };
}

/** The names that begin a line at the indentation of the first member. */
function membersIn(body: string): string[] {
  const indent = /^[ \t]+(?=\S)/m.exec(body)?.[0] ?? '';
  const member = new RegExp(String.raw`^${indent}(?:\w+ )*(\w+) ?[(<:=?!;]`, 'gm');
  return [...body.matchAll(member)].flatMap(([, name]) => name ?? []);
}

const importsIn = (text: string) =>
  [...text.matchAll(/^import (type )?\{([^}]*)\}\s*from\s*(['"].*?['"])/gm)].map(
    ([, type = '', list = '', module]) => ({
      type,
      module,
      names: list.split(',').flatMap((name) => name.trim() || []),
    }),
  );

/** The skeleton's imports that its steps use, and that the student's file lacks. */
function missingImports(skeleton: string, own: string, steps: string): string {
  const local = (name: string) => name.split(/\s+/).at(-1) ?? name; // `type A`, `A as B`
  const known = new Set(importsIn(own).flatMap(({ names }) => names.map(local)));
  for (const [, name = ''] of own.matchAll(/^(?:export )?(?:type|interface|class|const|function) (\w+)/gm))
    known.add(name);
  const used = new Set(steps.match(/\w+/g));
  const lines = importsIn(skeleton).map(({ type, module, names }) => {
    const missing = names.filter((name) => used.has(local(name)) && !known.has(local(name)));
    return missing.length === 0 ? '' : `import ${type}{ ${missing.join(', ')} } from ${module};\n`;
  });
  return lines.join('');
}
