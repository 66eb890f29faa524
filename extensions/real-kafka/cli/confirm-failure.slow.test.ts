/** Tests `replay --confirm` without a JVM. Trials on the model stand in for those on real Kafka. */

import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { parse } from "yaml";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { findScenario, prepare } from "../../../entries/testing/scenarios.ts";
import { runTrial } from "../../../entries/trials.ts";
import { assertChecksHeld } from "../../../src/api/assert-checks.ts";
import { assertProperty } from "../../../src/api/fast-check/assert-property.ts";
import { clusters, settings, trialProperty, workloads } from "../../../src/api/fast-check/index.ts";
import { CodeGate } from "../../../src/campaign/code/code-gate.ts";
import { outputOf } from "../../../src/cli/output.ts";
import { confirmFailure } from "./confirm-failure.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const FAULTS = [
  { partition: "leader(orders-0)", peers: "brokers", at: "1s", for: "1s" },
  { kill: "leader(orders-0)", at: "1900ms", for: "5s" },
];
writeFileSync(
  join(folder.path, "lossy.yaml"),
  `name: lossy
timeouts: fast
duration: 7s
topics: [{ name: orders }]
producers: [{ rate: 10, config: { acks: 1 } }]
faults: ${JSON.stringify(FAULTS)}`,
);

/** `figures` replace those of each trial's outcome. */
async function confirm(path, figures = {}, changes = {}) {
  const printed = { out: "", err: "" };
  const gate = new CodeGate(folder.extensions, folder.path, (text) => (printed.err += text));
  // Some tests edit the copy of a predicate.
  gate.policy = "all";
  const io = {
    gate,
    cwd: folder.path,
    extensions: folder.extensions,
    color: false,
    now: () => 0,
    out: (text) => (printed.out += text),
    err: (text) => (printed.err += text),
  };
  const options = { attempts: "2", json: true };
  const code = await confirmFailure(path, options, outputOf(options, io), async (rerun) => {
    const { trialFor } = prepare({ source: findScenario(rerun.scenario, folder.path) });
    const result = runTrial({ ...trialFor(rerun.seed), own: rerun.own, ...changes });
    return { ...result, outcome: { ...result.outcome, ...figures } };
  });
  return { code, screen: printed.err.replace(/\s+/g, " "), ...JSON.parse(printed.out) };
}

async function failureOn(conditions) {
  const flags = conditions.flatMap((condition) => ["--fail-on", condition]);
  expect((await folder.trial("run", "lossy.yaml", "--seed", "1", ...flags)).code).toBe(1);
  return "store/latest/failure.json";
}

test.each([
  [["loss", "unavailable"], { lost: 0 }, "unavailable"],
  [["under-replicated,isr-shrinks", "loss"], { health: undefined }, "loss"],
])("any of the conditions %j confirms the failure", async (conditions, figures, met) => {
  expect(await confirm(await failureOn(conditions), figures)).toMatchObject({
    code: 0,
    headline: `--fail-on ${met} fails on real Kafka too`,
  });
});

test("a failure that is not confirmed names every condition", async () => {
  const path = await failureOn(["loss", "under-replicated"]);
  const { code, headline } = await confirm(path, { lost: 0, health: undefined });
  expect(code).toBe(2);
  expect(headline).toContain("--fail-on loss fails or --fail-on under-replicated fails");
});

test.each([
  [["loss"], "--real --fail-on loss"],
  [["unavailable>1ms", "loss"], '--real --fail-on "unavailable>1ms" --fail-on loss'],
])("the command of an attempt keeps the conditions %j", async (conditions, flags) => {
  const { attempts } = await confirm(await failureOn(conditions));
  expect(attempts[0].command).toContain(flags);
});

function counterexample(predicate, options = {}, faults = FAULTS) {
  const parts = {
    cluster: clusters({ mode: "kraft", quorum: 1, brokers: 3 }),
    settings: settings({ acks: 1 }),
    workload: workloads({ rate: 10, duration: "7s", producers: 1 }),
    faults,
  };
  const property = trialProperty(parts, predicate, { cwd: folder.path, ...options });
  let message = "";
  try {
    assertProperty(property, { seed: 1, endOnFailure: true });
  } catch (error) {
    message = error.message;
  }
  return /trial replay (\S+) --confirm/.exec(message)[1];
}

test.each([[["NoAcknowledgedWriteLost"]], [["NoAcknowledgedWriteLost", "duplicate"]]])(
  "assertChecksHeld of %j needs no saved code, although acks=1 rules out a check",
  async (checks) => {
    const path = counterexample((result) => assertChecksHeld(result, ...checks));
    const { code, screen } = await confirm(path);
    expect(code).toBe(0);
    expect(screen).toContain("would rule out (loss)");
    expect(screen).not.toContain("failure.property.mjs");
  },
);

/** The length of the load and of each fault, in both scenarios that `--confirm` has written. */
function lengthsNextTo(path) {
  return ["as-recorded.yaml", "with-roles.yaml"].map((name) => {
    const { duration, faults } = parse(
      readFileSync(join(folder.path, dirname(path), name), "utf8"),
    );
    return [duration, ...faults.map((fault) => fault.for)];
  });
}

