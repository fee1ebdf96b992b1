/**
 * TypeScript types as entries, from the compiler. A type that is not exported is spelled out where it is used, so its name and
 * its file are free to change.
 *
 *   a.b   a member      a(1)  the first parameter      a()  the result
 *   a[]   an item       a<1>  the first type argument  a{kind:"x"}  one case of a union
 */
import path from "node:path";
import { API, SignatureKind, SymbolFlags, TypeFlags } from "typescript/sync";
import type { Checker, Signature, Symbol as Named, Type } from "typescript/sync";
import { ROOT } from "../ci/command.ts";
import { entry, requires } from "./entry.ts";

export interface Types extends Disposable {
  /** All exports of the file; none when there is no such file. */
  ofModule(module: string, file: string): string[];
  ofType(name: string, file: string, exported: string): string[];
}

export function openTypes(
  config: string = path.join(import.meta.dirname, "tsconfig.types.json"),
): Types {
  const api = new API({ cwd: ROOT });
  const [project] = api.createSnapshot({ openProjects: [config] }).getProjects();
  if (project === undefined) throw new Error(`the compiler cannot open ${config}`);
  const { checker, program } = project;

  function exportsOf(file: string): Map<string, Named> {
    const source = program.getSourceFile(path.resolve(ROOT, file));
    const module = source && checker.getSymbolAtLocation(source);
    const all = module === undefined ? [] : checker.getExportsOfModule(module);
    return new Map(
      all.map((one) => [
        one.name,
        one.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(one) : one,
      ]),
    );
  }

  return {
    ofModule: (module, file) =>
      entriesOf(checker, exportsOf(file)).map((line) => `${module} ${line}`),
    ofType(name, file, exported) {
      const symbol = exportsOf(file).get(exported);
      return symbol === undefined ? [] : entriesOf(checker, new Map([[name, symbol]]));
    },
    [Symbol.dispose]: () => api.close(),
  };
}

interface Place {
  name: string;
  /** The user's program makes this value. So it breaks when a required member is added. */
  given: boolean;
  /** The types around it. */
  within: readonly Type[];
}

const isOurs = ({ declarations }: Named): boolean =>
  declarations.length === 0 || declarations.some((one) => !/node_modules|^bundled:/.test(one.path));
const isOptional = ({ flags }: Named): boolean => (flags & SymbolFlags.Optional) !== 0;
/** The compiler numbers the names of symbols, as in `__@asyncDispose@12`. */
const memberName = ({ name }: Named): string => name.replace(/^__@(\w+)@\d+$/, "[$1]");

function isNeeded({ valueDeclaration }: Named): boolean {
  const node = (valueDeclaration?.resolve() ?? {}) as Record<string, unknown>;
  return (node.questionToken ?? node.initializer ?? node.dotDotDotToken) === undefined;
}

