/** Reads the environment variables in a chart's values, as a list or as a map. */
import type { Entry } from "../text/properties.ts";
import { leavesOf, type Tree, textAt } from "../text/tree.ts";

/** Matches the keys that hold them. */
export const ENVIRONMENT = /env/i;

export function environmentIn(tree: Tree | undefined): Entry[] {
  const listed = (tree?.items ?? []).map((one) => ({
    name: textAt(one, "name") ?? "",
    value: textAt(one, "value") ?? "{{",
    line: one.line,
  }));
  return [...listed, ...(tree?.fields ? leavesOf(tree) : [])];
}
