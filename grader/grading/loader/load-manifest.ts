/**
 * Reads the manifest of a lab and reports all of its mistakes together, each with the field, the rule and the value.
 */
import { join } from 'node:path';
import { Ajv, type ErrorObject } from 'ajv';
import { nearest } from '../../engine/base/nearest.ts';
import { CourseError } from '../course/errors.ts';
import { Manifest } from '../course/manifest.ts';
import { readText } from './read-text.ts';
import { courseRoot, shownInKit } from './root.ts';
import { reasonOf } from './text-file.ts';

const seeFormat = `${shownInKit('grader/grading/course/manifest.ts')} describes the format.`;

let validate: ReturnType<typeof compile> | undefined;
// A test checks the schema against the meta-schema. Doing that here would make a short command take a fifth longer.
// Optimising the validator takes longer than all its runs together.
const compile = () =>
  new Ajv({ allErrors: true, verbose: true, validateSchema: false, code: { optimize: false } }).compile<Manifest>(
    Manifest,
  );

/** `lab`: the name of a folder in labs/. Throws a CourseError. */
export function loadManifest(lab: string, root: string = courseRoot): Manifest {
  const shownPath = `labs/${lab}/lab.json`;
  const value = readJson(join(root, shownPath), shownPath);
  validate ??= compile();
  const problems = validate(value)
    ? crossFieldProblems(value, lab)
    : [...new Set((validate.errors ?? []).map((error) => problemOf(error)))];
  if (problems.length > 0) {
    throw new CourseError(
      `${shownPath} is not a valid manifest:\n${problems.map((problem) => `  ${problem}`).join('\n')}\n${seeFormat}`,
    );
  }
  return value as Manifest; // validated above
}

function readJson(path: string, shownPath: string): unknown {
  const file = readText(path);
  if (file.kind === 'missing') {
    throw new CourseError(`${shownPath} is missing: every lab needs one. Copy one from another lab; ${seeFormat}`);
  }
  if (file.kind === 'unusable') throw new CourseError(`${shownPath} ${reasonOf(file)}.`);
  const { text } = file;
  try {
    return JSON.parse(text);
  } catch (error) {
    // Report only the position. The engine's message differs from version to version, and some give no position.
    const words = error instanceof Error ? error.message : '';
    const position = /position (\d+)/.exec(words)?.[1] ?? (/end of JSON/.test(words) ? text.length : undefined);
    const before = text.slice(0, Number(position ?? 0)).split('\n');
    const place = `line ${before.length}, column ${(before.at(-1) ?? '').length + 1}`;
    const where = position === undefined ? '' : ` at ${place}`;
    throw new CourseError(
      `${shownPath} is not valid JSON${where}. Look for a missing or extra comma, a missing quote, or a comment.`,
    );
  }
}

/** "/parts/0/points/a-b" → "parts[0].points["a-b"]". */
function fieldPathOf(pointer: string, more?: string): string {
  const steps = pointer
    .split('/')
    .slice(1)
    .map((step) => step.replaceAll('~1', '/').replaceAll('~0', '~'));
  if (more !== undefined) steps.push(more);
  const path = steps
    .map((step) => {
      if (/^\d+$/.test(step)) return `[${step}]`;
      return /^[A-Za-z_]\w*$/.test(step) ? `.${step}` : `[${JSON.stringify(step)}]`;
    })
    .join('');
  return path === '' ? 'the whole file' : path.replace(/^\./, '');
}

function showJson(value: unknown): string {
  const text = JSON.stringify(value) ?? 'nothing';
  return text.length > 60 ? `${text.slice(0, 60)}…` : text;
}

function problemOf({ keyword, instancePath, params, parentSchema, data, message }: ErrorObject): string {
  const at = fieldPathOf(instancePath);
  const but = `but it is ${showJson(data)}`;
  switch (keyword) {
    case 'required':
      return `${fieldPathOf(instancePath, params.missingProperty)} is missing.`;
    case 'additionalProperties': {
      const pattern = Object.keys(parentSchema?.patternProperties ?? {})[0];
      const key: string = params.additionalProperty;
      if (pattern !== undefined) return `${at} has the key ${showJson(key)}, but its keys must match ${pattern}.`;
      const near = nearest(key, Object.keys(parentSchema?.properties ?? {}));
      const hint = near === undefined ? '' : ` Did you mean "${near}"?`;
      return `${fieldPathOf(instancePath, key)} is not a field of a manifest.${hint}`;
    }
    case 'type':
      return `${at} must be ${/^[aeiou]/.test(params.type) ? 'an' : 'a'} ${params.type}, ${but}.`;
    case 'const':
      return `${at} must be ${showJson(params.allowedValue)}, ${but}.`;
    case 'pattern':
      return `${at} must match ${params.pattern}, ${but}.`;
    case 'minimum':
      return `${at} must be at least ${params.limit}, ${but}.`;
    case 'maximum':
      return `${at} must be at most ${params.limit}, ${but}.`;
    case 'minItems':
    case 'minLength':
      return `${at} must not be empty.`;
    case 'uniqueItems':
      return (
        `${at} names the same thing twice, at [${Math.min(params.i, params.j)}] and ` +
        `[${Math.max(params.i, params.j)}].`
      );
    default:
      return `${at} ${message ?? `violates the constraint ${keyword}`}, ${but}.`;
  }
}

/** Mistakes that a schema cannot describe. */
function crossFieldProblems(manifest: Manifest, lab: string): string[] {
  const problems: string[] = [];
  if (manifest.id !== lab) problems.push(`id must be the name of its folder, "${lab}", but it is "${manifest.id}".`);
  const ids = manifest.parts.map((part) => part.id);
  for (const id of new Set(ids.filter((id, i) => ids.indexOf(id) !== i))) {
    problems.push(`parts has two parts with the id "${id}".`);
  }
  manifest.parts.forEach((part, i) => {
    if (Object.keys(part.points).length === 0) problems.push(`parts[${i}].points is empty.`);
    for (const id of new Set(part.hints.flatMap((hint) => (typeof hint === 'string' ? [] : hint.about))))
      if (part.points[id] === undefined) problems.push(`parts[${i}].hints names ${id}, which is not in its points.`);
    for (const id of part.buildsOn ?? [])
      if (!ids.slice(0, i).includes(id))
        problems.push(`parts[${i}].buildsOn names ${id}, which is not an earlier part.`);
  });
  for (const name of manifest.reference ?? [])
    if (!manifest.handIn.includes(name)) problems.push(`reference names ${name}, which is not in handIn.`);
  for (const name of manifest.continues?.files ?? [])
    if (!manifest.handIn.includes(name)) problems.push(`continues.files names ${name}, which is not in handIn.`);
  const counted = manifest.parts.filter((part) => part.bonus !== true);
  const sum = counted.reduce((total, part) => total + Object.values(part.points).reduce((a, b) => a + b, 0), 0);
  if (sum !== 100)
    problems.push(
      `the points for all non-bonus parts must add up to 100, but they add up to ${sum}. ` +
        'When you take points from one rule, give them to another.',
    );
  return problems;
}
