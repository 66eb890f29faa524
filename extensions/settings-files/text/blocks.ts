/** Finds the parts of a template that apply only under a condition, or in a loop. */

import { anyOf } from "../../../src/scenario/settings/names/patterns.ts";

/** The directives of Jinja, Go, Mustache, Terraform and ERB. Any that has an `end` opens a block. */
const DIRECTIVE = /\{%.*?%\}|\{\{.*?\}\}|%\{.*?\}|<%.*?%>|\{#|#\}/g;
const OPENS = anyOf(
  String.raw`^\W+(if|unless|for|range|with|define|block|macro|call|case|while)\b
  ^\{\{?[#^] (\bdo|\{)(\s*\|.*\|)?\s*-?%>$`,
);
const CLOSES = /^\W+end(if|for|with|block|macro|call)?\b|^\{\{\/\w|^<%-? *\}|^#\}/;

/** Returns the numbers of the lines that are in a template's block. */
export function linesInBlocks(rows: readonly string[]): Set<number> {
  const lines = new Set<number>();
  let depth = 0;
  rows.forEach((row, i) => {
    if (depth > 0) lines.add(i + 1);
    // A shell's `${#name}` is not a comment of Jinja's.
    for (const directive of row.replaceAll("${#", "").match(DIRECTIVE) ?? []) {
      if (CLOSES.test(directive)) depth = Math.max(0, depth - 1);
      if (!OPENS.test(directive)) continue;
      depth++;
      lines.add(i + 1);
    }
  });
  return lines;
}
