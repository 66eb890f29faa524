/** How long the functions of a file are, read from its syntax tree. */
import type { parseSync } from "vite";

type Program = ReturnType<typeof parseSync>["program"];

export interface MeasuredFunction {
  /** Its own name, or that of what it is assigned to or stands in. */
  readonly name: string;
  readonly lines: number;
}

/** As much of a node of the tree as is read here. */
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

/** A class that a function makes is measured by its own methods. */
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
 * Functions longer than 70 lines that wait for somebody to divide them. Whoever has done so takes the line out:
 * the test asks for it. A new one is no reason for a new line.
 */
export const TOO_LONG: readonly string[] = [
  // src/validate/model-checker
  "src/validate/model-checker/kraft/partition.ts stepsOf",
  // src/campaign
  "src/campaign/expect-trial.ts expectTrial",
  // src/cli
  "src/cli/campaign-command.ts campaignCommandLine",
  "src/cli/validate-commands.ts registerJudging",
  "src/cli/inspect-commands.ts registerLooking",
  "src/cli/run-command.ts runCommandLine",
  "src/cli/run-commands.ts registerRunning",
  "src/cli/sweep-command.ts sweepCommandLine",
  // src/ui/report
  "src/ui/report/page/draw-replica.ts drawReplica",
  "src/ui/report/page/timeline.ts walkFacts",
  // src/serve/rest
  "src/serve/rest/clusters-v3.ts clustersV3",
  "src/serve/rest/groups-v3.ts groupsV3",
  "src/serve/rest/topics-v2.ts topicsV2",
  // src/apps
  "src/apps/node/builtins/files.ts makeFiles",
  // src/scenario
  "src/scenario/contradictions.ts contradictions",
  // src/trial
  "src/trial/biography/biography.ts constructor",
];
