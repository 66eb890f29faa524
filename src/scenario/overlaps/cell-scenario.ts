/** Writes one cell as a scenario, with the overlap that its trial has to prove. */

import { KINDS } from "../../faults/plan.ts";
import { written } from "../../faults/single-faults.ts";
import type { RandomStream } from "../../sim/index.ts";
import type { Fields } from "../fields.ts";
import { type Cell, OUTLASTS_SESSION, type Timing } from "./grid.ts";
import { INTERVAL, type Mark, ms, type Role, type Script, type Site, START } from "./operation.ts";
import { OPERATOR_ACTIONS } from "./operator-actions.ts";

/** The events are triggers. The cell's fault is the last one of its scenario. */
export interface Overlap {
  readonly timing: Timing;
  readonly cue: string | null;
  readonly begins: string;
  readonly ends: string;
  readonly effect: string;
  /** An operator's action has no next round, so it is over at its first end. */
  readonly isOnce: boolean;
}

/** The flush scheduler is left off, because its interval is also the default of `flush.ms`. */
const BACKGROUND_INTERVALS = [
  "replica.high.watermark.checkpoint.interval.ms",
  "log.flush.offset.checkpoint.interval.ms",
  "log.flush.start.offset.checkpoint.interval.ms",
  "log.retention.check.interval.ms",
  "log.cleaner.backoff.ms",
  "producer.id.expiration.check.interval.ms",
  "offsets.retention.check.interval.ms",
  "transaction.abort.timed.out.transaction.cleanup.interval.ms",
  "transaction.remove.expired.transaction.cleanup.interval.ms",
];

const SHORT_FAULT = 600;
const SEND_EVERY = 200;

function targetOf(role: Role, { replicas, spare, homes }: Site): string {
  return {
    leader: `b${replicas[0]}`,
    follower: `b${replicas[1]}`,
    newcomer: `b${spare}`,
    coordinator: `leader(__consumer_offsets-${homes.__consumer_offsets})`,
    controller: "controller",
    voter: "zk-leader",
    client: "c1",
  }[role];
}

function triggerOf({ kind, fields, node }: Mark, otherwise: string): string {
  const conditions = Object.entries(fields).map(([field, value]) => ` ${field}=${value}`);
  return `${node ?? otherwise} reports ${kind}${conditions.length > 0 ? " with" : ""}${conditions.join("")}`;
}

function faultFields({ fault, timing }: Cell, { crashPoint = {} }: Script): Fields {
  const { node, disk } = KINDS[fault].effects;
  if (node?.diesAtDiskStep) return crashPoint;
  // Recovery drops all that follows a torn batch, which would hide what unfinished work left behind.
  return disk?.loses === "unsynced"
    ? { unsynced: "lost", torn: timing === "after" ? "always" : "never" }
    : {};
}

export function cellScenario(
  cell: Cell,
  site: Site,
  random: RandomStream,
): { readonly fields: Fields; readonly overlap: Overlap } {
  const { operation, fault: kind, role, timing } = cell;
  const script = operation.script(site);
  const { at = START, takes = 0, cue, cueDelay = 0, begins, ends = begins, effect = ends } = script;
  const target = script.targets?.[role] ?? targetOf(role, site);
  const trigger = (event: Mark): string => triggerOf(event, operation.isLocal ? target : "any");
  const session = role === "client" ? site.memberSessionMs : site.sessionMs;
  const length = OUTLASTS_SESSION[kind] ? Math.ceil(1.4 * session) : SHORT_FAULT;
  const when = {
    before: cue === undefined ? {} : { when: trigger(cue), after: ms(cueDelay) },
    during: { when: trigger(begins) },
    after: { when: trigger(ends) },
  }[timing];
  const fault = {
    ...written({ kind, fields: faultFields(cell, script) }, target, at - 1, length),
    ...when,
  };
  const end = at + takes + length + 700;
  const { topics = [], ...workloads } = script.scenario ?? {};
  const { replicas, partitions } = site;
  const orders = {
    name: "orders",
    partitions,
    replicas: Array(partitions).fill(replicas),
    config: script.topicConfig ?? {},
  };
  return {
    fields: {
      kafka: site.release,
      timeouts: "fast",
      duration: ms(end),
      // The operator's client may wait for a minute on a dead connection.
      converge: ms(Math.max(90_000, 20 * site.sessionMs)),
      checkReplicas: true,
      checkRecovery: true,
      owed: script.owed ?? {},
      cluster: clusterOf(role, script, site, random),
      topics: [orders, ...topics].map((one) => ({ replicationFactor: replicas.length, ...one })),
      producers: [
        {
          topics: ["orders"],
          sends: sendsOf(script, end),
          config: { acks: "all", "linger.ms": 0 },
        },
      ],
      consumers: [{ topics: ["orders"] }],
      ...workloads,
      admin: script.admin ?? [],
      faults: [...(script.faults ?? []), fault],
    },
    overlap: {
      timing,
      isOnce: OPERATOR_ACTIONS.includes(operation),
      cue: cue === undefined ? null : trigger(cue),
      begins: trigger(begins),
      ends: trigger(ends),
      effect: triggerOf(effect, "any"),
    },
  };
}

/** Two keys in three repeat, so that the cleaner has both records to remove and records to keep. */
function sendsOf({ sendsAt = () => true }: Script, end: number): Fields[] {
  return Array.from({ length: Math.floor(end / SEND_EVERY) }, (_, i) => 100 + i * SEND_EVERY)
    .filter(sendsAt)
    .map((time, i) => ({ at: ms(time), to: "orders-0", key: `k${i % 3 === 2 ? i : 0}` }));
}

function clusterOf(role: Role, script: Script, site: Site, random: RandomStream): Fields {
  const {
    isKRaft,
    replicas: { length: factor },
  } = site;
  // Each JVM costs time, so the quorum has a single member unless the fault hits it.
  const quorum = role === "voter" || (isKRaft && role === "controller") ? 3 : 1;
  // A server that restarts from a snapshot runs other code than one that replays its whole log.
  const takesSnapshots = random.chance(1, 2);
  const minIsr = Math.min(2, factor);
  return {
    brokers: factor,
    [isKRaft ? "controllers" : "zookeeper"]: quorum,
    ...(takesSnapshots && !isKRaft && { zookeeperConfig: { snapCount: 20 } }),
    ...(site.isReal && { scheduler: "seeded" }),
    ...script.cluster,
    config: {
      ...Object.fromEntries(BACKGROUND_INTERVALS.map((key) => [key, INTERVAL])),
      ...(takesSnapshots &&
        isKRaft && { "metadata.log.max.record.bytes.between.snapshots": 2_000 }),
      "log.initial.task.delay.ms": 100,
      "auto.create.topics.enable": false,
      "min.insync.replicas": minIsr,
      "offsets.topic.num.partitions": 1,
      "offsets.topic.replication.factor": factor,
      "transaction.state.log.num.partitions": 1,
      "transaction.state.log.replication.factor": factor,
      "transaction.state.log.min.isr": minIsr,
      ...script.config,
    },
  };
}
