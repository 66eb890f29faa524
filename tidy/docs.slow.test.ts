/**
 * Checks the documentation as written: every scenario is valid and runs, every `npx --no -- trial` line in
 * a shell block works, and every link resolves.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { type Captured, TestFolder } from "../entries/testing/captured.ts";
import { waiversOf } from "../src/checks/waivers/table.ts";
import { resolveScenario } from "../src/scenario/scenario.ts";
import { parseScenarioFile } from "../src/scenario/scenario-file.ts";
import { distinctBy } from "../src/util/group-by.ts";
import { subset } from "../src/util/testing/samples.ts";
import { CLAIMS } from "../src/validate/claims/catalogue.ts";
import { checkDocumentedCommand } from "./documented-commands.ts";
import { missingLine, rewritten, shownIn } from "./shown-output.ts";

const ROOT = resolve(import.meta.dirname, "..");
const FILES = [
  "README.md",
  "CHANGELOG.md",
  "CONTRIBUTING.md",
  ...["docs", "docs/guides", "docs/reference", "docs/design"].flatMap((folder) =>
    readdirSync(join(ROOT, folder))
      .filter((name) => name.endsWith(".md"))
      .map((name) => join(folder, name)),
  ),
];
/** guides.slow.test.ts runs what the guides show. */
const WITHOUT_GUIDES = FILES.filter((file) => !file.startsWith("docs/guides/"));

function blocks(file: string, language: string): string[] {
  const text = readFileSync(join(ROOT, file), "utf8");
  return [...text.matchAll(new RegExp(`\`\`\`${language}\\n([\\s\\S]*?)\`\`\``, "g"))].map(
    (match) => match[1] as string,
  );
}

/** The scenario files that the documentation shows, written to the folder in which its commands run. */
const folder = new TestFolder();
const scenarios = WITHOUT_GUIDES.flatMap((file) =>
  blocks(file, "yaml")
    .filter((text) => text.startsWith("name:"))
    .map((text) => {
      const name = /^name: (\S+)/.exec(text)?.[1] as string;
      folder.write(`${name}.yaml`, text);
      return { file, name, text };
    }),
);

const results = new Map<string, Captured>();

/** Runs a command once, however many pages show it. */
async function trial(words: readonly string[]): Promise<{ code: number; text: string }> {
  const line = words.join(" ");
  if (!results.has(line)) results.set(line, await folder.trial(...words));
  const { code, out, err } = results.get(line) as Captured;
  return { code, text: out + err };
}

describe("scenarios in the documents", () => {
  it.each(scenarios)("$name of $file is valid under many seeds", ({ file, text }) => {
    const parsed = parseScenarioFile(text, file);
    for (let seed = 0; seed < 20; seed++) resolveScenario(parsed, String(seed));
  });

  it.each(scenarios)("$name of $file runs", async ({ name }) => {
    expect((await trial(["run", `${name}.yaml`, "--seed", "1"])).code).toBe(0);
  });
});

