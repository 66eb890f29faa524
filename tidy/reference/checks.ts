/** docs/reference/checks.md, generated from the catalog of checks and the table of waivers. */
import { findBug } from "../../src/checks/bugs/catalog.ts";
import { CATALOGUE, type CatalogueEntry, INVARIANTS } from "../../src/checks/catalogue.ts";
import { ANOMALIES } from "../../src/checks/checkers/anomaly.ts";
import { LIBRARY_CHECKS } from "../../src/checks/library-polls.ts";
import { WAIVERS, type WaiverRow } from "../../src/checks/waivers/table.ts";
import { CLAIMS } from "../../src/validate/claims/catalogue.ts";
import * as md from "./markdown.ts";

const INTRODUCTION = `A *check* is a condition that every trial tests. A failed check is a *finding*. A finding is a violation unless a *waiver* covers it, because
Kafka documents that behavior or has a known bug. [Kafka's guarantees and their limits](guarantees.md) gives an overview, and \`npx --no -- trial explain NAME\`
prints any entry of this page.

- [Invariants](#invariants), [history checkers](#history-checkers), [liveness checks](#liveness-checks),
  [checks of client libraries](#checks-of-client-libraries) and [checks of processes and files](#checks-of-processes-and-files)
- [Waivers for documented behavior](#waivers-for-documented-behavior) and [for known bugs](#waivers-for-known-bugs)
- [Clauses](#clauses) and [goals](#goals)

In an entry, *conditions* are those under which Kafka guarantees the property, and without any it always does. *Variants* are bugs that you can plant in the model with \`--variant\`,
and that the check must catch. The checks that a trial learns for your own applications are in [Testing a project](your-project.md#what-a-pass-means).`;

interface Section {
  readonly title: string;
  readonly text: string;
  has(entry: CatalogueEntry): boolean;
}

/** A check is listed in the first section that has it. */
const SECTIONS: readonly Section[] = [
  {
    title: "Invariants",
    text: "An invariant watches the inside of the cluster, and is evaluated whenever the state changes. Each entry states what must hold.",
    has: ({ name }) => name in INVARIANTS,
  },
  {
    title: "History checkers",
    text: "A history checker sees only what the clients sent and received, and runs at the end of a trial or in `trial check`. Each is named after the anomaly that it looks for.",
    has: ({ name }) => name in ANOMALIES,
  },
  {
    title: "Liveness checks",
    text: "A liveness check states what must become true after all faults have ended.",
    has: ({ modality }) => modality === "eventually",
  },
  {
    title: "Checks of client libraries",
    text: "These checks compare what a [real library](client-libraries.md) returns with its rebalance callbacks and its requests.",
    has: ({ name }) => name in LIBRARY_CHECKS,
  },
  {
    title: "Checks of processes and files",
    text: "These checks look at the servers' own assertions, exits and files.",
    has: ({ modality }) => modality === "always",
  },
];

const WAIVER_SECTIONS = {
  "by-design": [
    "## Waivers for documented behavior",
    "A waiver opens on a cause, covers only what that cause can reach, and closes when it has been repaired. A finding under one of these waivers makes a trial `EXPECTED`. If records are lost under a waiver, it also covers what the clients see of that loss.",
  ],
  "known-bug": [
    "## Waivers for known bugs",
    "A finding under one of these waivers is reported as a known or suspected [bug of Kafka](../finds.md).",
  ],
} as const;

const CLAUSE_TEXT = `A *clause* is the code of a common claim about Kafka. Each waiver is an exception to one claim, and belongs to its clause. A letter after the
number marks one of several exceptions to the same claim. \`npx --no -- trial claims CODE\` tests a claim. The claims are stated as people make them, so many are not true.`;

const GOAL_TEXT = `A *goal* is a situation that a campaign should reach at least once, to show that its faults were hard enough. A goal never fails a trial.
\`trial campaign --verbose\` shows which goals were reached.`;

const ROWS = Object.entries<WaiverRow>(WAIVERS);

export function checksPage(): md.Page {
  const sectionOf = (entry: CatalogueEntry) => SECTIONS.find((section) => section.has(entry));
  const goals = CATALOGUE.filter(({ modality }) => modality === "sometimes");
  const text = md.pageText("Checks and waivers", [
    INTRODUCTION,
    ...SECTIONS.flatMap((section) => [
      `## ${section.title}`,
      section.text,
      ...CATALOGUE.filter((entry) => sectionOf(entry) === section).flatMap(checkEntry),
    ]),
    ...Object.entries(WAIVER_SECTIONS).flatMap(([kind, head]) => [
      ...head,
      ...ROWS.filter(([, row]) => row.kind === kind).flatMap(waiverEntry),
    ]),
    "## Clauses",
    CLAUSE_TEXT,
    md.table(["Claim", "What is true", "Waivers"], CLAIMS.map(claimRow)),
    "## Goals",
    GOAL_TEXT,
    md.table(
      ["Goal", "Situation"],
      goals.map(({ name, description }) => [name, md.withoutCitations(description)]),
    ),
  ]);
  const undescribed = [
    ...CATALOGUE.filter(({ description }) => description === "").map(({ name }) => name),
    ...ROWS.filter(([, { fact, reach }]) => fact === "" || reach === "").map(([name]) => name),
  ];
  return { text, undescribed };
}

function checkEntry(entry: CatalogueEntry): string[] {
  const waivers = ROWS.filter(([, { waives }]) => waives.includes(entry.name));
  const source = md
    .withoutCitations(entry.source)
    .split(", ")
    .filter((part) => part !== "" && !/^[CK]-\d/.test(part));
  const modelOnly = entry.modelOnly === undefined ? "" : `Evaluated except ${entry.modelOnly}.`;
  return [
    `### ${md.code(entry.name)}`,
    md.sentence(md.withoutCitations(entry.description)),
    md.bullets([
      md.labeled("Conditions", conditionsOf(entry)),
      md.labeled("On real Kafka", modelOnly),
      md.labeled("Source", source.join(", ")),
      md.labeled("Waivers", waivers.map(([name]) => md.link(name)).join(", ")),
      md.labeled("Variants", entry.breaks.map(md.code).join(", ")),
    ]),
  ];
}

function conditionsOf({ promisedWhen }: CatalogueEntry): string {
  if (promisedWhen === "always") return "";
  return md.sentence(
    promisedWhen
      .replace(/^always; /, "Kafka always guarantees this, although ")
      .replace(/^never: /, "Kafka does not guarantee this, because "),
  );
}

function waiverEntry([name, row]: [string, WaiverRow]): string[] {
  const bugs = (row.bugs ?? []).map((bug) => {
    const isOurs = findBug(bug)?.evidence !== "upstream";
    return `[${md.code(bug)}](${isOurs ? `../finds/${bug}.md` : "../finds.md"})`;
  });
  return [
    `### ${md.code(name)}`,
    `${md.code(name)} (${row.clause}): ${md.withoutCitations(row.fact)}.`,
    md.bullets([
      md.labeled("Covers", md.sentence(row.reach)),
      md.labeled("Checks", [...new Set(row.waives)].map((check) => md.link(check)).join(", ")),
      md.labeled("Bugs", bugs.join(", ")),
    ]),
  ];
}

function claimRow({ id, description, fact }: (typeof CLAIMS)[number]): string[] {
  const waivers = ROWS.filter(([, { clause }]) => clause.replace(/[a-z]$/, "") === id);
  return [
    `${description.replace(/\.$/, "")} (${id})`,
    fact,
    waivers.map(([name]) => md.link(name)).join(", "),
  ];
}
