/** Asks TypeScript for everything that a lesson may list under **Uses**. `declarations.ts` caches the answer. */
import { createRequire } from 'node:module';
import { posix } from 'node:path';
import type * as TS from 'typescript6';
import { kitRoot } from '../../grading/loader/root.ts';

export interface Declaration {
  readonly name: string;
  /** TypeScript, possibly on several lines. Schemas appear as the types that they stand for. */
  readonly signature: string;
  /** The doc comment, as one line of Markdown. It may be empty. */
  readonly description: string;
}

/** The name of a hand-in file, or messages.ts → its declarations. A name may occur more than once. */
export type LabDeclarations = Readonly<Record<string, readonly Declaration[]>>;

/** Loaded on first use, and in a way that keeps its 9 MB out of the command line's bundle. */
let ts: typeof TS;

/** Path → syntax tree, for the language's and TypeBox's declarations, which all labs share. */
const packageFiles = new Map<string, TS.SourceFile | undefined>();

/** In characters. A longer type gets a line for each field. */
const WIDTH_MAX = 48;

/** As in `this.host.options.period`. */
const PATH_LENGTH_MAX = 3;

/** `files`: path in the course → text, for the skeleton and what it imports. `folder`: the lab's path. */
export function findDeclarations(
  files: ReadonlyMap<string, string>,
  folder: string,
  handIn: readonly string[],
): LabDeclarations {
  ts ??= createRequire(import.meta.url)('typescript6');
  const program = programOf(files);
  const sourceOf = (path: string) => program.getSourceFile(inKit(path));
  const finder = new Finder(program, sourceOf(`${folder}/messages.ts`));
  const classesIn = (file: string) => sourceOf(`${folder}/${file}`)?.statements.filter(ts.isClassDeclaration) ?? [];
  const trimmed = (it: Declaration) => ({ ...it, signature: it.signature.replaceAll(' \n', '\n') });
  return {
    'messages.ts': finder.inMessages().map(trimmed),
    ...Object.fromEntries(
      handIn.map((file) => [file, classesIn(file).flatMap((it) => finder.inClass(it).map(trimmed))]),
    ),
  };
}

/** The lab's files are checked as if they were in the kit, where `#contract` and `#schemas` can be found. */
const inKit = (path: string): string => posix.join(kitRoot.replaceAll('\\', '/'), path);

function programOf(files: ReadonlyMap<string, string>): TS.Program {
  const texts = new Map([...files].map(([path, text]) => [inKit(path), text]));
  const options = { strict: true, module: ts.ModuleKind.Preserve, lib: ['lib.es2015.d.ts'], types: [] };
  const disk = ts.createCompilerHost(options);
  const host: TS.CompilerHost = {
    ...disk,
    directoryExists: () => true,
    fileExists: (path) => texts.has(path) || disk.fileExists(path),
    getSourceFile(path, version) {
      const text = texts.get(path);
      if (text !== undefined) return ts.createSourceFile(path, text, version);
      if (!/\.d\.m?ts$/.test(path)) return disk.getSourceFile(path, version);
      if (!packageFiles.has(path)) packageFiles.set(path, disk.getSourceFile(path, version));
      return packageFiles.get(path);
    },
  };
  return ts.createProgram([...texts.keys()], options, host);
}

const unionMembers = (type: TS.Type): readonly TS.Type[] => (type.isUnion() ? type.types : [type]);
const indented = (text: string): string => text.replace(/^/gm, '  ');
const isShort = (text: string): boolean => text.length <= WIDTH_MAX && !text.includes('\n');

/** The comments directly above a node, as one line. TypeScript attaches none to the elements of an array. */
function commentAbove(node: TS.Node): string {
  const above = (ts.isVariableDeclaration(node) ? node.parent.parent : node).getFullText();
  const end = ts.getLeadingCommentRanges(above, 0)?.at(-1)?.end ?? 0;
  if (/^[ \r]*\n\s*\n/.test(above.slice(end))) return ''; // a heading
  const paragraphs = above.slice(0, end).split(/\n\s*\n/);
  return (paragraphs.at(-1) ?? '')
    .replace(/\*\/$|^[ \t]*(\/\*\*|\/\/|\*(?!\/))/gm, '')
    .replace(/\s+/g, ' ')
    .trim();
}

const commentOf = (symbol: TS.Symbol): string => symbol.declarations?.map(commentAbove).find(Boolean) ?? '';