describe("commands in the documents", () => {
  const outputs = WITHOUT_GUIDES.flatMap((file) =>
    shownIn(readFileSync(join(ROOT, file), "utf8")).map((one) => ({ file, ...one })),
  );
  const isShown = (line: string) =>
    outputs.some(({ command }) => command === `npx --no -- trial ${line}`);
  const commands = WITHOUT_GUIDES.flatMap((file) =>
    blocks(file, "sh").flatMap((block) =>
      [...block.matchAll(/^npx --no -- trial (.*)$/gm)]
        .map((match) => ({ file, line: (match[1] as string).trim() }))
        .filter(({ line }) => !isShown(line)),
    ),
  );

  // These commands run many trials, and have their own tests in the gate.
  const isLong = /^(campaign|explore|odds|shrink) | --why/;
  const distinct = distinctBy(commands, ({ line }) => line);

  it.each(subset(distinct, ({ line }) => !isLong.test(line)))(
    "npx --no -- trial $line ($file)",
    async ({ line }) => {
      await checkDocumentedCommand(folder, line);
    },
  );

  const hunts = WITHOUT_GUIDES.flatMap((file) =>
    [
      ...readFileSync(join(ROOT, file), "utf8").matchAll(
        /npx --no -- trial (run swarm [^`\n]*--variant [^`\n]+)/g,
      ),
    ].map((match) => ({ file, line: match[1] as string })),
  );

  it("the README shows a variant to try", () => {
    expect(hunts.map(({ file }) => file)).toContain("README.md");
  });

  it.each(hunts)("npx --no -- trial $line ($file) is caught, with exit 1", async ({ line }) => {
    expect((await trial(line.split(" "))).code).toBe(1);
  });

  it.each(outputs)("$file shows what $command prints", async ({ file, command, text }) => {
    const { code, text: printed } = await trial(
      command.replace(/^npx --no -- trial /, "").split(/\s+/),
    );
    expect(code).toBe(/^VIOLATED /m.test(text) ? 1 : 0);
    if (process.env["REWRITE"]) {
      const path = join(ROOT, file);
      writeFileSync(path, rewritten(readFileSync(path, "utf8"), new Map([[command, printed]])));
    } else expect(missingLine(text, printed)).toBeNull();
  });
});

describe("links in the documents", () => {
  /** The anchor that GitHub generates for a heading. */
  const anchorOf = (heading: string) =>
    heading
      .toLowerCase()
      .replace(/[^\w\- ]/g, "")
      .replaceAll(" ", "-");
  const anchorsOf = (path: string) =>
    [...readFileSync(path, "utf8").matchAll(/^#+ (.*)$/gm)].map(([, text]) => anchorOf(text ?? ""));

  it.each(FILES)("%s", (file) => {
    const text = readFileSync(join(ROOT, file), "utf8").replace(/^```[\s\S]*?^```/gm, "");
    for (const [, target = "", anchor] of text.matchAll(/\]\(([^)#]*)(?:#([^)]+))?\)/g)) {
      if (/^https?:/.test(target)) continue;
      const path = target === "" ? join(ROOT, file) : resolve(ROOT, dirname(file), target);
      expect(existsSync(path), `${file} links to ${target}`).toBe(true);
      if (anchor !== undefined) expect(anchorsOf(path), `${file}: ${target}`).toContain(anchor);
    }
  });
});

it.each(FILES)("%s names claims that exist", (file) => {
  const named = readFileSync(join(ROOT, file), "utf8").match(/\b[CK]-\d+/g) ?? [];
  const isKnown = (code: string) =>
    CLAIMS.some(({ id }) => id === code) || waiversOf(code).length > 0;
  expect(named.filter((code) => !isKnown(code))).toEqual([]);
});

describe("TypeScript in the documents", () => {
  const sourcesIn = (folder: string) =>
    readdirSync(join(ROOT, folder))
      .filter((name) => name.endsWith(".ts"))
      .map((name) => readFileSync(join(ROOT, folder, name), "utf8"));
  const examples = sourcesIn("examples");
  // The other examples test scenarios that have their own folders.
  const ofLibrary = examples.filter(
    (text) => !/["`]examples\/(go|lock|orders|outbox|payments|postgres|python)\//.test(text),
  );
  const typescript = WITHOUT_GUIDES.flatMap((file) =>
    blocks(file, "ts").map((text) => ({ file, text })),
  );

  // The README's first property needs the reader's scenario, so installed-package.slow.test.ts runs it.
  it.each(typescript.slice(1))(
    "an example of $file is a file of examples/, which is run",
    ({ text }) => {
      expect([...examples, ...sourcesIn("examples/variants")]).toContain(text);
    },
  );

  it("shows every example of the library", () => {
    for (const example of ofLibrary) expect(typescript.map(({ text }) => text)).toContain(example);
  });
});
