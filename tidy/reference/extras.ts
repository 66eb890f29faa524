/** docs/reference/extras.md, generated from the list of extras. */
import { EXTRAS } from "../../src/scenario/extras/list.ts";
import * as md from "./markdown.ts";

const INTRODUCTION = `A scenario's field \`extras\` adds these to its trials, as [Searching for bugs](searches.md#extras) describes. The odds are those of
\`extras: true\`, among the trials that get extras and that the extra applies to. In a property, \`clusters({ extras: true })\` chooses only among the
harmless ones, which inject no fault, and lose and reorder no write. A consumer can still skip records
that \`retention\` has removed.`;

export function extrasPage(): md.Page {
  const rows = Object.entries(EXTRAS).map(([name, { description, oneIn, isHarmless }]) => [
    md.code(name),
    description,
    `1 in ${oneIn}`,
    isHarmless ? "Yes" : "",
  ]);
  return {
    text: md.pageText("Extras", [
      INTRODUCTION,
      md.table(["Name", "What it adds", "Odds", "Harmless"], rows),
    ]),
    undescribed: Object.keys(EXTRAS).filter((name) => EXTRAS[name]?.description === ""),
  };
}
