/** Checks the result of a documented command, beyond its exit code. Each subcommand has an expectation. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import type { TestFolder } from "../entries/testing/captured.ts";

interface Invocation {
  /** The positional arguments before the first option. */
  readonly subjects: readonly string[];
  option(name: string): string | undefined;
  /** Runs the command as documented and returns everything that it printed. */
  text(): Promise<string>;
  /** Runs the command with `--json` and returns the result. */
  // biome-ignore lint/suspicious/noExplicitAny: each command has its own JSON shape.
  json(): Promise<any>;
  read(file: string): string;
}

const seedCount = (range = "1") => {
  const [from = 1, to = from] = range.split("..").map(Number);
  return to - from + 1;
};

async function writesPage({ text, read }: Invocation): Promise<void> {
  const [file = "no page was named"] = /\S+\.html$/m.exec(await text()) ?? [];
  expect(read(file)).toMatch(/^<!doctype html>/i);
}

/** The output must mention the subject of the command, and the record or group that it asks about. */
async function mentionsSubject({ subjects, option, text }: Invocation): Promise<void> {
  const asked = option("--record")?.split("@") ?? option("--group") ?? option("--at")?.slice(0, -1);
  const printed = (await text()).toLowerCase().replaceAll(/[\s-]+/g, " ");
  for (const word of [asked ?? subjects].flat()) {
    expect(printed).toContain(word.toLowerCase().replaceAll("-", " "));
  }
  expect(printed.split(" ").length).toBeGreaterThan(15);
}

const EXPECTATIONS: { readonly [command: string]: (run: Invocation) => Promise<unknown> } = {
  async audit({ text }) {
    expect(await text()).toMatch(/Cluster +.*\d brokers[\s\S]*Settings/);
  },
  async run({ option, json }) {
    const { seed, verdict, coverage, counts } = await json();
    expect({ seed, verdict }).toEqual({ seed: option("--seed") ?? seed, verdict: "held" });
    expect(counts.acknowledged + counts.failed + counts.indeterminate).toBeGreaterThan(0);
    expect(coverage.evaluated.length).toBeGreaterThan(10);
  },
  async campaign({ option, json, text }) {
    const values = option("--with")?.split("=")[1]?.split(",");
    if (values !== undefined) return expect(await text()).toMatch(new RegExp(values.join(" +")));
    const { trials, held } = await json();
    expect(trials).toBeGreaterThanOrEqual(seedCount(option("--seeds")));
    expect(held).toBe(trials);
  },
  async shrink({ option, text }) {
    const printed = await text();
    expect(printed).toContain(option("--check") ?? "SHRUNK");
    const [, before = "", after = ""] = /faults +(\d+) -> (\d+)/.exec(printed) ?? [];
    expect(Number.parseInt(after, 10)).toBeLessThanOrEqual(Number.parseInt(before, 10));
  },
  async odds({ option, text }) {
    const trials = option("--seeds") === undefined ? "\\d+" : seedCount(option("--seeds"));
    expect(await text()).toMatch(new RegExp(`\\b[1-9]\\d* of ${trials}\\b`));
  },
  async stories({ subjects, json }) {
    const { stories } = await json();
    for (const name of subjects) {
      const story = { name: expect.stringContaining(name), differences: [] };
      expect(stories).toContainEqual(expect.objectContaining(story));
    }
    expect(stories.length).toBeGreaterThan(0);
  },
  async check({ json }) {
    const { verdict, statistics } = await json();
    expect(verdict).toBe("held");
    expect(statistics.sent.ok).toBeGreaterThan(0);
  },
  async kafka({ text }) {
    expect(await text()).toMatch(/topics[\s\S]*consumer-groups/);
  },
  async list({ subjects, text }) {
    const lines = (await text()).split("\n");
    expect(lines.filter((line) => /^ {2}\S+ +\S/.test(line)).length, `${subjects}`).toBeGreaterThan(
      4,
    );
  },
  view: writesPage,
  play: writesPage,
  explain: mentionsSubject,
  claims: mentionsSubject,
  /** The answer for a scenario states its bound. */
  async explore(run) {
    const faults = run.option("--faults");
    if (faults === undefined) return mentionsSubject(run);
    expect(await run.text()).toMatch(new RegExp(`^HOLDS .*up to ${faults} fault`, "m"));
  },
};

/** Runs the arguments of a documented `npx --no -- trial` line and checks the result. */
export async function checkDocumentedCommand(folder: TestFolder, line: string): Promise<void> {
  const [command = "", ...words] = line.split(/\s+/);
  const run = async (...more: string[]) => {
    const result = await folder.trial(command, ...words, ...more);
    expect(result.code, (result.out + result.err).slice(-2000)).toBe(0);
    return result;
  };
  const firstOption = words.findIndex((word) => word.startsWith("-"));
  const invocation: Invocation = {
    subjects: firstOption < 0 ? words : words.slice(0, firstOption),
    option: (name) => (words.includes(name) ? words[words.indexOf(name) + 1] : undefined),
    text: () => run().then(({ out, err }) => `${err}\n${out}`),
    json: () => run("--json").then(({ out }) => JSON.parse(out)),
    read: (file) => readFileSync(join(folder.path, file), "utf8"),
  };
  const expectation = EXPECTATIONS[command];
  if (expectation === undefined) expect.fail(`add "${command}" to tidy/documented-commands.ts`);
  await expectation(invocation);
  for (const file of ["--out", "--junit", "--history"].map(invocation.option)) {
    if (file !== undefined) expect(invocation.read(file).length, file).toBeGreaterThan(50);
  }
}
