/** The field `failOn` has the effect of `--fail-on` in every command and in properties. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import { assertProperty, faultPlans, trialProperty } from "../api/fast-check/index.ts";
import { TestFolder } from "./testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const CLUSTER = `timeouts: fast
duration: 6s
cluster: { brokers: 3, zookeeper: 1 }
topics: [{ name: orders, config: { min.insync.replicas: 2 } }]
producers: [{ rate: 5 }]
`;
const STOP = "faults: [{ stop: b2, at: 1s, for: 3s }]\n";

function write(name, failOn, more = "") {
  folder.write(`${name}.yaml`, `${CLUSTER}${more}failOn: ${failOn}\n`);
  return `${name}.yaml`;
}

async function trial(...argv) {
  const { code, out, err } = await folder.trial(...argv, "--json");
  return { ...(out && JSON.parse(out)), code, screen: err.replace(/\s+/g, " ") };
}

const namesOf = (requirements) => requirements.map(({ name }) => name.replace("--fail-on ", ""));

test("run applies the field, the flag adds to it, and the failure can be followed up", async () => {
  const file = write("strict", "[loss, under-replicated>1s]", STOP);
  const both = await trial("run", file, "--seed", "1", "--fail-on", "isr-shrinks");
  expect([both.code, namesOf(both.failed)]).toEqual([1, ["under-replicated>1s", "isr-shrinks"]]);
  const { failureFile } = await trial("run", file, "--seed", "1");
  const stored = JSON.parse(readFileSync(join(folder.path, failureFile), "utf8"));
  expect(stored.failOn).toEqual(["under-replicated>1s"]);
  const replayed = await trial("replay", failureFile);
  expect(replayed).toMatchObject({ code: 1, conditions: [{ condition: "loss" }, {}] });
  const why = await trial("explain", file, "--seed", "1", "--why", "--budget", "1s");
  expect(why.why.harm.demands.failOn).toEqual(["under-replicated>1s"]);
  expect((await trial("shrink", file, "--seed", "1", "--budget", "1s")).code).toBe(0);
  const shrunk = await trial("replay", "store/latest/failure.json");
  expect([shrunk.code, shrunk.conditions.length]).toEqual([1, 1]);
});

test("shrink takes another condition, and odds rejects one by name", async () => {
  const file = write("other", "[loss]", STOP);
  const limits = ["--seed", "1", "--budget", "1s"];
  await trial("shrink", file, "--check", "orders:under-replicated>1s", ...limits);
  const { failed } = await trial("replay", "store/latest/failure.json");
  expect(namesOf(failed)).toEqual(["orders:under-replicated>1s"]);
  const odds = await trial("odds", file, ...limits);
  expect([odds.code, odds.screen]).toEqual([64, expect.stringContaining("not of loss")]);
});

test("a campaign holds each scenario to its own conditions, and so does its journal", async () => {
  const files = [write("lax", "under-replicated>1m", STOP), write("tight", "isr-shrinks", STOP)];
  const result = await trial("campaign", ...files, "--seeds", "1", "--workers", "1", "--verbose");
  expect(result.demandsNotMet).toEqual([expect.stringContaining("tight seed 1")]);
  expect(result.conditions.map(({ isExceeded }) => isExceeded)).toEqual([false, true]);
  const [, journal] = /Journal (\S+)/.exec(result.screen);
  expect(await trial("merge", journal)).toMatchObject({ code: 1, conditions: result.conditions });
  write("tight", "isr-shrinks>100", STOP);
  expect((await trial("campaign", "tight.yaml", "--seeds", "1", "--workers", "1")).code).toBe(0);
});

test.each([
  ["[loss, unavailable>30]", /bad\.yaml:6.*failOn\[1\].*a unit/],
  ["[orders:no-quorum]", /bad\.yaml:6.*whole cluster/],
  ["[3]", /bad\.yaml:6.*failOn/],
  ["lag>5", /no consumer/],
])("%s is rejected before the trial runs", async (failOn, message) => {
  const { code, screen } = await trial("run", write("bad", failOn));
  expect([code, screen]).toEqual([64, expect.stringMatching(message)]);
});

test("a campaign needs an acknowledged record in each topic that some trial sent to", async () => {
  const text = CLUSTER.replace(
    "}]\nproducers",
    "}, { name: big, config: { max.message.bytes: 20 } }]\nproducers",
  );
  const producers = "[{ topics: [orders] }, { topics: { pick: [[big], [orders]] } }]";
  folder.write("picked.yaml", `${text.replace("[{ rate: 5 }]", producers)}failOn: [loss]`);
  const { code, untested } = await trial(
    "campaign",
    "picked.yaml",
    "--seeds",
    "1..4",
    "--workers",
    "0",
  );
  expect([code, untested]).toMatchObject([2, [{ topics: ["big"] }]]);
});

describe("the search", () => {
  test("needs the clients that can measure what --fail-on names", async () => {
    folder.write("blind.yaml", CLUSTER.replace("rate: 5", "rate: 5, config: { acks: 0 }"));
    const limits = ["--faults", "1", "--only", "kill"];
    const { code, screen } = await trial(
      "explore",
      "blind.yaml",
      ...limits,
      "--fail-on",
      "unavailable",
    );
    expect([code, screen]).toEqual([2, expect.stringContaining("has acks=0")]);
  });

  const explore = (...argv) => trial("explore", write(...argv), "--faults", "1");

  test("fails on a condition that only its ordinary trials can measure", async () => {
    const { code, screen } = await explore("slow", '[loss, "p99>20ms"]');
    expect([code, screen]).toEqual([1, expect.stringMatching(/^VIOLATED in a trial.*p99>20ms/)]);
    const [, file] = /trial replay (\S+)/.exec(screen);
    expect(namesOf((await trial("replay", file)).failed)).toEqual(["p99>20ms"]);
  });

  test("names the topic in which a trial meets a condition", async () => {
    const topics = "{ name: logs, config: { min.insync.replicas: 3 } }, { name: orders";
    folder.write(
      "two.yaml",
      `${CLUSTER.replace("{ name: orders", topics)}failOn: orders:p99>0.1ms`,
    );
    const { screen } = await trial("explore", "two.yaml", "--faults", "0");
    expect(screen).toMatch(/^VIOLATED orders: in a trial/);
  });

  test("needs a condition measured in one trial", async () => {
    const { code, untested } = await explore("unsized", "[loss, resync>1m, disk>85%]");
    expect([code, untested.map(({ reason }) => reason)]).toEqual([
      2,
      [expect.stringContaining("disk>85% cannot be tested")],
    ]);
  });
});

describe("a property", () => {
  const check = (failOn, kinds) => {
    const scenario = join(folder.path, write("claim", failOn));
    const faults = faultPlans({ kinds, maxDown: { brokers: 1 } });
    const property = trialProperty({ scenario, faults }, () => true, { cwd: folder.path });
    return () => assertProperty(property, { seed: 1, numRuns: 3, endOnFailure: true });
  };

  test("fails on a condition, and so does the replay of its counterexample", async () => {
    expect(check("[under-replicated, disk>85%]", ["stop"])).toThrow(/FAILED.*under-replicated/s);
    const replayed = await trial("replay", "store/latest/failure.json");
    expect(replayed).toMatchObject({ code: 1, untested: [] });
  });

  test("does not pass a figure that an allowed bug may have raised", () => {
    folder.write(
      "bug.yaml",
      `kafka: 4.4
timeouts: fast
duration: 12s
converge: 10s
cluster: { controllers: 1 }
topics: [{ name: events, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }]
producers: [{ rate: 5 }]
admin: [{ at: 2s, reassign: events-0, to: [2] }]
failOn: [offline>3s]`,
    );
    const faults = fc.constant([{ kill: "b2", at: "5s", for: "1s" }]);
    const parts = { scenario: join(folder.path, "bug.yaml"), faults };
    const property = trialProperty(parts, () => true, { cwd: folder.path, allowKnownBugs: true });
    expect(() => assertProperty(property, { seed: 1, numRuns: 1, endOnFailure: true })).toThrow(
      /known\s+bug's\s+share/,
    );
  });

  test("passes if one run measures it, and not if none does", () => {
    check("[loss, resync>5m]", ["stop", "latency"])();
    expect(check("[resync>5m]", ["latency"])).toThrow(/no broker restarted/);
  });
});
