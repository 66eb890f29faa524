/** Measures the length of the functions in a file, using its syntax tree. */
import type { parseSync } from "vite";

type Program = ReturnType<typeof parseSync>["program"];

export interface MeasuredFunction {
  /** The function's name, or the name of the variable or declaration that holds it. */
  readonly name: string;
  readonly lines: number;
}

/** The fields of a syntax node that are used here. */
interface Node {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly id?: { readonly name?: string } | null;
  readonly key?: { readonly name?: string; readonly value?: unknown };
}

const NAMED_BY_KEY = new Set(["MethodDefinition", "Property", "PropertyDefinition"]);
const FUNCTIONS = new Set(["FunctionDeclaration", "FunctionExpression", "ArrowFunctionExpression"]);
const CLASSES = new Set(["ClassDeclaration", "ClassExpression"]);

export function functionsOf(program: Program, text: string): readonly MeasuredFunction[] {
  const found: MeasuredFunction[] = [];
  const visit = (value: unknown, around: string) => {
    if (typeof value !== "object" || value === null) return;
    const node = value as Node;
    const key = NAMED_BY_KEY.has(node.type) ? (node.key?.name ?? node.key?.value) : undefined;
    const name = `${key ?? node.id?.name ?? around}`;
    if (FUNCTIONS.has(node.type)) {
      found.push({ name, lines: linesOf(node, text) - linesOfClasses(value, text) });
    }
    for (const part of Object.values(value)) visit(part, name);
  };
  visit(program, "");
  return found;
}

function linesOf({ start, end }: Node, text: string): number {
  return text.slice(start, end).split("\n").length;
}

/** A class inside a function does not count toward it. Its methods are measured separately. */
function linesOfClasses(value: object, text: string): number {
  let lines = 0;
  for (const part of Object.values(value)) {
    if (typeof part !== "object" || part === null) continue;
    const isClass = CLASSES.has((part as Node).type);
    lines += isClass ? linesOf(part as Node, text) : linesOfClasses(part as object, text);
  }
  return lines;
}

/**
 * The functions that are still longer than 70 lines. Remove an entry when you split its function,
 * and do not add new ones.
 */
export const TOO_LONG: readonly string[] = [
  // src/cli
  "src/cli/validate/validate-commands.ts registerJudging",
  "src/cli/inspect/inspect-commands.ts registerLooking",
  "src/cli/run/run-commands.ts registerRunning",
  "src/cli/campaign/sweep-command.ts sweepCommandLine",
  // src/ui/report
  "src/ui/report/page/draw-replica.ts drawReplica",
  "src/ui/report/page/timeline.ts walkFacts",
  // extensions/serve/rest
  "extensions/serve/rest/clusters-v3.ts clustersV3",
  "extensions/serve/rest/groups-v3.ts groupsV3",
  "extensions/serve/rest/topics-v2.ts topicsV2",
  // extensions/services
  "extensions/services/node/builtins/files.ts makeFiles",
  // src/scenario
  "src/scenario/validation/contradictions.ts contradictions",
];
