/** What a lab's page on the site knows, and what passes between the page and its workers. */

import { type Static, Type } from '@sinclair/typebox';
import type { Site } from '../../engine/tracer/sites.ts';
import { givenFiles, type Manifest } from '../../grading/course/manifest.ts';
import type { Asked, EngineNote } from '../../grading/judge/api.ts';
import * as checked from '../../grading/judge/checked.ts';
import type { Program } from '../../grading/loader/program.ts';
import { handInOf, mayBeOwnPath, programFiles, withStandIns } from '../../grading/loader/program-files.ts';
import { readerOf, type SoughtLab } from '../../grading/work/lab.ts';
import type { LessonData } from '../lab/lesson-data.ts';
import type { Files, LabPageData } from '../lab/page-data.ts';

/** A class or function that the program must export. */
export interface EntryPoint {
  readonly file: string;
  readonly export: string;
}

export interface SiteLabData extends LabPageData {
  readonly lesson: LessonData;
  /** The ids of the parts that the course assigns. */
  readonly parts: readonly string[];
  /** The ids of the labs on the site. */
  readonly labs: readonly string[];
  /** The id of the lab that follows this one on the site. */
  readonly nextLab: string | undefined;
  readonly skeleton: Files;
  /** The test's own nodes, which are part of every program. */
  readonly given: Files;
  /** The lab's other files, such as messages.ts, which a program may import types from. */
  readonly readOnly: Files;
  readonly entries: { readonly judge: readonly EntryPoint[]; readonly playground: readonly EntryPoint[] };
  /** Changes with the page's assets, so that a browser's cache cannot mix two versions of the site. */
  readonly version: string;
}

/** Whether a student's own file can have this path. */
export const isOwnPath = ({ manifest, readOnly }: Pick<SiteLabData, 'manifest' | 'readOnly'>, path: string): boolean =>
  mayBeOwnPath(path) && ![...manifest.handIn, ...givenFiles(manifest), ...Object.keys(readOnly)].includes(path);

export function soughtLabOf(data: Pick<SiteLabData, 'manifest' | 'readOnly' | 'skeleton' | 'labs'>): SoughtLab {
  const { manifest, skeleton, labs } = data;
  return { ...manifest, skeleton, labs, isOwnPath: (path) => isOwnPath(data, path), verb: 'opened' };
}

/** The lab that this one continues, as far as is needed to find its files in a zip archive. */
export function earlierLabOf({ lab, files }: NonNullable<Manifest['continues']>, labs: readonly string[]): SoughtLab {
  const isOwnPath = (path: string) => mayBeOwnPath(path) && !files.includes(path);
  return { id: lab, handIn: files, skeleton: {}, labs, isOwnPath, verb: 'opened' };
}

/** Two pages with the same id give a program the same results. It covers the tests, the grader and the parts. */
export const testsIdOf = ({ suiteHash, version, parts }: SiteLabData): string =>
  `${suiteHash.slice(0, 12)} ${version} ${parts.join('')}`;

/** The program that a student copy would read if these files were in the lab's folder. */
export function programFromFiles(data: Pick<SiteLabData, 'manifest' | 'readOnly' | 'given'>, files: Files): Program {
  const { manifest } = data;
  const found = programFiles(manifest, readerOf(files), (path) => isOwnPath(data, path));
  const own = { label: 'handed in', ...handInOf(found, () => undefined) };
  const given = givenFiles(manifest);
  if (given.length === 0) return own;
  const program = { ...own, files: new Map([...own.files, ...Object.entries(data.given)]), given };
  return manifest.reference === undefined ? program : withStandIns(program, manifest);
}

export type CompilerCommand =
  | { readonly kind: 'load'; readonly wasm: WebAssembly.Module }
  | { readonly kind: 'build'; readonly program: Program; readonly entries: readonly EntryPoint[] };

