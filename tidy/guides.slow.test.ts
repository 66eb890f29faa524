/**
 * Follows each guide from top to bottom in an empty folder, with the built package. guide-steps.ts
 * describes what a guide may contain. `REWRITE=1` updates the output that the guides show. The gate takes a
 * cheaper way through some guides (see `inGate`), and the soak takes every step as written.
 */
import { spawn, spawnSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { sized } from "../src/util/testing/samples.ts";
import { type Command, edited, type Step, stepsOf } from "./guide-steps.ts";
import { missingLine, refreshed } from "./shown-output.ts";

const ROOT = resolve(import.meta.dirname, "..");
const GUIDES = join(ROOT, "docs/guides");
const manifest = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
const TARBALL = `kafka-trial-${manifest.version}.tgz`;
/** Where the guides say that `npm pack` leaves the package, relative to the reader's project. */
const PACKED = `../kafka-trial/${TARBALL}`;

/** What a guide needs besides Node. */
const TOOLS: { readonly [guide: string]: readonly string[] } = {
  "rehearsing-a-migration.md": ["javac", "mvn", "cc"],
  "testing-a-change-to-kafka.md": ["javac", "mvn", "cc"],
  "testing-a-client-library.md": ["go", "cc"],
};

/** Variables of this test run that a reader's shell does not have, and that change what tools print. */
const NOT_INHERITED = /^(VITEST|npm_|GITHUB_|(CI|TEST|NODE_ENV|FORCE_COLOR)$)/;

const IS_AS_WRITTEN = sized(Boolean(process.env["REWRITE"]), true);

/** Starting npx costs as much as a short trial, so the gate runs the installed program directly. */
const QUICK_NPX = 'npx() { program="node_modules/.bin/$3"; shift 3; "$program" "$@"; };';

/** A reader's shell. It starts in an empty folder next to the clone. */
class Reader {
  readonly home = mkdtempSync(join(tmpdir(), "trial-guide-"));
  #folder = this.home;

  constructor() {
    this.write(`kafka-trial/${TARBALL}`, "");
  }

  read(path: string): string {
    return readFileSync(join(this.#folder, path), "utf8");
  }

  write(path: string, text: string): void {
    mkdirSync(dirname(join(this.#folder, path)), { recursive: true });
    writeFileSync(join(this.#folder, path), text);
  }

  async run(line: string): Promise<{ exitCode: number | null; output: string }> {
    if (line.startsWith("npm install ")) {
      for (const word of line.split(" ").slice(2)) if (word !== "--save-dev") this.#install(word);
      return { exitCode: 0, output: "" };
    }
    const inherited = Object.entries(process.env).filter(([name]) => !NOT_INHERITED.test(name));
    // Offline, npx cannot fetch a program that the guide forgot to install.
    const env = { ...Object.fromEntries(inherited), NO_COLOR: "1", npm_config_offline: "true" };
    const lastFolder = join(this.home, "last-folder");
    const script = `${IS_AS_WRITTEN ? "" : QUICK_NPX} exec 2>&1; trap 'pwd > "$0"' EXIT; ${line}`;
    const shell = spawn("sh", ["-c", script, lastFolder], { cwd: this.#folder, env });
    shell.stdin.end();
    let output = "";
    shell.stdout.setEncoding("utf8").on("data", (text: string) => {
      output += text;
    });
    const exitCode = await new Promise<number | null>((done) => shell.on("close", done));
    this.#folder = readFileSync(lastFolder, "utf8").trim();
    return { exitCode, output };
  }

  /**
   * Installs one package from this checkout, because npm would take longer than most guides and need a
   * registry. package.slow.test.ts tests the tarball itself.
   */
  #install(name: string): void {
    const modules = join(this.#folder, "node_modules");
    mkdirSync(join(modules, ".bin"), { recursive: true });
    const link = (one: string) => symlinkSync(join(ROOT, "node_modules", one), join(modules, one));
    const isTarball = name.endsWith(TARBALL);
    const installed = isTarball ? "kafka-trial" : name;
    if (isTarball) {
      expect(existsSync(join(this.#folder, name)), `${name} exists`).toBe(true);
      const filter = (path: string) => !/\/(target|\.venv|node_modules|go\/bin)$/.test(path);
      for (const path of [...manifest.files, "package.json"].filter((one) => one[0] !== "!")) {
        cpSync(join(ROOT, path), join(modules, installed, path), { recursive: true, filter });
      }
      Object.keys(manifest.dependencies).forEach(link);
    } else link(name);
    const { bin = {} } = JSON.parse(this.read(`node_modules/${installed}/package.json`));
    for (const [command, path] of Object.entries<string>(bin)) {
      symlinkSync(join(modules, installed, path), join(modules, ".bin", command));
    }
  }
}

/** The gate ends a long guide before the first command that has these words. */
const LEFT_TO_SOAK: { readonly [guide: string]: string } = {
  "auditing-a-cluster.md": "audit deploy --seeds",
  "changing-replication.md": "--faults 2",
  "checking-a-claim.md": "--faults 2",
  "rehearsing-a-migration.md": "migration-revert",
  "rehearsing-a-rack-failure.md": "trial campaign",
  "testing-a-change-to-kafka.md": "trial replay",
  "testing-a-service.md": "trial campaign",
};

/** Real Kafka also runs on warm JVMs. A trial has other times there, so only its exit code is compared. */
function inGate(guide: string, steps: readonly Step[]): Step[] {
  const words = LEFT_TO_SOAK[guide];
  const end = words
    ? steps.findIndex((step) => step.kind === "command" && step.line.includes(words))
    : steps.length;
  expect(end, `${guide} has no command with ${words}`).toBeGreaterThan(0);
  return steps
    .slice(0, end)
    .map((step) =>
      step.kind === "command" && / --(cold|patch) /.test(`${step.line} `)
        ? { kind: "command", line: step.line.replace(" --cold", ""), exitCode: step.exitCode }
        : step,
    );
}

async function check(reader: Reader, { line, exitCode, shown }: Command, guide: string) {
  const result = await reader.run(line);
  const transcript = `$ ${line}\n${result.output}`;
  expect.soft(result.exitCode, transcript).toBe(exitCode);
  if (shown === undefined) return;
  if (process.env["REWRITE"]) {
    const excerpt = (text: string) => `${line}\n\`\`\`\n\n\`\`\`text\n${text}`;
    const current = excerpt(refreshed(shown, result.output, line));
    writeFileSync(guide, readFileSync(guide, "utf8").split(excerpt(shown)).join(current));
  } else expect.soft(missingLine(shown, result.output), transcript).toBeNull();
}

/** The `run` steps of the GitHub workflows that a guide shows. */
function workflowCommands(steps: readonly Step[]): string[] {
  return steps.flatMap((step) =>
    step.kind === "write" && step.path.startsWith(".github/")
      ? [...step.text.matchAll(/\brun: (.*)$/gm)].map(([, line = ""]) => line)
      : [],
  );
}

describe.each(readdirSync(GUIDES))("%s", (name) => {
  const guide = join(GUIDES, name);
  const steps = () => stepsOf(readFileSync(guide, "utf8"));
  const lacksTool = (TOOLS[name] ?? []).some(
    (tool) => spawnSync("sh", ["-c", `command -v ${tool}`]).status !== 0,
  );

  it("installs the package, and has no block or workflow step that is not run", () => {
    const lines = steps().flatMap((step) => (step.kind === "command" ? [step.line] : []));
    expect(lines.join("\n")).toContain(PACKED);
    const untested = workflowCommands(steps()).filter((line) => !lines.includes(line));
    expect(untested.filter((line) => line !== "npm ci")).toEqual([]);
  });

  it.skipIf(lacksTool)("works as written", { timeout: 900_000 }, async () => {
    const reader = new Reader();
    onTestFinished(() => rmSync(reader.home, { recursive: true }));
    for (const step of IS_AS_WRITTEN ? steps() : inGate(name, steps())) {
      if (step.kind === "command") await check(reader, step, guide);
      else if (step.kind === "write") reader.write(step.path, step.text);
      else reader.write(step.path, edited(reader.read(step.path), step.text));
    }
  });
});
