/** Conditions on latency, through each command that takes them. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { TestFolder } from "../testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const SLOW = `name: slow
timeouts: fast
duration: 3s
cluster: { zookeeper: 1 }
topics: [{ name: orders }]
producers: [{ rate: 10, config: { request.timeout.ms: 1000 } }]
faults: [{ kill: leader(orders-0), at: 1s, for: 2s }]`;

async function trial(line: string) {
  const { code, out, err } = await folder.trial(...line.split(" "));
  return { code, out, screen: `${out}${err}`.replace(/\s+/g, " ") };
}

const CAMPAIGN = "campaign slow.yaml --workers 0 --seeds";
let journals: string[];

beforeAll(async () => {
  folder.write("slow.yaml", SLOW);
  for (const shard of ["1/2", "2/2"])
    await trial(`${CAMPAIGN} 1..2 --shard ${shard} --fail-on p99>500ms`);
  const names = readdirSync(join(folder.path, "store/campaigns")).sort();
  journals = names.map((name) => `store/campaigns/${name}`);
});

const linesOf = (journal: string) => readFileSync(join(folder.path, journal), "utf8").split("\n");

test("merged shards fail the condition, and give the highest percentiles of any trial", async () => {
  const { code, out, screen } = await trial(`merge ${journals.join(" ")} --json`);
  expect(code).toBe(1);
  expect(screen).toMatch(/seed 1: the p99 latency is .* seed 2: the p99 latency is/);
  expect(screen).toMatch(/Latency at worst in one trial: \S+ \(median\), \d\.\ds \(p99\) /);
  const loads = journals.map((journal) => JSON.parse(linesOf(journal)[1]).outcome.load);
  const highest = (percentile: string) => Math.max(...loads.map((load) => load[percentile]));
  expect(JSON.parse(out).outcome.load).toEqual({ p50: highest("p50"), p99: highest("p99") });
});

test("a resumed campaign fails because of a trial that only its journal has", async () => {
  folder.write("cut.ndjson", `${linesOf(journals[0]).slice(0, 2).join("\n")}\n`);
  const { code, screen } = await trial("campaign --resume cut.ndjson --workers 0");
  expect(code).toBe(1);
  expect(screen).toMatch(/^FAILED slow seed 1: the p99 latency is .* resumed after 1 trial/);
});

test("a failure file keeps the condition when it is replayed and shrunk", async () => {
  expect((await trial("shrink store/slow/1/failure.json")).code).toBe(0);
  for (const name of ["slow", "slow-shrunk"]) {
    const { code, screen } = await trial(`replay store/${name}/1/failure.json`);
    expect(code).toBe(1);
    expect(screen).toMatch(/^FAILED the p99 latency is \S+, above 500ms/);
  }
});

test("--with does not call a setting quicker because its slow sends failed", async () => {
  const { screen } = await trial(`${CAMPAIGN} 1 --with delivery.timeout.ms=1200,20000`);
  expect(screen).toMatch(/p99 since due, worst trial never \d\.\ds/);
  expect(screen).not.toMatch(/latency p99 \S+ with delivery/);
});

test("--with does not pass a condition that the user's maxOpen has relieved", async () => {
  const { screen } = await trial(`${CAMPAIGN} 1 --with maxOpen=1,1000 --fail-on p50>1m`);
  expect(screen).toContain("INCONCLUSIVE slow maxOpen=1: --fail-on p50>1m cannot be tested");
});

test("--why takes a condition on latency, and measures its remedies by it", async () => {
  const why = "explain slow.yaml --seed 1 --workers 0 --why";
  const { code, screen } = await trial(`${why} p99>1100ms`);
  expect(code).toBe(0);
  expect(screen).toMatch(/Needed kill b\d/);
  expect(screen).toMatch(
    /Recommended A: zookeeper.session.timeout.ms=\d+ \(cluster\) .* worst rerun \d\.\ds in limit/,
  );
  const quick = await trial(`${why} p50>1m --set duration=10s`);
  expect(quick.code).toBe(64);
  expect(quick.screen).toContain("this trial does not meet p50>1m (");
});
