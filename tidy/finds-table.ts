/** The table of docs/finds.md, generated from the catalog of known bugs. */
import { type CatalogedBug, KNOWN_BUGS } from "../src/checks/bugs/catalog.ts";

const ORDER: readonly CatalogedBug["evidence"][] = ["real", "upstream", "model"];

function formatRow({ name, versions, harm, evidence, report }: CatalogedBug): string {
  const link = `[\`${name}\`](${report.replace(/^docs\//, "")})`;
  const releases = evidence === "model" ? "suspected" : versions;
  return `| ${link} | ${releases} | ${harm} | ${evidence} |`;
}

export function findsTable(): string {
  const bugs = KNOWN_BUGS.toSorted((a, b) => ORDER.indexOf(a.evidence) - ORDER.indexOf(b.evidence));
  const heading = ["| Bug | Releases | Harm | Evidence |", "|---|---|---|---|"];
  return [...heading, ...bugs.map(formatRow)].join("\n");
}
