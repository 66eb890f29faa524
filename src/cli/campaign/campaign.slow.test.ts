/**
 * Tests `campaign` with real trials on the main thread. Worker threads are tested with the built
 * program.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { TestFolder } from "../testing/captured.ts";

let folder = new TestFolder();
afterEach(() => {
  folder.remove();
  folder = new TestFolder();
});

const SMALL = `name: small
description: A small healthy cluster.
duration: 2s
cluster: { zookeeper: 1, brokers: 1 }
topics: [{ name: orders, replicationFactor: 1 }]
producers: [{ rate: 20 }]
`;

test("a closed range runs every seed once, journals it, and prints one object", async () => {
  folder.write("small.yaml", SMALL);
  const argv = "campaign ./small.yaml --seeds 1..3 --workers 0 --json".split(" ");
  const { code, out, err } = await folder.trial(...argv);
  expect(code).toBe(0);
  expect(JSON.parse(out)).toMatchObject({
    trials: 3,
    held: 3,
    violated: 0,
    unknown: 0,
    failures: [],
    verified: 1,
    stopped: "seeds",
  });
  expect(err).toMatch(/^PASSED {2}no guarantee was violated in 3 trials/);
  expect(err).toContain("  Campaign     small; seeds 1..3\n");
  const campaigns = join(folder.path, "store/campaigns");
  const [name] = readdirSync(campaigns);
  const lines = readFileSync(join(campaigns, name as string), "utf8")
    .trim()
    .split("\n");
  const kinds = lines.map((line) => (JSON.parse(line) as { kind: string }).kind);
  expect(kinds).toEqual(["campaign", "trial", "trial", "trial", "end"]);
});

test("failures are stored, rerun first by the next campaign, and set the exit code", async () => {
  const line =
    "campaign jepsen-2013 --variant acknowledge-before-commit --workers 0 --json --seeds";
  const first = await folder.trial(...line.split(" "), "7");
  expect(first.code).toBe(1);
  const { failures } = JSON.parse(first.out) as { failures: { seed: string; file: string }[] };
  expect(failures).toMatchObject([
    { seed: "7", file: "store/jepsen-2013/7+acknowledge-before-commit/failure.json" },
  ]);
  const second = await folder.trial(...line.split(" "), "8");
  const seeds = (JSON.parse(second.out) as { failures: { seed: string }[] }).failures;
  expect(seeds.map(({ seed }) => seed)).toContain("7");
  expect(second.err).toMatch(/\(including 1 stored failure\).*Still fails +1 stored failure/s);
});

test("an interrupt gives the partial summary and exit code 130", async () => {
  folder.write("small.yaml", SMALL);
  const running = folder.trial(..."campaign ./small.yaml --seeds 1..100000 --workers 0".split(" "));
  setTimeout(() => folder.interrupt(), 300);
  const { code, out } = await running;
  expect(code).toBe(130);
  expect(out).toMatch(/^INCONCLUSIVE {2}the campaign was interrupted$/m);
});

test("a pattern matches shipped scenarios or files, and a miss suggests the nearest name", async () => {
  for (const name of ["a-1", "a-2", "b"]) {
    folder.write(`${name}.yaml`, SMALL.replace("small", name));
  }
  const { out } = await folder.trial(..."campaign ./a-*.yaml --seeds 1 --workers 0".split(" "));
  expect(out).toMatch(/^ {2}Campaign +a-1, a-2; only seed 1$/m);
  const shipped = await folder.trial("campaign", "jepson*", "--seeds", "1");
  expect(shipped).toMatchObject({
    code: 64,
    err: 'error: no scenario matches "jepson*". Did you mean "jepsen-2013"?\n',
  });
});

/** Simulates `kill -9`: the journal has no end record, and its last line is truncated. */
function cutShort(journal: string, trials: number): void {
  const lines = readFileSync(journal, "utf8").split("\n");
  writeFileSync(
    journal,
    `${lines.slice(0, 1 + trials).join("\n")}\n${lines[1 + trials]?.slice(0, 40)}`,
  );
}

test("a killed campaign resumes from its journal, with the same final result", async () => {
  folder.write("small.yaml", SMALL);
  const whole = await folder.trial(
    ..."campaign ./small.yaml --seeds 1..6 --workers 0 --set duration=1s --json".split(" "),
  );
  const [name] = readdirSync(join(folder.path, "store/campaigns"));
  cutShort(join(folder.path, "store/campaigns", name as string), 2);
  const rest = await folder.trial(..."campaign --resume --workers 0 --json".split(" "));
  expect(rest.code).toBe(0);
  expect(rest.err).toMatch(/seeds 1\.\.6;.* resumed after 2 trials/);
  const [before, after] = [whole, rest].map(({ out }) => JSON.parse(out));
  for (const field of ["trials", "held", "statuses", "events", "outcome", "goals", "verified"]) {
    expect(after[field], field).toEqual(before[field]);
  }
  const again = await folder.trial("campaign", "--resume");
  expect(again).toMatchObject({
    code: 64,
    err: expect.stringMatching(/no unfinished campaign/),
  });
  const given = await folder.trial(
    "campaign",
    "--resume",
    `store/campaigns/${name}`,
    "--seeds",
    "1..9",
  );
  expect(given).toMatchObject({ code: 64, err: expect.stringMatching(/^error: --seeds/) });
});

