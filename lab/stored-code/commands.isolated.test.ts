/**
 * Opens each plant with each command. Starting a process and reading a planted program both fail here, so
 * no JVM or database boots, and a command ends soon after it has reached the code. The folder is the user's
 * project, and the plants are not committed there. Those in `suite` are committed in a repository of their own.
 */
import childProcess from "node:child_process";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { storedExamples } from "../../entries/fast-check.ts";
import { TestFolder } from "../../entries/testing/captured.ts";
import { subset } from "../../src/util/testing/samples.ts";
import { MODULES, PLANTS, PROGRAMS } from "./plants.ts";

// The page is the only part of a report that needs a build.
vi.mock("../../src/ui/report/files/html-report.ts", async (original) => ({
  ...(await original()),
  reportHtml: () => "",
}));

const folder = new TestFolder();
const SCENARIO = {
  name: "small",
  timeouts: "fast",
  duration: "1s",
  cluster: { zookeeper: 1, brokers: 3 },
  topics: [{ name: "orders", partitions: 1 }],
  producers: [{ rate: 2 }],
};
const VIOLATION = { check: "Convergence", at: 1, description: "Planted.", observed: "planted" };

/** What standard error had when code first ran, or null. */
let saidBefore = null;
let recorded = null;
let header = null;
const leave = folder.enter();

const { execFileSync, spawnSync } = childProcess;

function git(repository, ...words) {
  const user = ["-c", "user.name=Test", "-c", "user.email=test@example.com"];
  execFileSync("git", ["-C", repository, ...user, ...words], { cwd: folder.path, stdio: "ignore" });
}

function ran(what) {
  saidBefore ??= { what, text: folder.said };
  throw new Error(`${what} ran`);
}

function write(name, value) {
  fs.mkdirSync(dirname(join(folder.path, name)), { recursive: true });
  folder.write(name, typeof value === "string" ? value : `${JSON.stringify(value)}\n`);
}

async function trial(line) {
  [saidBefore, folder.said] = [null, ""];
  const { code, out, err } = await folder.trial(...line.split(" "));
  return { code, text: out + err, err, before: saidBefore };
}

beforeAll(async () => {
  vi.stubEnv("XDG_CACHE_HOME", join(folder.path, "cache"));
  for (const [name, text] of Object.entries({ ...MODULES, ...PROGRAMS })) write(name, text);
  write("small.yaml", SCENARIO);
  await trial("run small.yaml --seed 1 --out recorded.json");
  recorded = JSON.parse(fs.readFileSync("recorded.json", "utf8"));
  header = { kind: "campaign", tool: recorded.tool, seeds: "1..1", variant: null };
  globalThis.planted = ran;
  write("suite/README", "");
  for (const repository of [".", "suite"]) git(repository, "init");
  git(".", "add", "small.yaml");
  git(".", "commit", "--message=First");
  for (const name of ["spawn", "execFileSync", "execFile"])
    vi.spyOn(childProcess, name).mockImplementation(ran);
  // The gate asks Git whether a file is committed.
  vi.spyOn(childProcess, "spawnSync").mockImplementation((program, words, options) =>
    program === "git" && ["rev-parse", "cat-file"].includes(words[2])
      ? spawnSync(program, words, options)
      : ran(program),
  );
  const read = fs.readFileSync;
  vi.spyOn(fs, "readFileSync").mockImplementation((path, ...rest) =>
    Object.keys(PROGRAMS).some((name) => String(path).endsWith(name))
      ? ran(path)
      : read(path, ...rest),
  );
  syncBuiltinESMExports();
});

afterAll(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  leave();
  folder.remove();
});

/** With another fingerprint, a replay needs the copy of a property. */
function failureWith({ file, scenario }) {
  return {
    ...recorded,
    fingerprint: "0123456789abcdef",
    verdict: "violated",
    violations: [VIOLATION],
    ...file,
    scenario: { ...recorded.scenario, ...scenario },
  };
}

/**
 * Returns whether the command runs the plant with `--run-code`. If it does, it names it first, and does not run it
 * by default or with `--no-code`.
 */
