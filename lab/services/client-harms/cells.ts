/** Generates a trial for each kind of fault on each kind of cluster. The seed chooses the rest. */
import { actsLike } from "../../../src/faults/alike.ts";
import { type FaultKind, KINDS, MODEL_FAULT_KINDS } from "../../../src/faults/kinds/index.ts";
import { formsOf } from "../../../src/faults/single-faults.ts";
import { RandomStream } from "../../../src/sim/index.ts";
import type { Generated } from "../../recount/scenarios.ts";

export interface Cell extends Generated {
  readonly kind: FaultKind;
  readonly cluster: string;
  /** What the seed chose. */
  readonly choices: string;
}

interface Settings {
  readonly broker?: object;
  readonly topic?: object;
  readonly producer?: object;
}

const SAFE_TOPIC = { config: { "min.insync.replicas": 2 } };

const CLUSTERS: { readonly [name: string]: Settings } = {
  sound: { topic: SAFE_TOPIC },
  "single-coordinator": {
    topic: SAFE_TOPIC,
    broker: {
      "offsets.topic.replication.factor": 1,
      "transaction.state.log.replication.factor": 1,
      "transaction.state.log.min.isr": 1,
    },
  },
  "single-replica": {
    topic: { replicationFactor: 1 },
    producer: { "enable.idempotence": false },
  },
  "acks-1": {
    topic: { config: { "unclean.leader.election.enable": true } },
    producer: { acks: 1, "enable.idempotence": false, "delivery.timeout.ms": 15_000 },
  },
};

/** Longer than two request timeouts, and than any session. */
const LASTING = { for: "25s" };
const ON_WRITES = { ...LASTING, type: "Produce.request", times: 3 };

/** Fields that suit these trials better than those of `usualFields`. */
const FIELDS: { readonly [Kind in FaultKind]?: object } = {
  "rolling-restart": { for: "3s", by: "4s" },
  "fast-restart": { for: "50ms" },
  "crash-point": { ...LASTING, step: "write", nth: 1 },
  swizzle: { for: "12s", by: "1s" },
  latency: { ...LASTING, by: "700ms" },
  loss: { ...LASTING, rate: "20%" },
  bandwidth: { ...LASTING, bytesPerSecond: 5_000 },
  "session-expiry": {},
  "drop-messages": { ...LASTING, type: "Produce.response", times: 1 },
  "delay-messages": { ...ON_WRITES, by: "12s" },
  "duplicate-messages": { ...ON_WRITES, by: "100ms" },
  "reorder-messages": { ...ON_WRITES, by: "1s" },
  "clock-offset": { ...LASTING, by: "+5s" },
  "clock-drift": { ...LASTING, ppm: 200 },
  "clock-jump": { by: "-2m" },
  "slow-disk": { ...LASTING, by: "100ms" },
  "slow-recovery": { by: "20s" },
  "new-address": { ...LASTING, down: "3s" },
};

/** The first form of a kind, for as long as it may last. */
function usualFields(kind: FaultKind): object {
  const { duration, fields } = KINDS[kind];
  const hasType = fields.some(({ name }) => name === "type");
  const lasts = duration.rule !== "instant" && (hasType ? ON_WRITES : LASTING);
  return { ...lasts, ...formsOf(kind)[0]?.fields };
}

function fieldsOf(kind: FaultKind): object {
  const tuned = Object.entries(FIELDS).find(([example]) => actsLike(kind, example as FaultKind));
  return tuned?.[1] ?? usualFields(kind);
}

/** These kinds also strike the controller, each client, and the only coordinator of each kind of group. */
const ON_ANY_NODE: readonly FaultKind[] = ["kill", "stop", "pause", "partition"];

const READERS = {
  "automatic commits": { group: "app" },
  "synchronous commits": { group: "app", commit: "after" },
  "cooperative members": { group: "app", count: 2, assignor: "cooperative-sticky" },
  "consumer protocol": { group: "app", protocol: "consumer" },
  "no group": {},
};
type Reader = keyof typeof READERS;
const ALL_READERS = Object.keys(READERS) as Reader[];
const GROUP_READERS = ALL_READERS.filter((name) => "group" in READERS[name]);
const COORDINATOR = "coordinator(app)";

function cellOf(
  kind: FaultKind,
  cluster: string,
  target: string,
  seed: string,
  given?: Reader,
): Cell {
  const random = new RandomStream(`${kind} ${cluster} ${target} ${given ?? ""}`, seed);
  const { broker, topic, producer } = CLUSTERS[cluster] as Settings;
  const reader = given ?? random.pick(target === COORDINATOR ? GROUP_READERS : ALL_READERS);
  const kafka = reader === "consumer protocol" ? "4.4" : random.pick(["3.9", "4.4"]);
  // With three partitions, every broker leads one.
  const partitions = target.startsWith("leader") ? random.pick([1, 3]) : 3;
  const isTransactional = producer === undefined && target !== "p1" && random.chance(1, 5);
  const writers = isTransactional
    ? { transfers: { count: 1, rate: 2 } }
    : { producers: [{ rate: 5, keys: 0, config: producer }] };
  const config = { "offsets.topic.num.partitions": 1, "transaction.state.log.num.partitions": 1 };
  const scenario = {
    name: "single-fault",
    description: "One fault, with the model's clients or Java's.",
    kafka,
    timeouts: "medium",
    duration: "36s",
    cluster: { config: { ...config, ...broker } },
    topics: [{ name: "orders", partitions, ...topic }],
    ...writers,
    consumers: [READERS[reader]],
    faults: [{ [kind]: target, at: "6s", ...fieldsOf(kind) }],
  };
  const load = isTransactional ? "transactions" : "records";
  const choices = `${target}, Kafka ${kafka}, ${load}, partitions: ${partitions}, ${reader}`;
  return { kind, cluster, choices, seed, text: JSON.stringify(scenario) };
}

export function* cellsOf(seed: string): Generator<Cell> {
  const clusters = Object.keys(CLUSTERS);
  for (const kind of MODEL_FAULT_KINDS) {
    const random = new RandomStream(kind, seed);
    for (const cluster of clusters) {
      const isOnCoordinator = cluster === "single-coordinator" || random.chance(1, 3);
      yield cellOf(kind, cluster, isOnCoordinator ? COORDINATOR : "leader(orders-0)", seed);
    }
    if (!actsLike(kind, ...ON_ANY_NODE)) continue;
    for (const target of ["controller", "p1", "c1"])
      yield cellOf(kind, random.pick(clusters), target, seed);
    for (const reader of GROUP_READERS)
      yield cellOf(kind, "single-coordinator", COORDINATOR, seed, reader);
  }
}
