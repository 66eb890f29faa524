/** Turns a declaration into what a reader needs: its signature, its members and the types it uses. */
import type { Declaration, Module, Node } from "./declarations.ts";

export interface Member {
  readonly name: string;
  readonly signature: string;
  readonly comment: string;
}

export interface Shape {
  readonly signature: string;
  readonly members: readonly Member[];
  /** The declarations that the signature and the members refer to. */
  readonly uses: readonly Declaration[];
}

/** The longest initializer of a constant that is shown in place of a type. */
const LONGEST_VALUE = 300;

/** A class that extends the core's class of the same name is shown as one class. */
export function shapeOf(declaration: Declaration): Shape {
  const own = declaredShapeOf(declaration);
  const base = declaration.module.lookUp(declaration.node.superClass?.name ?? "");
  if (base?.name !== declaration.name) return own;
  const { signature, members, uses } = shapeOf(base);
  const added = own.members.filter(({ name }) => !members.some((member) => member.name === name));
  const overridden = members.map(
    (member) => own.members.find(({ name }) => name === member.name) ?? member,
  );
  const inherited = uses.filter(({ name }) => !own.uses.some((used) => used.name === name));
  return { signature, members: [...overridden, ...added], uses: [...own.uses, ...inherited] };
}

function declaredShapeOf({ name, module, node }: Declaration): Shape {
  const shown: (readonly [number, number])[] = [];
  const show = (start: number, end: number): string => {
    shown.push([start, end]);
    return module.text.slice(start, end).trim();
  };
  const body = (node.typeAnnotation?.type === "TSTypeLiteral" ? node.typeAnnotation : node.body) as
    | Node
    | undefined;
  const signature =
    node.type === "VariableDeclarator"
      ? constant(name, node, show)
      : show(node.start, body?.start ?? node.end).replace(/\s*[=;]$/, "");
  const isFunction = node.type === "FunctionDeclaration";
  const inside = isFunction ? [] : ((body?.members ?? body?.body ?? []) as readonly Node[]);
  const members = inside.filter(isPublic).map((member) => {
    const end = (member.value?.body as Node | undefined)?.start ?? endOfProperty(member);
    return {
      name: member.key?.name ?? "",
      signature: oneLine(show(member.start, end)),
      comment: module.commentOf(member),
    };
  });
  const isShown = ({ start }: Node) => shown.some(([from, to]) => start >= from && start < to);
  return { signature, members, uses: referencesIn(node, module, isShown) };
}

/** The members of an interface or of a type literal. */
export function membersOf(node: Node, module: Module): readonly Member[] {
  const declared = node.type === "TSTypeLiteral" ? { ...node, typeAnnotation: node } : node;
  return shapeOf({ name: "", comment: "", module, node: declared }).members;
}

function constant(name: string, node: Node, show: (start: number, end: number) => string): string {
  const { id, init } = node;
  if (id?.typeAnnotation) return `const ${show(id.start, id.end)}`;
  if (
    init &&
    init.end - init.start <= LONGEST_VALUE &&
    init.expression?.type !== "TSAsExpression"
  ) {
    return `const ${show(node.start, node.end)}`;
  }
  const type = init?.type === "TSAsExpression" ? init.typeAnnotation : undefined;
  const isNamed = type && type.typeName?.name !== "const";
  return isNamed ? `const ${name}: ${show(type.start, type.end)}` : `const ${name}`;
}

/** A typed property is shown without its initializer. */
function endOfProperty(member: Node): number {
  return member.type === "PropertyDefinition" ? (member.typeAnnotation ?? member).end : member.end;
}

function isPublic({ accessibility, key }: Node): boolean {
  return (accessibility ?? "public") === "public" && key?.type !== "PrivateIdentifier";
}

function oneLine(code: string): string {
  return code
    .replace(/\/\*\*[\s\S]*?\*\/|^\s*\/\/.*$/gm, "")
    .replace(/\b(declare )?(private )?readonly (?=["\w[]+\??:)/g, "")
    .replace(/\s+/g, " ")
    .replace(/([(<]) /g, "$1")
    .replace(/,? ([)>])(?=[:;, ]|$)/g, "$1")
    .replace(/: \| /g, ": ")
    .replace(/; }/g, " }")
    .replace(/[;,]$/, "");
}

function referencesIn(root: Node, module: Module, isShown: (node: Node) => boolean): Declaration[] {
  const found = new Set<Declaration>();
  const visit = (value: unknown): void => {
    if (typeof value !== "object" || value === null) return;
    const node = value as Node;
    const base = node.type === "TSInterfaceHeritage" ? node.expression : undefined;
    const { name } = node.typeName ?? node.exprName ?? base ?? {};
    const declaration = name !== undefined && isShown(node) ? module.lookUp(name) : undefined;
    if (declaration !== undefined) found.add(declaration);
    for (const child of Object.values(node)) visit(child);
  };
  visit(root);
  return [...found];
}