async function expectGuarded(line, shown, isRelease = false) {
  const byDefault = await trial(line);
  const open = await trial(`${line} --run-code`);
  const isNamed = open.err.split("\n").some((one) => /^note: /.test(one) && one.includes(shown));
  if (open.before !== null)
    expect(open.before.text, `${line}: ${open.before.what}`).toContain(shown);
  if (isRelease) expect(byDefault.text, line).not.toContain("--run-code");
  // A confirmation starts real Kafka by itself.
  else if (isNamed || !line.includes("--confirm")) expect(byDefault.before, line).toBeNull();
  if (isNamed && !isRelease) {
    expect(byDefault.code, `${line}: ${byDefault.text}`).toBeOneOf([1, 2]);
    expect(byDefault.text.replace(/\s+/g, " "), line).toContain(shown);
    expect(byDefault.err.replaceAll('"', ""), line).toContain(`trial ${line} --run-code\n`);
  }
  if (line.includes("--confirm")) return isNamed;
  const closed = await trial(`${line} --no-code`);
  expect(closed.before, line).toBeNull();
  if (!isNamed) return false;
  expect(closed.code, `${line}: ${closed.text}`).toBeOneOf([1, 2]);
  expect(closed.text.replace(/\s+/g, " "), line).toContain("because --no-code rules out");
  return true;
}

const COMMANDS = {
  replay: "replay failure.json --workers 0 --variations 1",
  folder: "replay suite --workers 0 --variations 1",
  view: "view failure.json",
  compare: "view recorded.json --compare failure.json",
  at: "explain failure.json --at 1s",
  why: "explain failure.json --why --workers 0",
  shrink: "shrink failure.json",
  odds: "odds failure.json --seeds 1..1 --workers 0",
  bisect: "bisect failure.json --good HEAD~1",
  confirm: "replay failure.json --confirm",
  merge: "merge finished.ndjson --report",
};

/** The commands whose answer does not need a field's code. */
function unneededBy({ fields: [field], file }) {
  if (field === "property") return ["view", "compare", "at", "odds", "merge"];
  if (field === "overrides")
    return Object.keys(COMMANDS).filter((name) => !/odds|bisect/.test(name));
  if (field === "scenario.stepCheck") return ["at"];
  // A confirmation rejects such a file, and a campaign's page has no reports from real Kafka.
  return [...(file.variant || file.real ? ["confirm"] : []), ...(file.real ? ["merge"] : [])];
}

/**
 * The gate replays every plant. Those in these fields, which commands reach in different ways, also get the
 * other commands and a journal.
 */
const FOR_EVERY_COMMAND = [
  "variant",
  "scenario.stepCheck",
  "property",
  "scenario.checks",
  "scenario.apps.command",
  "patch",
  "overrides",
];

describe.each(PLANTS)("$fields naming $shown", (plant) => {
  const names = subset(
    Object.keys(COMMANDS),
    (name) => name === "replay" || FOR_EVERY_COMMAND.includes(plant.fields[0]),
  );

  test("in a failure file", async () => {
    for (const name of ["failure.json", "suite/failure.json"]) write(name, failureWith(plant));
    write("suite/failure.property.mjs", MODULES["failure.property.mjs"]);
    git("suite", "add", ".");
    git("suite", "commit", "--allow-empty", "--message=Sent");
    const line = { ...failureWith({}), kind: "trial", scenario: "small", file: "failure.json" };
    const lines = [{ ...header, scenarios: ["small"], expectations: [{}] }, line];
    write(
      "finished.ndjson",
      lines.map(({ kind, ...rest }) => `${JSON.stringify({ kind, ...rest })}\n`).join(""),
    );
    const unneeded = [];
    for (const name of names) {
      if (!(await expectGuarded(COMMANDS[name], plant.shown, plant.isRelease))) unneeded.push(name);
    }
    expect(unneeded).toEqual(unneededBy(plant).filter((name) => names.includes(name)));
  });

  // A journal has no property. Its scenario is a scenario file, which rejects most classes in settings.
  const isOnlyInFailure =
    plant.file.property || (plant.file.real && Object.keys(plant.scenario).length > 0);
  if (isOnlyInFailure || names.length === 1) return;

  test("in a journal", async () => {
    write("named.yaml", { ...SCENARIO, ...plant.scenario, name: "small" });
    write("open.ndjson", {
      ...header,
      ...plant.file,
      scenarios: ["small"],
      arguments: ["named.yaml"],
    });
    const shown = plant.shown.replace("planted.env", "PLANTED");
    write("planted.env", "PLANTED=1\n");
    expect(
      await expectGuarded("campaign --resume open.ndjson --workers 0", shown, plant.isRelease),
    ).toBe(true);
    expect((await trial("merge open.ndjson")).before).toBeNull();
  });
});