class Finder {
  private readonly checker: TS.TypeChecker;
  /** The types that messages.ts exports. */
  private readonly exported: { readonly name: string; readonly symbol: TS.Symbol; readonly type: TS.Type }[];
  /** Each call of `tagged`. */
  private readonly schemas: { readonly type: TS.Type; readonly description: string }[] = [];

  constructor(program: TS.Program, messages: TS.SourceFile | undefined) {
    const checker = program.getTypeChecker();
    this.checker = checker;
    const module = messages && checker.getSymbolAtLocation(messages);
    this.exported = (module === undefined ? [] : checker.getExportsOfModule(module)).flatMap((it) => {
      const symbol = it.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(it) : it;
      if (!(symbol.flags & ts.SymbolFlags.Type)) return [];
      return { name: it.name, symbol, type: checker.getDeclaredTypeOfSymbol(symbol) };
    });
    for (const source of program.getSourceFiles()) if (!source.isDeclarationFile) this.collectSchemas(source);
  }

  inMessages(): Declaration[] {
    return this.exported.flatMap(({ name, symbol, type }) => {
      const alias = symbol.declarations?.find(ts.isTypeAliasDeclaration);
      const signature = alias?.typeParameters
        ? alias.getText().replace(/^export |;$/g, '')
        : `type ${name} = ${this.definitionOf(type)}`;
      // The comment is usually above the schema of the same name, which need not be exported.
      const schema = alias && this.checker.resolveName(symbol.name, alias, ts.SymbolFlags.Value, true);
      const description = commentOf(symbol) || commentOf(schema ?? symbol);
      return [{ name, signature, description }, ...this.taggedIn(type)];
    });
  }

  /** Its members, and what it receives and outputs. */
  inClass(declaration: TS.ClassDeclaration): Declaration[] {
    const instance = this.checker.getTypeAtLocation(declaration);
    const exchanged = ['onMessage', 'onRequest', 'output'].flatMap((method) => {
      const parameter = this.typeOfField(instance, method)?.getCallSignatures()[0]?.parameters.at(-1);
      return parameter === undefined ? [] : this.taggedIn(this.checker.getTypeOfSymbol(parameter));
    });
    return [...this.membersOf(instance, ['this']), ...exchanged];
  }

  private collectSchemas(node: TS.Node): void {
    if (ts.isCallExpression(node) && node.expression.getText() === 'tagged') {
      const type = this.typeOfField(this.checker.getTypeAtLocation(node), 'static');
      const description = commentAbove(ts.isVariableDeclaration(node.parent) ? node.parent : node);
      if (type !== undefined) this.schemas.push({ type, description });
    }
    node.forEachChild((child) => this.collectSchemas(child));
  }

  /** The members of a union, each named after its field `type`. */
  private taggedIn(union: TS.Type): Declaration[] {
    return unionMembers(union).flatMap((type) => {
      const tag = this.typeOfField(type, 'type');
      if (!tag?.isStringLiteral()) return [];
      const signature = this.definitionOf(type);
      const descriptions = this.schemas.filter((it) => this.isSame(it.type, type)).map((it) => it.description);
      return { name: tag.value, signature, description: descriptions.filter(Boolean).join(' ') };
    });
  }

  private membersOf(owner: TS.Type, path: readonly string[]): Declaration[] {
    if (path.length > PATH_LENGTH_MAX) return [];
    return owner.getProperties().flatMap((member) => {
      const name = [...path, member.name].join('.');
      const declared = this.checker.getTypeOfSymbol(member);
      const type = this.checker.getBaseConstraintOfType(declared) ?? declared;
      const signature = this.memberText(name, member, type);
      // The path `this.storage.log.append` leads through the result of a call.
      const inner = type.getCallSignatures()[0]?.getReturnType() ?? type;
      // Unlike `commentOf`, this finds the comment of an overridden method.
      const description = ts.displayPartsToString(member.getDocumentationComment(this.checker)).replace(/\s+/g, ' ');
      return [
        { name, signature, description },
        ...(this.hasFields(inner) ? this.membersOf(inner, [...path, member.name]) : []),
      ];
    });
  }

  /** A method as its source has it, with a line for each overload; or a field and its type. */
  private memberText(name: string, member: TS.Symbol, type = this.checker.getTypeOfSymbol(member)): string {
    const overloads = type.getCallSignatures().map((call) => {
      const { typeParameters, parameters, type: result } = call.getDeclaration();
      const list = (nodes: readonly TS.Node[]) => nodes.map((it) => it.getText().replace(/^_/, '')).join(', ');
      const generics = typeParameters === undefined ? '' : `<${list(typeParameters)}>`;
      return `${name}${generics}(${list(parameters)}): ${result?.getText() ?? this.typeText(call.getReturnType())}`;
    });
    if (overloads.length > 0) return overloads.join('\n');
    const isOptional = member.flags & ts.SymbolFlags.Optional;
    return isOptional
      ? `${name}?: ${this.typeText(type).replace(/\s+\| undefined$/, '')}`
      : `${name}: ${this.typeText(type)}`;
  }

