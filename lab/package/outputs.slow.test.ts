/** Aims every output flag of every command at each kind of input. No input may change. */
import {
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { buildProgram } from "../../src/cli/cli.ts";
import { OutputOption } from "../../src/cli/output-flags.ts";

const SCENARIO = `name: small
duration: 2s
cluster: { brokers: 1, zookeeper: 1 }
topics: [{ name: orders, replicationFactor: 1 }]
producers: [{ rate: 5 }]
faults: [{ wipe-disk: b1, at: 1s, for: 1s }]
`;

/** Files that no output may replace, whether or not a command names them. */
const FOREIGN = {
  "small.yaml": SCENARIO,
  "deploy/server.properties": "min.insync.replicas=1\n",
  "deploy/empty.properties": "",
  "deploy/.env": "",
  "deploy/topics.json": '{ "topics": [] }\n',
  "variant.mjs": "export default {};\n",
  "story.txt": "# A story\n",
  "mine.html": "<!doctype html><title>kafka-trial</title>\n",
  "mine.xml": '<?xml version="1.0"?>\n<testsuites >\n<testsuite name="mine" />\n</testsuites>\n',
  "mine.edn": "{:index 0, :time 5, :type :invoke, :process 0, :f :poll}\n",
  "mine.md": "# Notes\n",
};
/** Outputs, which are also inputs of other commands. */
const STORED = ["failure.json", "history.ndjson", "journal.ndjson", "snapshot.json"];
const INPUTS = [...Object.keys(FOREIGN), ...STORED];

/** For each command with an output flag or an optional value, the arguments of a short run. */
const ARGUMENTS = {
  run: "small.yaml --seed 1",
  campaign: "small.yaml --seeds 1 --workers 0",
  merge: "journal.ndjson",
  replay: "failure.json",
  shrink: "small.yaml --seed 1",
  odds: "small.yaml --seed 1",
  view: "small.yaml --seed 1",
  explain: "small.yaml --seed 1 --why",
  explore: "small.yaml",
  play: "",
  list: "scenarios",
  claims: "",
  variants: "--id no-truncation",
  audit: "deploy",
  compare: "story.txt",
};
/** Every other flag that takes a path must be an OutputOption. */
const READS = ["--config", "--command-config", "--real", "--resume"];

const folder = new TestFolder();
const { commands } = buildProgram({ extensions: folder.extensions }, () => {});
const flags = commands.flatMap((command) =>
  command.options.map((option) => ({ name: command.name(), flag: option.long, command, option })),
);
const outputs = flags.filter(({ option }) => option instanceof OutputOption && !option.isBoolean());

const trial = (line, at = folder) => at.trial(...line.split(" ").filter(Boolean));
const read = (path, at = folder) => readFileSync(join(at.path, path), "utf8");
const contents = () => INPUTS.map((path) => read(path));
let before: string[];

function freshFolder() {
  const fresh = new TestFolder();
  onTestFinished(() => fresh.remove());
  fresh.write("small.yaml", SCENARIO);
  return fresh;
}

beforeAll(async () => {
  for (const name of ["deploy", "symbolic", "hard"]) mkdirSync(join(folder.path, name));
  for (const [name, text] of Object.entries(FOREIGN)) folder.write(name, text);
  folder.write("snapshot.json", '{\n  "clusterSnapshot": 1,\n  "kafka": "4.4"\n}\n');
  await trial("run small.yaml --seed 1 --out failure.json --history history.ndjson");
  await trial(`campaign ${ARGUMENTS.campaign}`);
  const [journal] = readdirSync(join(folder.path, "store/campaigns"));
  folder.write("journal.ndjson", read(`store/campaigns/${journal}`));
  for (const [i, input] of INPUTS.entries()) {
    symlinkSync(join(folder.path, input), join(folder.path, `symbolic/${i}.html`));
    linkSync(join(folder.path, input), join(folder.path, `hard/${i}.html`));
  }
  before = contents();
});
afterAll(() => folder.remove());

test("every flag that takes a path is declared as an output, or is known to be read", () => {
  const undeclared = flags.filter(
    ({ flag, option }) =>
      /[<[](file|folder|path|dir\w*|journal)[>\]]/.test(option.flags) &&
      !(option instanceof OutputOption || READS.includes(flag)),
  );
  expect(undeclared.map(({ name, flag }) => `${name} ${flag}`)).toEqual([]);
  expect(outputs.length).toBeGreaterThan(15);
});

test.each(outputs)("$name $flag rejects each input before it starts", async (output) => {
  const { name, flag, option } = output;
  expect(ARGUMENTS).toHaveProperty(name);
  for (const [i, input] of INPUTS.entries()) {
    // An output may replace one of its own kind, so the command has to be given that one.
    const isOwnKind = option.writes({}).mark?.test(read(input));
    const isEmpty = read(input) === "";
    const given =
      (isOwnKind || isEmpty) && flags.some((one) => one.name === name && one.flag === "--set");
    const paths = [input, `./deploy/../${input}`, `symbolic/${i}.html`];
    // Under an output's name, an empty file is an input only if the command is given it.
    if (given || !isEmpty) paths.push(`hard/${i}.html`);
    for (const path of paths) {
      const line = `${name} ${ARGUMENTS[name]} ${given ? `--set key=${input}` : ""} ${flag} ${path}`;
      const { code, out, err } = await trial(line);
      expect({ code, out }, line).toEqual({ code: 64, out: "" });
      expect(err, line).toContain(`error: ${flag} ${path}: `);
    }
  }
  expect(contents()).toEqual(before);
});

test.each(flags.filter(({ option }) => option.optional))(
  "$name $flag does not take an input as its optional value",
  async ({ name, flag }) => {
    expect(ARGUMENTS).toHaveProperty(name);
    const words = ARGUMENTS[name].split(" ");
    const seeds = flag === "--resume" ? [] : words.slice(1);
    for (const input of ["small.yaml", "deploy/empty.properties", "healthy", "small*"]) {
      // With another argument, a command that takes only one has no room for this one.
      const { registeredArguments } = commands.find((command) => command.name() === name);
      const other = registeredArguments.some(({ variadic }) => variadic) ? words[0] : "";
      const line = `${name} ${flag} ${input} ${other} ${seeds.filter((word) => word !== flag).join(" ")}`;
      const { code, err } = await trial(line);
      expect(code, line).toBe(64);
      expect(err, line).toMatch(new RegExp(`${flag}|${input.replace("*", "\\*")}`));
    }
    expect(contents()).toEqual(before);
    expect(existsSync(join(folder.path, "healthy"))).toBe(false);
  },
);

describe("an output", () => {
  test.each([
    "run small.yaml --seed 1 --out new/a/out",
    "run small.yaml --seed 1 --junit new/a/out",
    "run small.yaml --seed 1 --history new/a/out",
    "run small.yaml --seed 1 --history new/a/out.edn",
    "run small.yaml --seed 1 --report new/a/out",
    "view small.yaml --seed 1 --perfetto --out new/a/out",
    "play --out new/a/out",
    "list scenarios --html new/a/out",
  ])("gets its folders, and replaces an empty file or its own kind: %s", async (line) => {
    const fresh = freshFolder();
    const path = line.split(" ").at(-1);
    for (const isEmptied of [false, true, false]) {
      expect(await trial(line, fresh)).toMatchObject({ code: 0 });
      expect(read(path, fresh)).not.toMatch(/^$|changed$/);
      fresh.write(path, isEmptied ? "" : `${read(path, fresh)}changed`);
    }
  });

  test.each([
    ["play", "play.html"],
    ["view small.yaml --seed 1", "small-1.html"],
    ["run small.yaml --seed 1 --report", "small-1.html"],
    ["explain small.yaml --seed 1 --why --report", "small-1.html"],
    ["campaign small.yaml --seeds 1 --with acks=1,all --report", "settings.html"],
    ["audit small.yaml --report", "audit.html"],
  ])("spares the user's file under its default name: %s", async (line, name) => {
    const fresh = freshFolder();
    fresh.write(name, "mine");
    const err = expect.stringContaining(`${name}: cannot be written: it exists`);
    expect(await trial(line, fresh)).toEqual({ code: 64, out: "", err });
    expect(read(name, fresh)).toBe("mine");
  });

  test.each([
    ["run small.yaml --junit same --history ./same", "names the same file"],
    ["run small.yaml --junit deploy", "it is a folder"],
    ["run small.yaml --junit small.yaml/a/b.xml", "cannot be written"],
    ["run deploy/server.properties --logs deploy", "it contains an input"],
    ["audit . --snapshot snapshot.json", "it is an input"],
  ])("is rejected in %s", async (line, message) => {
    expect(await trial(line)).toEqual({ code: 64, out: "", err: expect.stringContaining(message) });
  });

  test
    .runIf(existsSync("/dev/full"))
    .each([
      "run small.yaml --seed 1 --out",
      "run small.yaml --seed 1 --history",
      "run small.yaml --seed 1 --report",
      "campaign small.yaml --seeds 1 --workers 0 --junit",
      "campaign small.yaml --seeds 1 --workers 0 --report",
    ])("that finds the disk full neither passes nor hides a failure: %s", async (line) => {
    const fresh = freshFolder();
    const err = expect.stringContaining("/dev/full: cannot be written: ENOSPC");
    const passed = await trial(`${line} /dev/full --json`, fresh);
    expect(passed).toMatchObject({ code: 64, err });
    expect(JSON.parse(passed.out)).not.toHaveProperty("report");
    const failed = await trial(`${line} /dev/full --fail-on loss`, fresh);
    expect(failed).toEqual({ code: 1, out: expect.stringContaining("FAILED"), err });
  });
});

describe("the store", () => {
  test("keeps a shrunk scenario that the user has edited", async () => {
    const fresh = freshFolder();
    const shrink = () => trial("shrink small.yaml --seed 1", fresh);
    await shrink();
    expect((await shrink()).out).not.toContain("scenario.2.yaml");
    const edited = `${read("store/latest/scenario.yaml", fresh)}# mine\n`;
    fresh.write("store/latest/scenario.yaml", edited);
    expect(await shrink()).toMatchObject({
      code: 0,
      out: expect.stringContaining("scenario.2.yaml"),
    });
    expect(read("store/latest/scenario.yaml", fresh)).toBe(edited);
    rmSync(join(fresh.path, "store"), { recursive: true });
    fresh.write("store", "no folder");
    expect((await shrink()).code).toBe(64);
  });

  test("points latest at the failure that is offered, and keeps the user's file of that name", async () => {
    const fresh = freshFolder();
    mkdirSync(join(fresh.path, "store"));
    fresh.write("store/latest", "mine");
    const { out } = await trial(
      "campaign small.yaml --seeds 1..3 --workers 0 --fail-on loss",
      fresh,
    );
    const [offered] = /store\/\S+\/failure\.json/.exec(out);
    expect(read("store/latest/failure.json", fresh)).toBe(read(offered, fresh));
    expect(read("store/latest.2", fresh)).toBe("mine");
  });
});

test.each([
  "--set acks=all",
  "--config deploy",
  "--kafka 4.4",
  "--mode kraft",
  "--compare failure.json --seed 2",
])("view rejects %s for a failure file", async (flag) => {
  const err = expect.stringContaining("only applies to a scenario");
  expect(await trial(`view failure.json ${flag}`)).toMatchObject({ code: 64, err });
});
