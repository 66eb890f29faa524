/** The swarm generates everything that the model implements. Each list comes from the model's definitions. */
import { describe, expect, it } from "vitest";
import { findScenario, parseSource } from "../../campaign/library.ts";
import { DENSE_KINDS } from "../../faults/dense.ts";
import { FAULT_KINDS } from "../../faults/plan.ts";
import { resolveScenario } from "../scenario.ts";
import { ADMIN_OPERATIONS } from "../schema/admin-schema.ts";
import { scenarioSchema } from "../schema/scenario-schema.ts";
import { constantSettings } from "../testing/generated-values.ts";
import { EXTRAS } from "./list.ts";

const swarm = parseSource(findScenario("swarm", "."));
/** A campaign runs this many in about a CPU minute. */
const TRIALS = Array.from({ length: 800 }, (_, i) => resolveScenario(swarm, String(i + 1)));
const SCENARIOS = TRIALS.map(({ scenario }) => scenario);

const ONLY_VALIDATES =
  "it only limits another setting of the brokers, which is checked before a trial starts";
const CONSTANT_SETTINGS = {
  "broker group.consumer.max.session.timeout.ms": ONLY_VALIDATES,
  "broker group.consumer.max.heartbeat.interval.ms": ONLY_VALIDATES,
  "producer transactional.id": "transfers and streams give each of their clients one",
  "consumer group.instance.id": "a consumer's field `static` sets it",
  "consumer enable.auto.commit": "a consumer's field `commit` sets it",
};
const MISSING_OPERATIONS = { "move-logs": "it works only on real Kafka" };
const MISSING_FAULTS = {
  "thread-stall": "the model has no threads",
  "reject-requests": "it hits only an application's database or mock",
};

const missing = (all, generated) => all.filter((name) => !generated.includes(name)).sort();
const listed = (exceptions) => Object.keys(exceptions).sort();

describe("the swarm", () => {
  it("varies every setting", () => {
    expect(constantSettings(SCENARIOS).sort()).toEqual(listed(CONSTANT_SETTINGS));
  });

  it("varies the fields that stand for a setting", () => {
    const members = SCENARIOS.flatMap(({ consumers }) => consumers.filter(({ group }) => group));
    expect(new Set(members.map((member) => member.static)).size).toBe(2);
    expect(new Set(members.map(({ commit }) => commit === "auto")).size).toBe(2);
  });

  it("has every operation, with each of its fields", () => {
    const all = Object.entries(ADMIN_OPERATIONS).flatMap(([name, { may }]) => [
      name,
      ...may.map((field) => `${name} ${field}`),
    ]);
    const generated = SCENARIOS.flatMap(({ admin }) => admin).flatMap((entry) => {
      const name = Object.keys(entry).find((field) => field in ADMIN_OPERATIONS);
      return [name, ...Object.keys(entry).map((field) => `${name} ${field}`)];
    });
    expect(missing(all, generated)).toEqual(listed(MISSING_OPERATIONS));
  });

  it("has every kind of fault", () => {
    const generated = SCENARIOS.flatMap(({ faults, nemesis }) => [
      ...faults.map(({ kind }) => kind),
      ...(nemesis?.kinds ?? (nemesis?.dense ? DENSE_KINDS : [])),
    ]);
    expect(missing(FAULT_KINDS, generated)).toEqual(listed(MISSING_FAULTS));
  });

  it("generates only values that a scenario file or a failure file may have", () => {
    const issues = SCENARIOS.flatMap(
      ({ cluster, topics, producers, consumers, transfers, admin }) => {
        const parts = { cluster, topics, producers, consumers, transfers, admin };
        return scenarioSchema.safeParse(parts).error?.issues ?? [];
      },
    );
    expect(issues).toEqual([]);
  });

  it("has every extra", () => {
    const generated = TRIALS.flatMap(
      ({ drawn }) => drawn.find(({ path }) => path === "extras")?.value,
    );
    expect(missing(Object.keys(EXTRAS), generated)).toEqual([]);
  });
});