function entriesOf(checker: Checker, exported: ReadonlyMap<string, Named>): string[] {
  const lines = new Set<string>();
  const declared = [...exported]
    .filter(([, { flags }]) => flags & SymbolFlags.Type)
    .map(([name, symbol]) => [checker.getDeclaredTypeOfSymbol(symbol), name] as const);
  const names = new Map(declared.filter(([type]) => !type.isIntrinsicType()));
  const reached = new Set<string>();
  const typeOf = (symbol: Named): Type => checker.getTypeOfSymbol(symbol) ?? checker.getAnyType();
  const membersOf = (type: Type): Named[] =>
    checker
      .getPropertiesOfType(type)
      .filter((one) => isOurs(one) && !/#|^prototype$/.test(one.name));

  /** Adds the entries of its parts. @returns a word for the type */
  function wordFor(type: Type, at: Place): string {
    const name = at.within.length > 0 ? names.get(type) : undefined;
    if (name !== undefined) {
      addExported(type, name, at.given);
      return name;
    }
    if (at.within.includes(type)) return "recursive";
    const inner = (suffix: string): Place => ({
      ...at,
      name: at.name + suffix,
      within: [...at.within, type],
    });
    if (type.isUnionType()) return unionOf(type.getTypes(), inner);
    if (type.isTypeParameter()) return "generic";
    if (!type.isObjectType() && !type.isIntersectionType()) return checker.typeToString(type);
    const parts = type.isTypeReference() ? checker.getTypeArguments(type) : [];
    const words = (): string =>
      parts
        .map((one, i) => wordFor(one, inner(checker.isArrayType(type) ? "[]" : `<${i + 1}>`)))
        .join(", ");
    if (checker.isArrayLikeType(type) && !checker.isArrayType(type)) return `[${words()}]`;
    const symbol = type.getSymbol();
    if (symbol !== undefined && !isOurs(symbol) && symbol.name !== "__type") {
      return parts.length === 0 ? symbol.name : `${symbol.name}<${words()}>`;
    }
    return objectOf(type, inner);
  }

  function unionOf(cases: readonly Type[], inner: (suffix: string) => Place): string {
    const several =
      cases.filter((one) => one.isObjectType() || one.isIntersectionType()).length > 1;
    const words = cases.map((one) => {
      if (
        one.flags & TypeFlags.BooleanLiteral &&
        cases.filter((other) => other.isBooleanLiteralType()).length > 1
      )
        return "boolean";
      if (!one.isStringLiteralType()) return wordFor(one, inner(several ? tagOf(one) : ""));
      lines.add(`${inner("").name} can be "${one.value}"`);
      return "choice";
    });
    return [...new Set(words)].toSorted().join(" | ");
  }

  function tagOf(type: Type): string {
    const tag = membersOf(type).find((one) => typeOf(one).isLiteralType());
    return tag === undefined ? "" : `{${tag.name}:${checker.typeToString(typeOf(tag))}}`;
  }

  function objectOf(type: Type, inner: (suffix: string) => Place): string {
    const members = membersOf(type);
    const at = inner("");
    for (const one of members)
      add(typeOf(one), inner(`.${memberName(one)}`), isOptional(one) && "optional");
    for (const { valueType } of checker.getIndexInfosOfType(type)) add(valueType, inner(".*"));
    for (const base of type.getBaseTypes() ?? []) {
      const symbol = base.getSymbol();
      if (symbol !== undefined && !isOurs(symbol) && symbol.name !== "__type")
        lines.add(`${at.name} extends ${symbol.name}`);
    }
    if (at.given && members.length > 0) {
      const needed = members.filter((one) => !isOptional(one)).map(memberName);
      lines.add(entry(`${at.name} as input`, requires(needed) || "requires nothing"));
    }
    const calls = checker.getSignaturesOfType(type, SignatureKind.Call);
    const makers = checker.getSignaturesOfType(type, SignatureKind.Construct);
    for (const one of [...calls, ...makers]) addSignature(one, inner);
    return makers.length > 0 ? "class" : calls.length > 0 ? "function" : "object";
  }

  function addSignature(signature: Signature, inner: (suffix: string) => Place): void {
    const parameters = signature.getParameters();
    const at = inner("()");
    parameters.forEach((one, i) => add(typeOf(one), { ...inner(`(${i + 1})`), given: !at.given }));
    const needed = parameters.filter(isNeeded).map((_, i) => `(${i + 1})`);
    add(
      checker.getReturnTypeOfSignature(signature) ?? checker.getAnyType(),
      at,
      !at.given && requires(needed),
    );
  }

  function add(type: Type, at: Place, fact?: string | false): void {
    lines.add(entry(at.name, wordFor(type, at), fact));
  }

  function addExported(type: Type, name: string, given: boolean): void {
    if (reached.has(`${name} ${given}`)) return;
    reached.add(name).add(`${name} ${given}`);
    add(type, { name, given, within: [] });
  }

  // ORDER: values first. Their signatures show which types are input.
  for (const [name, symbol] of exported) {
    if (symbol.flags & SymbolFlags.Value)
      add(typeOf(symbol), { name: `value ${name}`, given: false, within: [] });
  }
  for (const [type, name] of declared) if (!reached.has(name)) addExported(type, name, false);
  return [...lines];
}