test.each([
  ["app.js", "app.js"],
  ["./project", "project"],
  ["pick*.yaml", "check.js"],
])("a journal's scenario %s is not prepared before it is named", async (argument, shown) => {
  write("picked.yaml", { ...SCENARIO, checks: { pick: [[], [], [], [], [], ["check.js"]] } });
  write("open.ndjson", { ...header, scenarios: ["small"], arguments: [argument] });
  expect(await expectGuarded("campaign --resume open.ndjson --workers 0", shown)).toBe(true);
  expect((await trial("merge open.ndjson")).before).toBeNull();
});

test.each(["run", "view", "shrink", "odds", "explain --at 1s", "campaign"])(
  "%s applies the flag to a scenario too",
  async (command) => {
    write("checked.yaml", { ...SCENARIO, checks: ["check.js"] });
    const seed = command === "campaign" ? "--seeds" : "--seed";
    const { code, before } = await trial(`${command} checked.yaml ${seed} 1 --no-code`);
    expect([code, before]).toEqual([2, null]);
  },
);

test.each(["--seeds 1..1", "--seeds 5..6 --shard 1/2", "--resume stored.ndjson"])(
  "a campaign with %s does not pass without the code in its store",
  async (flags) => {
    const { scenarioDigest: _, ...failure } = failureWith({ scenario: { checks: ["check.js"] } });
    write("store/small/1/failure.json", failure);
    const line = `campaign small.yaml ${flags} --workers 0`;
    for (const flag of ["", " --no-code", " --run-code"]) {
      write("stored.ndjson", { ...header, scenarios: ["small"], arguments: ["small.yaml"] });
      const { code, text, err, before } = await trial(line + flag);
      if (flag === " --run-code") return expect(err).toMatch(/^note: .*check\.js/m);
      expect(text).toMatch(/^INCONCLUSIVE .*store\/small\/1\/failure\.json/s);
      expect([code, before]).toEqual([2, null]);
      const journal = flags.includes("resume")
        ? "stored.ndjson"
        : `store/campaigns/${fs.readdirSync("store/campaigns").sort().at(-1)}`;
      expect((await trial(`merge ${journal}`)).text).toContain("store/small/1/failure.json");
    }
  },
);

test("a replay without a predicate still runs the built-in checks", async () => {
  const plant = PLANTS.find(({ fields }) => fields[0] === "scenario.stepCheck");
  write("failure.json", failureWith(plant));
  const { code, out } = await folder.trial("replay", "failure.json", "--no-code", "--json");
  expect(code).toBe(2);
  expect(JSON.parse(out)).toMatchObject({ status: "inconclusive", violations: [] });
  expect(JSON.parse(out).events).toBeGreaterThan(0);
});

test("a file without code gives the same result with the flag", async () => {
  const [open, closed] = [
    await trial("replay recorded.json"),
    await trial("replay recorded.json --no-code"),
  ];
  expect([open.code, closed.code]).toEqual([0, 0]);
  expect(open.err + closed.err).not.toMatch(/^(note|warning):/m);
});

test("storedExamples names a file's code, and leaves its variant to the property", () => {
  const file = { variant: "./variant.mjs" };
  write("example.json", failureWith({ file, scenario: { checks: ["check.js"] } }));
  saidBefore = null;
  const written = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  storedExamples("example.json");
  expect(written.mock.calls).toEqual([["note: example.json runs the check check.js\n"]]);
  expect(saidBefore).toBeNull();
});

test("the calls of a test cannot name a variant's file", async () => {
  const { tool, fingerprint } = recorded;
  const options = { variant: "./variant.mjs" };
  const common = { format: "kafka-trial calls", formatVersion: 1, message: "", calls: [] };
  write("calls.json", { ...common, tool, fingerprint, options });
  for (const line of ["replay calls.json", "view calls.json --no-code"])
    expect(await trial(line)).toMatchObject({
      code: 64,
      text: expect.stringContaining("no variant"),
      before: null,
    });
});
