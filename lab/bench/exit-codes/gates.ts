/** Generates projects that should pass in CI. They use only what 1.0.0 had. */
import { readFileSync } from "node:fs";
import fc from "fast-check";
import { type PlainSystem, plainSystems } from "../../../extensions/audit/testing/generated.ts";
import { CLUSTER_WRITERS, formsOf } from "../../../extensions/audit/testing/writers.ts";
import { defectsOf, generate } from "../../services/generated/choices.ts";
import { declarationOf, FOLDER, scenarioOf } from "../../services/generated/verdict.ts";

type Files = { readonly [name: string]: string };

export interface Gate {
  readonly kind: "cluster" | "leftover" | "variant" | "service" | "property";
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

/** Settings of ZooKeeper's time that a KRaft broker ignores. */
const LEFTOVERS = [
  "inter.broker.protocol.version=3.7",
  "log.message.format.version=3.0",
  "zookeeper.connection.timeout.ms=18000",
  "zookeeper.session.timeout.ms=18000",
  "zookeeper.set.acl=false",
];

/** Each gives a variant the type `Options`, and no value. */
const TYPE_IMPORTS = [
  'import { type Options } from "./shared.js";',
  'import type { Options } from "./shared.js";',
  'import { type Options as Own } from "./shared.js";\ntype Options = Own;',
  'import * as shared from "./shared.js";\ntype Options = shared.Options;',
  'import { type Options } from "./types.js";',
];

/** Code that a test may have beside its types, and that cannot run in a variant. */
const TEST_CODE = [
  'import { clusters } from "kafka-trial/fast-check";\nexport const cluster = clusters();',
  "export const ready = await Promise.resolve(true);",
  'import { fixture } from "a-package-for-tests";\nexport const data = fixture();',
];

/** An audit costs as much as several of the others, so a tenth of the gates are audits. */
export function generatedGates(count: number, seed: number): Gate[] {
  const others = Math.floor(0.4 * count);
  const variants = Math.floor(0.1 * count);
  const leftovers = Math.floor(0.04 * count);
  return [
    ...correctServices(others, seed),
    ...fc.sample(trueProperties(), { numRuns: others, seed }),
    ...fc.sample(typedVariants(), { numRuns: variants, seed }),
    ...fc.sample(migratedBrokers(), { numRuns: leftovers, seed }),
    ...fc.sample(safeClusters(), { numRuns: count - 2 * others - variants - leftovers, seed }),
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

/** The file of a KRaft broker that gets its roles and voters from the environment. */
function migratedBrokers(): fc.Arbitrary<Gate> {
  const own = [
    "node.id=1",
    "controller.listener.names=CONTROLLER",
    "default.replication.factor=3",
    "min.insync.replicas=2",
  ];
  return fc
    .tuple(fc.subarray(LEFTOVERS, { minLength: 1 }), fc.boolean())
    .map(([leftovers, hasAddress]) => {
      const quorum = hasAddress ? ["controller.quorum.bootstrap.servers=controllers:9093"] : [];
      return {
        kind: "leftover",
        files: { "kafka/server.properties": [...own, ...quorum, ...leftovers, ""].join("\n") },
        words: [TRIAL, ..."audit kafka --seeds 1 --workers 0 --fail-on loss".split(" ")],
      };
    });
}

/** A harmless variant that takes a type from a file of its tests. */
function typedVariants(): fc.Arbitrary<Gate> {
  const scenario = { name: "flush", duration: "1s", timeouts: "fast", topics: [{ name: "a" }] };
  return fc
    .record({
      statement: fc.constantFrom(...TYPE_IMPORTS),
      code: fc.constantFrom(...TEST_CODE),
      option: fc.constantFrom("verbatimModuleSyntax", "verbatimModuleSyntax", "isolatedModules"),
    })
    .map(({ statement, code, option }) => ({
      kind: "variant",
      words: [TRIAL, ..."run flush.yaml --seed 1 --variant ./variant.ts".split(" ")],
      files: {
        "package.json": '{ "type": "module" }',
        "tsconfig.json": JSON.stringify({ compilerOptions: { [option]: true } }),
        "flush.yaml": JSON.stringify({ ...scenario, producers: [{ rate: 5 }] }),
        "shared.ts": `${code}\nexport interface Options { followersFlush: boolean }\n`,
        "types.ts": 'export { type Options } from "./shared.js";\n',
        "variant.ts": `
import { defineVariant } from "kafka-trial";
${statement}
const options: Options = { followersFlush: true };
export default defineVariant({
  name: "flush",
  flush: ({ isLeader }, kafka) => (options.followersFlush && !isLeader) || kafka(),
});
`,
      },
    }));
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
