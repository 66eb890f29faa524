/** The flags and words that several commands share mean the same in each. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";

const folder = new TestFolder();
const trial = (line) => folder.trial(...line.split(" "));
const LOSSY = `
timeouts: fast
duration: 3s
topics: [{ name: orders, config: { min.insync.replicas: 2 } }]
producers: [{ rate: 10, config: { acks: 1 } }]
faults:
  - { partition: b1, peers: "b2, b3", at: 1s, for: 1s }
  - { kill: b1, at: 1900ms }
`;

beforeAll(async () => {
  writeFileSync(join(folder.path, "lossy.yaml"), LOSSY);
  writeFileSync(join(folder.path, "producer.properties"), "acks=all\n");
  mkdirSync(join(folder.path, "kept"));
  await trial("run lossy.yaml --seed 1 --out kept/lossy.json");
});
afterAll(() => folder.remove());

test.each([
  "run lossy.yaml --seed 1",
  "campaign lossy.yaml --seeds 1 --workers 0",
  "replay kept/lossy.json --variations 1",
  "replay kept --variations 1",
  "explore lossy.yaml --faults 1",
])("%s takes --fail-on, --set, --config and --junit", async (command) => {
  for (const [fix, failures] of [
    [" --set acks=all", 0],
    [" --config producer.properties", 0],
    ["", 1],
  ]) {
    const { code } = await trial(`${command} --fail-on loss --junit out.xml${fix}`);
    const xml = readFileSync(join(folder.path, "out.xml"), "utf8");
    expect([fix, code, xml.split("<failure ").length - 1]).toEqual([fix, failures, failures]);
  }
  expect((await trial(`${command} --fail-on lost`)).code).toBe(64);
});

test.each([
  ["{ status: expected }", 0],
  ["{ verdict: EXPECTED }", 0],
  ["{ status: passed }", 1],
  ["PASSED", 1],
  ["KNOWN KAFKA BUG", 1],
  ["{ verdict: inconclusive }", 1],
  ["{ status: expected, verdict: violated }", 1],
  ["{ status: fine }", 64],
])(
  "with expect: %s, a trial that loses records as documented exits with %i",
  async (value, code) => {
    writeFileSync(join(folder.path, "expects.yaml"), `${LOSSY}expect: ${value}\n`);
    expect((await trial("run expects.yaml --seed 1 --out expects.json")).code).toBe(code);
    expect((await trial("campaign expects.yaml --seeds 1 --workers 0")).code).toBe(code);
    if (code === 1) expect((await trial("replay expects.json")).code).toBe(1);
  },
);

test.each(["run", "campaign", "replay", "explore"])(
  "the help of %s has the core's flags first",
  async (name) => {
    const [core, real] = (await trial(`help ${name}`)).out
      .split("\nOptions:")[1]
      .split("\nReal Kafka:");
    for (const flag of ["--fail-on", "--set", "--config", "--junit"])
      expect(core).toContain(`  ${flag} `);
    expect(real).toContain("  --patch ");
  },
);

test.each(["run other.yaml --seed 1", "campaign other.yaml --seeds 1 --workers 0"])(
  "the JUnit file of %s fails whenever the command does",
  async (command) => {
    for (const [line, flags] of [
      ["expect: { outside: [unclean-election] }", ""],
      ["", " --set max.request.size=1 --fail-on duplicate"],
    ]) {
      writeFileSync(join(folder.path, "other.yaml"), LOSSY + line);
      expect((await trial(`${command} --junit out.xml${flags}`)).code).toBeGreaterThan(0);
      expect(readFileSync(join(folder.path, "out.xml"), "utf8")).toContain('failures="1"');
    }
  },
);

test.each([
  ["expected", 0],
  ["passed", 1],
])("without its planted bug, a failure that expects %s replays with %i", async (status, code) => {
  writeFileSync(join(folder.path, "planted.yaml"), `${LOSSY}expect: ${status}\n`);
  await trial("run planted.yaml --seed 1 --variant no-truncation --out planted.json");
  expect((await trial("replay planted.json")).out).toMatch(/^VIOLATED/);
  expect((await trial("replay planted.json --variant none --variations 0")).code).toBe(code);
});

test.each([
  ["--set default.replication.factor=2", 64],
  ["--set num.partitions=4", 64],
  ["--set default.replication.factor=2 --set replication.factor=3", 1],
  ["--set linger.ms=2500 --variations 0", 2],
])("a replay with %s does not pass by testing less", async (flags, code) => {
  await trial("run lossy.yaml --seed 1 --fail-on loss --out loss.json");
  expect((await trial(`replay loss.json ${flags}`)).code).toBe(code);
});
