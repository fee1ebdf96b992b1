/** The small faults that can be put into a source file. Types, comments and the wording of texts stay as they are. */
import { parseSync, Visitor, type ESTree } from "rolldown/utils";

export interface Mutant {
  file: string;
  line: number;
  /** The text from `start` to `end` is `before`, and becomes `after`. */
  start: number;
  end: number;
  before: string;
  after: string;
}

type Span = Pick<Mutant, "start" | "end">;

const OPERATORS: Readonly<Record<string, readonly string[]>> = {
  "<": ["<=", ">="],
  "<=": ["<", ">"],
  ">": [">=", "<="],
  ">=": [">", "<"],
  "===": ["!=="],
  "!==": ["==="],
  "+": ["-"],
  "-": ["+"],
  "*": ["/"],
  "/": ["*"],
  "%": ["*"],
  "&&": ["||"],
  "||": ["&&"],
};

const METHODS: Readonly<Record<string, string>> = {
  min: "max",
  max: "min",
  floor: "ceil",
  ceil: "floor",
  some: "every",
  every: "some",
};

const isText = (node: ESTree.Node): boolean =>
  node.type === "TemplateLiteral" || (node.type === "Literal" && typeof node.value === "string");

/** All mutants of one file, in the order of its text. */
export function mutantsOf(file: string, source: string): Mutant[] {
  const { program, errors } = parseSync(file, source, { preserveParens: false });
  if (errors.length > 0) throw new Error(`${file} cannot be parsed: ${errors[0]?.message}`);
  const found = new Map<string, Mutant>();
  const text = ({ start, end }: Span): string => source.slice(start, end);
  const add = ({ start, end }: Span, after: string): void => {
    const line = source.slice(0, start).split("\n").length;
    const before = text({ start, end });
    found.set(`${start} ${end} ${after}`, { file, line, start, end, before, after });
  };
  const operator = (node: ESTree.Node & { left: Span; operator: string; right: Span }): void => {
    for (const other of OPERATORS[node.operator] ?? []) {
      add(node, `((${text(node.left)}) ${other} (${text(node.right)}))`);
    }
  };
  const condition = ({ test }: { test: Span }): void => {
    for (const after of ["true", "false", `!(${text(test)})`]) add(test, after);
  };
  new Visitor({
    BinaryExpression(node) {
      if (!isText(node.left) && !isText(node.right)) operator(node);
    },
    LogicalExpression(node) {
      operator(node);
      add(node, `(${text(node.left)})`);
      add(node, `(${text(node.right)})`);
    },
    UnaryExpression(node) {
      if (node.operator === "!" || node.operator === "-") add(node, `(${text(node.argument)})`);
    },
    // A guard whose condition is false is a guard that was removed.
    IfStatement: condition,
    ConditionalExpression: condition,
    ExpressionStatement: (node) => add(node, ";"),
    MemberExpression({ computed, property }) {
      if (computed || !Object.hasOwn(METHODS, text(property))) return;
      add(property, METHODS[text(property)] ?? "");
    },
    Literal(node) {
      if (typeof node.value === "boolean") add(node, String(!node.value));
      if (typeof node.value !== "number") return;
      add(node, String(node.value + 1));
      if (node.value !== 0) add(node, "0");
    },
    Identifier(node) {
      if (node.name === "Infinity") add(node, "0");
    },
    ObjectExpression({ properties }) {
      for (const property of properties) add(property, "...{}");
    },
    // The visitor meets the literal first.
    "TSLiteralType:exit"({ start, end }) {
      for (const [key, one] of found) if (one.start >= start && one.end <= end) found.delete(key);
    },
  }).visit(program);
  return [...found.values()].toSorted((a, b) => a.start - b.start);
}

export const mutated = (source: string, { start, end, after }: Mutant): string =>
  source.slice(0, start) + after + source.slice(end);