test.each([
  ["a count", () => counterexample(({ outcome }) => outcome.acknowledged - outcome.lost === 70)],
  ["an outage", () => failureOn(["unavailable>1s"])],
  ["a loss", () => failureOn(["loss"])],
])("a user's claim about %s keeps the lengths of the load and the faults", async (_, fail) => {
  const path = await fail();
  await confirm(path);
  const [recorded, rewritten] = lengthsNextTo(path);
  expect(rewritten).toEqual(recorded);
});

test("the failure of a built-in check gets time to spare", async () => {
  const path = counterexample((result) => assertChecksHeld(result, "NoAcknowledgedWriteLost"));
  await confirm(path);
  expect(lengthsNextTo(path).map(([load]) => load)).toEqual(["7s", "10s"]);
});

const NONE = 0;
const isWhole = ({ lost }) => lost === 0;

test.each([
  ["const NONE = 0;", ({ outcome }) => outcome.lost === NONE],
  ["const isWhole = ({ lost }) => lost === 0;", (result) => isWhole({ ...result.outcome })],
  [
    "const NONE = 0; // Its absence is caught.",
    ({ outcome }) => {
      try {
        return outcome.lost === NONE;
      } catch {
        return false;
      }
    },
  ],
  [
    "const NONE = 0; // Its absence is tested.",
    ({ outcome }) => typeof NONE === "number" && !outcome.lost,
  ],
])("a predicate is undecided until its copy has %s", async (definition, predicate) => {
  const path = counterexample(predicate);
  const { code, screen, confirmation, attempts } = await confirm(path);
  expect([code, confirmation, attempts.length]).toEqual([2, "inconclusive", 1]);
  expect(screen).toMatch(/INCONCLUSIVE .* undecided .* is not defined/);
  expect(screen).toMatch(/Real Kafka .* lost.* To decide Make \S+failure.property.mjs/);
  appendFileSync(join(folder.path, dirname(path), "failure.property.mjs"), definition);
  expect(await confirm(path)).toMatchObject({ code: 0, confirmation: "confirmed" });
});

test("a predicate that lacks a name only on real Kafka is undecided", async () => {
  const path = counterexample(({ outcome }) => outcome.lost === 0 && outcome.duplicated === NONE);
  const { confirmation, screen } = await confirm(path, { lost: 0 });
  expect(confirmation).toBe("inconclusive");
  expect(screen).toContain("NONE is not defined");
});

test("the offered command is no usage error if the trial has nothing to look for", async () => {
  const path = counterexample(() => NONE > 0, { allowNoFaults: true }, []);
  expect(await confirm(path)).toMatchObject({
    code: 2,
    confirmation: "inconclusive",
    attempts: [],
  });
});

const watching = (attach) => counterexample(() => true, { invariants: [{ name: "mine", attach }] });

test.each([
  ["BrokerFenced", (observers, fail) => observers.on("BrokerFenced", () => fail("fenced"))],
  [
    "HeartbeatExpired",
    (observers, fail) => {
      observers.on("HeartbeatExpired", () => {});
      observers.on("NodeKilled", () => fail("killed"));
    },
  ],
  ["every", (observers, fail) => observers.onAny(({ kind }) => kind === "NodeKilled" && fail("x"))],
])(
  "an invariant that reads %s observations is undecided, even if it fails",
  async (kind, attach) => {
    const { code, screen, attempts } = await confirm(watching(attach));
    expect([code, attempts.length]).toEqual([2, 1]);
    expect(screen).toMatch(new RegExp(`INCONCLUSIVE .* the invariant reads ${kind}.* To decide`));
  },
);

test("an invariant that catches the absence of a name is undecided", async () => {
  const path = watching((observers, fail) => {
    observers.on("PartitionLeaderElected", () => {
      try {
        if (NONE === 0) fail("it moved");
      } catch {
        fail("it moved");
      }
    });
  });
  const { confirmation, screen } = await confirm(path);
  expect(confirmation).toBe("inconclusive");
  expect(screen).toContain("NONE is not defined");
});

test("an invariant that lacks a name only on real Kafka is undecided", async () => {
  const path = watching((observers, fail) => {
    observers.on("PartitionLeaderElected", ({ leader }) => leader > 0 && fail("it moved"));
    observers.on("NodePaused", () => NONE);
  });
  const pause = { kind: "pause", target: "b1", at: 5_000_000, duration: 10_000 };
  const { confirmation, headline } = await confirm(path, {}, { plan: { faults: [pause] } });
  expect(confirmation).toBe("inconclusive");
  expect(headline).toContain("uses NONE");
});

test("an invariant that holds says nothing unless it received its observations", async () => {
  const path = watching((observers, fail) => {
    observers.on("PartitionLeaderElected", () => fail("it moved"));
  });
  expect(await confirm(path)).toMatchObject({ code: 1, confirmation: "confirmed" });
  const { confirmation, headline } = await confirm(path, {}, { plan: { faults: [] } });
  expect(confirmation).toBe("inconclusive");
  expect(headline).toContain("PartitionLeaderElected, which it never received");
});
