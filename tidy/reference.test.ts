/**
 * The generated pages of docs/reference must match the definitions, and every entry must have a
 * description. `REWRITE=1` generates the pages again. No page of the manual may use a code without its name.
 */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { OBSERVATION_KINDS } from "../src/trial/observation-kinds.ts";
import { checksPage } from "./reference/checks.ts";
import { unnamedCodes } from "./reference/clause-names.ts";
import { commandsPage } from "./reference/commands.ts";
import { exportsPages } from "./reference/exports.ts";
import { extrasPage } from "./reference/extras.ts";
import { faultKindsPage } from "./reference/fault-kinds.ts";
import { glossaryPage } from "./reference/glossary.ts";
import { anchorOf } from "./reference/markdown.ts";
import { observationsPage } from "./reference/observations.ts";
import { scenarioFieldsPage } from "./reference/scenario-fields.ts";

const ROOT = resolve(import.meta.dirname, "..");
const FOLDER = join(ROOT, "docs", "reference");

const { exports, decisions } = exportsPages(ROOT);
const observations = observationsPage(ROOT);
const PAGES = {
  "observations.md": observations,
  "glossary.md": glossaryPage(),
  "commands.md": commandsPage(),
  "scenario-fields.md": scenarioFieldsPage(),
  "fault-kinds.md": faultKindsPage(
    readFileSync(join(ROOT, "tidy/reference/fault-examples.yaml"), "utf8"),
  ),
  "extras.md": extrasPage(),
  "checks.md": checksPage(),
  "decisions.md": decisions,
  "exports.md": exports,
};

describe.each(Object.entries(PAGES))("docs/reference/%s", (file, { text, undescribed }) => {
  it("is current (to update it: REWRITE=1 npx --no -- vitest run tidy/reference.test.ts)", () => {
    if (process.env["REWRITE"]) writeFileSync(join(FOLDER, file), text);
    expect(readFileSync(join(FOLDER, file), "utf8")).toBe(text);
  });

  it("has a description of every entry", () => {
    expect(undescribed).toEqual([]);
  });

  it("gives every entry an anchor of its own", () => {
    const anchors = [...text.matchAll(/^#+ (.*)$/gm)].map(([, heading = ""]) => anchorOf(heading));
    expect(anchors.filter((anchor, i) => anchors.indexOf(anchor) !== i)).toEqual([]);
  });
});

it("trial list has the current description of every observation", () => {
  const file = join(ROOT, "src/cli/help/observations.json");
  if (process.env["REWRITE"]) writeFileSync(file, observations.summaries);
  expect(readFileSync(file, "utf8")).toBe(observations.summaries);
  expect(Object.keys(JSON.parse(observations.summaries)).sort()).toEqual(
    OBSERVATION_KINDS.toSorted(),
  );
});

describe("codes such as C-8", () => {
  const files = ["docs", "docs/guides", "docs/reference", "docs/design"].flatMap((folder) =>
    readdirSync(join(ROOT, folder))
      .filter((name) => name.endsWith(".md"))
      .map((name) => `${folder}/${name}`),
  );

  it.each(["README.md", ...files])("%s has each next to its waiver's name or its claim", (file) => {
    expect(unnamedCodes(readFileSync(join(ROOT, file), "utf8"))).toEqual([]);
  });

  it("are not named by another paragraph, row or code", () => {
    expect(unnamedCodes("See `unclean-election`\n(C-8).\n\nC-8 again.")).toEqual([]);
    expect(unnamedCodes("See `unclean-election`.\n\nRecords are lost (C-8).")).toEqual(["C-8"]);
    expect(unnamedCodes("| unclean-election | C-1a |\n| acks-1 | C-8 |")).toEqual(["C-1a", "C-8"]);
  });
});
