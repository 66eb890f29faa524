/**
 * Finds the code that decides something by the name of a kind of fault or condition. Writing one is no decision.
 *
 * It reads syntax only. A name with a hyphen, such as `slow-disk`, counts wherever it is tested. An ordinary
 * word, such as `partition`, counts if it is tested against something that is called a kind or a fault.
 */
import { parseSync } from "vite";
import { FAULT_KINDS } from "../src/faults/plan.ts";

/** The fields of a syntax node that are used here. */
interface Node {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly value?: unknown;
  readonly name?: string;
  readonly operator?: string;
  readonly computed?: boolean;
  readonly regex?: { readonly pattern: string };
  readonly id?: Node;
  readonly key?: Node;
  readonly init?: Node | null;
  readonly left?: Node;
  readonly right?: Node;
  readonly test?: Node | null;
  readonly object?: Node;
  readonly property?: Node;
  readonly callee?: Node;
  readonly argument?: Node;
  readonly expression?: Node;
  readonly discriminant?: Node;
  readonly cases?: readonly Node[];
  readonly arguments?: readonly Node[];
  readonly elements?: readonly (Node | null)[];
  readonly properties?: readonly Node[];
}

/** A test of `subject` against names of kinds. */
export interface NameTest {
  readonly line: number;
  readonly subject: string;
  readonly names: readonly string[];
}

/** The kinds of one table, and what code calls a value that holds such a name. */
export interface Kinds {
  readonly names: readonly string[];
  readonly subject: RegExp;
}

/** The names that a file may test for, and those that its constants hold. */
interface Known {
  readonly names: readonly string[];
  readonly constants: ReadonlyMap<string, string[]>;
}

const FAULTS: Kinds = { names: FAULT_KINDS, subject: /\b(kinds?|kindOf|faults?)\b/ };
const EQUALITY = /^[=!]==?$/;
const MEMBERSHIP = /^(includes|has|get|indexOf)$/;
const PART_OF_TEXT = /^(includes|startsWith|endsWith)$/;

function nodesOf(value: unknown, found: Node[] = []): Node[] {
  if (typeof value !== "object" || value === null) return found;
  if ("type" in value) found.push(value as Node);
  for (const part of Object.values(value)) nodesOf(part, found);
  return found;
}

/** The names of kinds in a string, a list, a set or the keys of a table. */
function namesIn(node: Node | null | undefined, known: Known): string[] {
  if (!node) return [];
  if (node.type === "Literal") return known.names.filter((name) => name === node.value);
  if (node.type === "Identifier") return known.constants.get(node.name as string) ?? [];
  const keys = node.properties?.map(({ key }) => key?.name ?? key?.value);
  if (keys)
    return keys.every((key) => known.names.includes(key as string)) ? (keys as string[]) : [];
  const inner = node.type === "NewExpression" ? node.arguments : node.elements;
  return (inner ?? [node.expression ?? node.argument]).flatMap((part) => namesIn(part, known));
}

/** Returns each expression that a node tests, with the names that it is tested against. */
function testsOf(node: Node, known: Known): [Node | undefined, string[]][] {
  const { type, operator = "", left, right, callee } = node;
  const names = (part: Node | null | undefined): string[] => namesIn(part, known);
  if (type === "BinaryExpression" && (EQUALITY.test(operator) || operator === "in"))
    return [
      [left, names(right)],
      [right, names(left)],
    ];
  if (type === "SwitchStatement")
    return [[node.discriminant, (node.cases ?? []).flatMap(({ test }) => names(test))]];
  if (type === "MemberExpression" && node.computed)
    return node.property?.type === "Literal"
      ? [[node.object, names(node.property).filter((name) => name.includes("-"))]]
      : [[node.property, names(node.object)]];
  if (type !== "CallExpression") return [];
  const [method, [first] = []] = [callee?.property?.name ?? "", node.arguments];
  const pattern = (callee?.object?.regex ?? first?.regex)?.pattern;
  if (pattern !== undefined)
    return [[node, known.names.filter((name) => name.includes("-") && pattern.includes(name))]];
  const part = first?.value;
  const isOfKind = (callee?.object?.property ?? callee?.object)?.name === "kind";
  if (PART_OF_TEXT.test(method) && isOfKind && typeof part === "string")
    return [[callee?.object, known.names.filter((name) => name.includes(part))]];
  if (!MEMBERSHIP.test(method)) return [];
  return [
    [first, names(callee?.object)],
    [callee?.object, names(first)],
  ];
}

/** Returns the tests in each file, by its path. A constant that one file exports is known in the others. */
export function nameTestsOf(
  files: ReadonlyMap<string, string>,
  kinds: Kinds = FAULTS,
): Map<string, NameTest[]> {
  const exported = new Map<string, string[]>();
  const parsed = [...files].map(([path, text]) => {
    const nodes = nodesOf(parseSync(path, text).program);
    const own = new Map<string, string[]>();
    for (const { type, id, init } of nodes) {
      if (type !== "VariableDeclarator" || id?.name === undefined) continue;
      const names = namesIn(init, { names: kinds.names, constants: own });
      own.set(id.name, names);
      if (names.length > 0 && text.includes(`export const ${id.name}`))
        exported.set(id.name, names);
    }
    return { path, text, nodes, own };
  });
  return new Map(
    parsed.map(({ path, text, nodes, own }) => {
      const known = { names: kinds.names, constants: new Map([...exported, ...own]) };
      const tests = nodes.flatMap((node) =>
        testsOf(node, known).flatMap(([tested, names]): NameTest[] => {
          if (tested === undefined || names.length === 0) return [];
          const subject = text.slice(tested.start, tested.end);
          if (!kinds.subject.test(subject) && !names.some((name) => name.includes("-"))) return [];
          return [{ line: text.slice(0, node.start).split("\n").length, subject, names }];
        }),
      );
      return [path, tests];
    }),
  );
}