test("a journal from build 3677d361 can be resumed, but a changed scenario cannot", async () => {
  folder.write("small.yaml", SMALL);
  mkdirSync(join(folder.path, "store/campaigns"), { recursive: true });
  const tool = { version: "0.1.0", build: "3677d3617" };
  const header = { kind: "campaign", tool, at: "2026-12-10T08:00:00.000Z", seeds: "1..3" };
  const trial = { kind: "trial", scenario: "small", seed: "2", verdict: "held", events: 900 };
  const text = [
    { ...header, variant: null, scenarios: ["small"] },
    { ...trial, fingerprint: "0123456789abcdef", wallMs: 4.2 },
  ].map((line) => `${JSON.stringify(line)}\n`);
  folder.write("store/campaigns/2026-12-10T08-00-00-000Z.ndjson", text.join(""));
  const line = "campaign ./small.yaml --resume --workers 0 --json".split(" ");
  const { code, out, err } = await folder.trial(...line);
  expect(code).toBe(0);
  expect(JSON.parse(out)).toMatchObject({ trials: 3, held: 3 });
  expect(err.replace(/\s+/g, " ")).toContain("resumed after 1 trial; started by build 3677d3617");

  await folder.trial(..."campaign ./small.yaml --seeds 1..2 --workers 0".split(" "));
  const newest = readdirSync(join(folder.path, "store/campaigns")).sort().at(-1) as string;
  cutShort(join(folder.path, "store/campaigns", newest), 1);
  folder.write("small.yaml", SMALL.replace("rate: 20", "rate: 30"));
  const changed = await folder.trial("campaign", "--resume");
  expect(changed).toMatchObject({ code: 64, err: expect.stringMatching(/small.yaml has changed/) });
});

test("a single seed is announced, with the range that the user may have meant", async () => {
  const line = "campaign healthy --seeds 100 --workers 0 --set duration=1s";
  const { out } = await folder.trial(...line.split(" "));
  expect(out.replace(/\s+/g, " ")).toContain("only seed 100 (for 100 seeds, use --seeds 1..100)");
});

test("among all scenarios, a historical one keeps its release and its bug is expected", async () => {
  // This shard has one trial, of kip-101-data-loss.
  const line = "campaign --seeds 1 --shard 4/1000 --workers 0 --kafka 4.4";
  const { code, out } = await folder.trial(...line.split(" "));
  expect([code, out]).toEqual([0, expect.stringMatching(/^EXPECTED {2}no guarantee was violated/)]);
  expect(out).toMatch(/Historical +kip-101-data-loss ran as Kafka before 0\.11/);
  expect(out).toMatch(/On purpose.*npx --no -- trial play/s);
  expect(out).toMatch(/Reproduce +npx --no -- trial run kip-101-data-loss --seed 1 --fingerprint/);
});

test("among all scenarios, a known bug is no new violation", async () => {
  // This shard has one trial, of reassignment-cancelled.
  const line = "campaign --seeds 1 --shard 68/1000 --workers 0 --kafka 4.4 --set load=0.1";
  const { code, out } = await folder.trial(...line.split(" "));
  expect(code).toBe(0);
  expect(out).toMatch(/^NO NEW VIOLATION {2}1 of 1 trial hit a known bug in Kafka/);
});

test("a fault on the controller's requests still fires with KRaft", async () => {
  const line = "run message-reorder-leaderandisr --seed 1 --kafka 4.4 --set load=0.1";
  const { code, out } = await folder.trial(...line.split(" "));
  expect(code).toBe(0);
  expect(out).not.toMatch(/Warning/);
});

test("another build's journal resumes although a shipped scenario has changed", async () => {
  const { out } = await folder.trial(
    ..."campaign healthy --seeds 1 --workers 0 --set duration=1s --verbose".split(" "),
  );
  const [first] = readFileSync(join(folder.path, /Journal +(\S+)/.exec(out)[1]), "utf8").split(
    "\n",
  );
  const header = JSON.parse(first);
  const earlier = { tool: { ...header.tool, build: "earlier" }, texts: ["0"], contents: ["0"] };
  folder.write("earlier.ndjson", `${JSON.stringify({ ...header, ...earlier })}\n`);
  const resumed = await folder.trial("campaign", "--resume", "earlier.ndjson", "--workers", "0");
  expect([resumed.code, resumed.out.replace(/\s+/g, " ")]).toEqual([
    0,
    expect.stringContaining("started by build earlier; healthy has changed since then"),
  ]);
});