export interface JudgeCommand {
  readonly manifest: Manifest;
  readonly suiteHash: string;
  readonly asked: Asked;
  readonly program: Program;
  readonly edited: readonly string[];
  readonly built: Built;
}

/** The judge's reply. */
export const JudgeReply = Type.Object({
  report: checked.GradeReport,
  engineNotes: Type.Unsafe<readonly EngineNote[]>(
    Type.Array(Type.Object({ failure: Type.String(), text: Type.String() })),
  ),
});

const Names = Type.Array(Type.String());
const Numbers = Type.Array(Type.Number());
const Probe = Type.Object({
  file: Type.String(),
  line: Type.Number(),
  lines: Numbers,
  readsStorage: Type.Optional(Type.Boolean()),
  function: Type.Object({ name: Type.String(), from: Type.Number(), to: Type.Number() }),
});
const PrintProbe = Type.Object({ ...Probe.properties, isCall: Type.Boolean() });

/** A `BuildResult` that a schema can describe, because it has no Map. */
export const Built = Type.Object({
  sourceHash: Type.String(),
  program: Type.Object({
    code: Type.String(),
    positions: Type.Array(Type.Tuple([Type.Number(), Type.Number()])),
    files: Names,
    own: Names,
    prints: Type.Record(Type.String(), Numbers),
    imports: Type.Record(Type.String(), Names),
    literals: Type.Record(Type.String(), Type.Array(Type.Object({ type: Type.String(), keys: Names }))),
    stateless: Type.Boolean(),
    probed: Type.Optional(
      Type.Object({
        code: Type.String(),
        probes: Type.Array(Probe),
        prints: Type.Array(PrintProbe),
        // The page only passes them from the compiler to the judge, and never shows them.
        sites: Type.Array(Type.Unsafe<Site>(Type.Object({}))),
        usedNames: Names,
      }),
    ),
  }),
  problems: Type.Array(checked.Problem),
  unusable: Type.Array(Type.Tuple([Type.String(), checked.Problem])),
});
export type Built = Static<typeof Built>;

export type TypesCommand =
  /** `files`: the declarations, by their path from the course's root. */
  | { readonly kind: 'load'; readonly files: Files; readonly options: object }
  /** `files` and `readOnly` are in `folder`. */
  | {
      readonly kind: 'ask';
      readonly folder: string;
      readonly files: Files;
      readonly readOnly: Files;
      readonly question: TypesQuestion;
    };

/** `at`: an offset in `file`. */
export type TypesQuestion =
  | { readonly kind: 'diagnose' }
  | { readonly kind: 'completions'; readonly file: string; readonly at: number }
  /** The name that is there, or the `completion` that could be. */
  | { readonly kind: 'describe'; readonly file: string; readonly at: number; readonly completion?: string | undefined };

const place = { file: Type.String(), line: Type.Integer(), column: Type.Integer() };
const MissingType = Type.Object({ line: Type.Integer(), column: Type.Integer(), advice: Type.String() });

/** `Diagnostics`, with the number of characters that each type error is about. */
export const EditorDiagnostics = Type.Object({
  typeErrors: Type.Array(
    Type.Object({ ...place, length: Type.Integer(), text: Type.String(), missingType: Type.Optional(MissingType) }),
  ),
  warnings: Type.Array(Type.Object({ ...place, message: Type.String() })),
});
export type EditorDiagnostics = Static<typeof EditorDiagnostics>;

/** What TypeScript says about the name between two offsets of a file, if anything. `text`: its doc comment. */
export const Description = Type.Union([
  Type.Object({ from: Type.Integer(), to: Type.Integer(), signature: Type.String(), text: Type.String() }),
  Type.Null(),
]);
export type Description = Static<typeof Description>;

/** `type`: as CodeMirror names them. `boost`: a higher one is listed first. */
export const Completions = Type.Array(Type.Object({ label: Type.String(), type: Type.String(), boost: Type.Number() }));
export type Completions = Static<typeof Completions>;