  /** The type's name if it has one, or else its definition. */
  private typeText(type: TS.Type): string {
    const isComposite = type.isUnion() || this.hasFields(type) || this.checker.isTupleType(type);
    const named = isComposite ? this.exported.find((it) => this.isSame(it.type, type)) : undefined;
    if (named !== undefined) return named.name;
    // This also ends the recursion in a type such as `Json`. TypeBox's aliases would mean nothing to a student.
    const isOwnAlias = type.aliasSymbol?.declarations?.some((it) => !it.getSourceFile().isDeclarationFile);
    if (isOwnAlias && type.aliasTypeArguments === undefined) return this.checker.typeToString(type);
    const isInterface = (type.getSymbol()?.flags ?? 0) & (ts.SymbolFlags.Interface | ts.SymbolFlags.Class);
    return isInterface && this.hasFields(type) ? type.symbol.name : this.definitionOf(type);
  }

  /** TypeScript's own `typeToString` would drop the comments, and the names of the types inside a schema. */
  private definitionOf(type: TS.Type): string {
    const { checker } = this;
    if (type.isUnion()) return this.unionText(type);
    if (checker.isTupleType(type) || checker.isArrayType(type)) {
      // TypeScript represents both as references to generic types.
      const elements = checker.getTypeArguments(type as TS.TypeReference).map((it) => this.typeText(it));
      if (checker.isTupleType(type)) return `[${elements.join(', ')}]`;
      const [element = ''] = elements;
      const array = /^[^{]*\||\} \||^readonly /.test(element) ? `(${element})[]` : `${element}[]`;
      return type.symbol.name === 'ReadonlyArray' ? `readonly ${array}` : array;
    }
    if (!this.hasFields(type)) return checker.typeToString(type).replaceAll('"', "'");
    const fields = this.fieldsOf(type).map((field) => {
      const comment = commentOf(field);
      return `${comment === '' ? '' : `// ${comment}\n`}${this.memberText(field.name, field)}`;
    });
    const line = `{ ${fields.join('; ')} }`;
    return isShort(line) ? line : `{\n${fields.map((it) => `${indented(it)};\n`).join('')}}`;
  }

  private unionText(union: TS.UnionType): string {
    let parts = union.types.map((it) => this.typeText(it));
    if (parts.includes('true') && parts.includes('false'))
      parts = parts.filter((it) => it !== 'false').map((it) => (it === 'true' ? 'boolean' : it));
    const last = ['null', 'undefined'];
    parts.sort((a, b) => last.indexOf(a) - last.indexOf(b));
    const line = parts.join(' | ');
    const hasOneKind = parts.filter((it) => !last.includes(it)).length === 1;
    return isShort(line) || hasOneKind ? line : parts.map((it) => `\n${indented(`| ${it}`)}`).join('');
  }

  /** `type` first, then in the order of the source, which TypeBox's types do not keep. */
  private fieldsOf(type: TS.Type): TS.Symbol[] {
    const sortPosition = (field: TS.Symbol) => (field.name === 'type' ? -1 : (field.declarations?.[0]?.pos ?? 0));
    return type.getProperties().toSorted((a, b) => sortPosition(a) - sortPosition(b));
  }

  /** Whether it is an object with fields or methods of the course's own, unlike a string, an array or a Map. */
  private hasFields(type: TS.Type): boolean {
    const isOwn = (field: TS.Symbol) => field.declarations?.some((it) => !it.getSourceFile().isDeclarationFile);
    return !(type.flags & (ts.TypeFlags.Union | ts.TypeFlags.TypeParameter)) && type.getProperties().some(isOwn);
  }

  private typeOfField(owner: TS.Type, name: string): TS.Type | undefined {
    const field = owner.getProperty(name);
    return field && this.checker.getTypeOfSymbol(field);
  }

  /** A schema gives a new type wherever it is used, so only the structure can be compared. */
  private isSame(one: TS.Type, other: TS.Type): boolean {
    return (
      one.getProperties().length === other.getProperties().length &&
      this.checker.isTypeAssignableTo(one, other) &&
      this.checker.isTypeAssignableTo(other, one)
    );
  }
}
