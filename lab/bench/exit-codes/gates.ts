/** Generates projects that should pass in CI. They use only what 1.0.0 had. */
import { readFileSync } from "node:fs";
import fc from "fast-check";
import { type PlainSystem, plainSystems } from "../../../extensions/audit/testing/generated.ts";
import { CLUSTER_WRITERS, formsOf } from "../../../extensions/audit/testing/writers.ts";
import { defectsOf, generate } from "../../services/generated/choices.ts";
import { declarationOf, FOLDER, scenarioOf } from "../../services/generated/verdict.ts";

type Files = { readonly [name: string]: string };

export interface Gate {
  readonly kind: "cluster" | "service" | "property";
  readonly files: Files;
  /** Node's arguments. */
  readonly words: readonly string[];
}

const TRIAL = "node_modules/kafka-trial/bin/trial.js";

/** Files that lie beside a cluster's in many repositories, and say nothing about its safety. */
const NEIGHBORS: readonly Files[] = [
  { "local/zoo.cfg": "tickTime=2000\ndataDir=/tmp/zookeeper\nclientPort=2181\n" },
  { "README.md": "# Kafka\n\nNever set `min.insync.replicas=1`.\n" },
  { "log4j.properties": "log4j.rootLogger=INFO, stdout\nlog4j.logger.kafka=WARN\n" },
  { ".github/workflows/ci.yml": "on: push\njobs:\n  audit:\n    runs-on: ubuntu-latest\n" },
  { "monitoring/alerts.yaml": "groups:\n- name: kafka\n  rules:\n  - expr: kafka_isr < 2\n" },
];

/** An audit costs as much as several of the others, so a tenth of the gates are audits. */
export function generatedGates(count: number, seed: number): Gate[] {
  const others = Math.floor(0.45 * count);
  return [
    ...correctServices(others, seed),
    ...fc.sample(trueProperties(), { numRuns: others, seed }),
    ...fc.sample(safeClusters(), { numRuns: count - 2 * others, seed }),
  ];
}

function madeSafe(system: PlainSystem): PlainSystem {
  const topics = system.topics.map(({ name }) => ({
    name,
    factor: 3,
    minIsr: null,
    replicas: null,
  }));
  const settings = { minIsr: 2, isUnclean: false, offsetsFactor: 3 };
  // Racks add incidents, which would triple the cost.
  const brokers = system.brokers.map((broker) => ({ ...broker, rack: null }));
  return { ...system, ...settings, brokers, topics, acks: "all", isIdempotent: true };
}

function safeClusters(): fc.Arbitrary<Gate> {
  const systems = plainSystems(1)
    .filter(({ brokers, quorum }) => brokers.length === 3 && quorum === 3)
    .map(madeSafe);
  return fc
    .tuple(systems, fc.constantFrom(...Object.values(CLUSTER_WRITERS)))
    .filter(([system, write]) => write(system) !== null)
    .chain(([system, write]) =>
      fc.tuple(
        formsOf(system, write(system) ?? {}),
        fc.subarray([...NEIGHBORS]),
        fc.constant(system),
      ),
    )
    .map(([own, neighbors, { mode }]) => {
      const files = Object.entries<string>(Object.assign({}, own, ...neighbors));
      // Without eligible leader replicas, even these settings lose records in the double failure.
      const harm = mode === "zookeeper" ? "duplicate" : "loss";
      return {
        kind: "cluster",
        files: Object.fromEntries(files.map(([name, text]) => [`kafka/${name}`, text])),
        words: [TRIAL, ...`audit kafka --seeds 1 --workers 0 --fail-on ${harm}`.split(" ")],
      };
    });
}

function correctServices(count: number, seed: number): Gate[] {
  const sources = ["service.cjs", "redis.cjs", "ledger.cjs", "ledger.sql"].map((name) => [
    name,
    readFileSync(`${FOLDER}/${name}`, "utf8"),
  ]);
  const times = fc.sample(fc.noBias(fc.integer({ min: 500, max: 3_900 })), {
    numRuns: count,
    seed,
  });
  return generate(`${seed}`, 2 * count)
    .filter((choices) => defectsOf(choices).length === 0)
    .map((choices, i) => {
      const declared = declarationOf(choices);
      const scenario = {
        ...scenarioOf(choices, "."),
        duration: "8s",
        effects: "learn",
        ...(declared.ignore && { compare: declared }),
        faults: [{ kill: "shop1", at: `${4_000 + (times[i] ?? 0)}ms`, for: "1s" }],
      };
      return {
        kind: "service",
        files: { ...Object.fromEntries(sources), "shop.yaml": JSON.stringify(scenario) },
        words: [TRIAL, "run", "shop.yaml", "--seed", `${i + 1}`],
      };
    });
}

function trueProperties(): fc.Arbitrary<Gate> {
  return fc
    .record({
      seed: fc.nat(),
      faults: fc.constantFrom("faultPlans()", "faultPlans({ dense: true })"),
      more: fc.subarray([
        "cluster: clusters()",
        "actions: operatorActions()",
        "workload: workloads()",
      ]),
      check: fc.constantFrom("OffsetImmutability", "OrderPerKey", "NoAcknowledgedWriteLost"),
    })
    .map(({ seed, faults, more, check }) => ({
      kind: "property",
      words: ["property.mjs"],
      files: {
        "property.mjs": `
import fc from "fast-check";
import * as kafka from "kafka-trial/fast-check";
const { clusters, faultPlans, operatorActions, settings, workloads } = kafka;
const parts = {
  settings: settings({ acks: "all", "min.insync.replicas": 2 }),
  ${[`faults: ${faults}`, ...more].join(",\n  ")}
};
const property = kafka.trialProperty(parts, (result) => kafka.assertChecksHeld(result, "${check}"));
fc.assert(property, { seed: ${seed}, numRuns: 1, endOnFailure: true });
`,
      },
    }));
}
