/**
 * Each program in `docs/finds` is self-contained, so the parts that they share must be identical.
 * The reports must follow one template, and refer to files that exist. `REWRITE=1` copies the shared
 * parts from the first file that has them, and generates the table of docs/finds.md.
 */
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { KNOWN_BUGS } from "../src/checks/bugs/catalog.ts";
import { findsTable } from "./finds-table.ts";

const FOLDER = resolve(import.meta.dirname, "..", "docs", "finds");
const INDEX = join(FOLDER, "..", "finds.md");
const filesOf = (ending: string) =>
  readdirSync(FOLDER)
    .filter((name) => name.endsWith(ending))
    .sort();
const textOf = (name: string) => readFileSync(join(FOLDER, name), "utf8");

/**
 * The template of a report: a title, a table with these fields, any summary, and these sections, in this
 * order. A page leaves out what is not known, unless it is required.
 */
const FIELDS = ["Name", "Affects", "Component", "Severity", "How likely"];
const SECTIONS = ["Steps", "Harm", "Reproduce", "Cause", "Fix", "Workaround", "Test", "Related"];
const TEMPLATE = [...FIELDS, ...SECTIONS];
const REQUIRED = ["Name", "Affects", "Reproduce", "Cause", "Workaround"];

/** The page of a bug's former name has only this line. */
const REDIRECT = /^This bug is described in \S+\n$/;

/** The names of a report's fields and sections, in the order in which it has them. */
function partsOf(text: string): string[] {
  const [, table = ""] = /^# .+\n\n\| \| \|\n\|---\|---\|\n((?:\|.+\n)+)/.exec(text) ?? [];
  const matches = [...table.matchAll(/^\| (.+?) \|/gm), ...text.matchAll(/^## (.+)/gm)];
  return matches.map(([, name = ""]) => name);
}

/** The text of a nested class, from its comment to its closing brace. */
function shared(text: string, name: string): string | null {
  return (
    new RegExp(
      `  /\\*\\* [^\\n]*\\n  private static final class ${name} \\{\\n.*?\\n  \\}\\n`,
      "s",
    ).exec(text)?.[0] ?? null
  );
}

describe("programs of docs/finds", () => {
  const programs = filesOf(".java");

  it.each(["Cluster"])("have the same class %s", (name) => {
    const having = programs.filter((file) => shared(textOf(file), name) !== null);
    expect(having.length).toBeGreaterThan(1);
    const first = shared(textOf(having[0] as string), name) as string;
    for (const file of having) {
      const own = shared(textOf(file), name) as string;
      if (process.env["REWRITE"]) {
        writeFileSync(
          join(FOLDER, file),
          textOf(file).replace(own, () => first),
        );
      }
      expect(shared(textOf(file), name), `class ${name} of ${file}`).toBe(first);
    }
  });

  it.each(programs)("%s accepts the options that it documents", (file) => {
    const text = textOf(file);
    const named = [...text.matchAll(/^ \*.*\.java (--[a-z-]+)/gm)].map((match) => match[1]);
    const taken = /Cluster\.main\("[a-z-]+", (?:List\.of\(([^)]*)\)|options)/.exec(text)?.[1];
    const known = taken ?? /var options = List\.of\(([^)]*)\)/.exec(text)?.[1] ?? "";
    expect(known.split(", ").filter(Boolean).sort()).toEqual(
      named.map((option) => `"${option}"`).sort(),
    );
  });
});

describe("reports of docs/finds", () => {
  const reports = filesOf(".md").filter((file) => !REDIRECT.test(textOf(file)));
  const withProgram = reports.filter((file) => /\]\(\w+\.java\)/.test(textOf(file)));

  it("are listed in docs/finds.md as in the catalog", () => {
    const text = readFileSync(INDEX, "utf8");
    const current = text.replace(/^\| Bug \| Releases \|[\s\S]*?(?=\n\n)/m, findsTable);
    if (process.env["REWRITE"]) writeFileSync(INDEX, current);
    else expect(text).toBe(current);
  });

  it.each(reports)("%s follows the template", (file) => {
    const text = textOf(file);
    const parts = partsOf(text);
    expect(parts).toEqual(
      TEMPLATE.filter((part) => REQUIRED.includes(part) || parts.includes(part)),
    );
    expect(text).toContain(`| Name | \`${file.slice(0, -".md".length)}\` |`);
    expect(text, "an empty section").not.toMatch(/\n## .+\n+(## |$)/);
    expect(text, "a list item in place of a section").not.toMatch(/^- \*\*.+\*\*:/m);
  });

  it.each(KNOWN_BUGS.filter(({ evidence }) => evidence !== "upstream"))(
    "$name has a page with the catalog's commands",
    ({ name, command = "" }) => {
      const text = textOf(`${name}.md`);
      for (const line of command.split(" && ")) {
        expect(text).toContain(line.replace(/^java .*\//, ""));
      }
    },
  );

  it.each(withProgram)("%s has all sections and can be pasted into JIRA", (file) => {
    // In these reports, the steps end with the harm.
    expect(partsOf(textOf(file))).toEqual(TEMPLATE.filter((part) => part !== "Harm"));
    const issue = execFileSync("node", [join(FOLDER, "jira.mjs"), file.slice(0, -3)], {
      encoding: "utf8",
    });
    expect(issue).toMatch(
      /^Summary: .+\nIssue type: Bug\nPriority: \w+\nComponent: \w+\nAttach: \w+\.java\n/,
    );
    const prose = issue.replace(/\{code:\w+\}[\s\S]*?\{code\}/g, "");
    expect(prose).not.toMatch(/`|\]\(|\*\*|^#+ .*\n#+ #|^\|-/m);
  });

  it.each(filesOf(".md"))("%s refers to programs and pages that exist", (file) => {
    const text = textOf(file);
    const named = [
      ...[...text.matchAll(/ (\w+\.java)/g)].map((match) => match[1] as string),
      ...[...text.matchAll(/\]\(([^)#:]+)\)/g)].map((match) => match[1] as string),
    ];
    expect(named.filter((name) => !existsSync(join(FOLDER, name)))).toEqual([]);
    expect(readFileSync(INDEX, "utf8")).toContain(`(finds/${file})`);
  });
});

it("names two releases only for a bug whose page reports a reproduction on both", () => {
  const onBoth = /3\.9\.2[^.]{0,40} and (on )?4\.4\.0|4\.4\.0[^.]{0,40} and (on )?3\.9\.2/;
  const bugs = KNOWN_BUGS.filter(({ versions }) => versions.startsWith("3.9 and 4.4"));
  const unsupported = bugs.filter(({ name }) => {
    const text = textOf(`${name}.md`).replaceAll("\n", " ");
    return !onBoth.test(text) || text.includes("only the model has been tried");
  });
  expect(bugs.length).toBeGreaterThan(0);
  expect(unsupported.map(({ name }) => name)).toEqual([]);
});
