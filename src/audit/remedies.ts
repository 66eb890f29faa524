/** Proposes other values of settings for an incident. An audit reports only those that helped when run. */
import { clusterFacts } from "../scenario/facts.ts";
import type { Override } from "../scenario/overrides.ts";
import { SECOND } from "../sim/index.ts";
import type { Impact } from "./impact.ts";
import type { System } from "./system.ts";
import { minIsrOf } from "./topics.ts";

type Settings = { readonly [key: string]: string | number | boolean };

const MIN_ISR = "min.insync.replicas";
const OFFSETS_FACTOR = "offsets.topic.replication.factor";
const UNCLEAN = "unclean.leader.election.enable";
/** A failover that is shorter than this is not worth a riskier timeout. */
const LONG_OUTAGE = 12 * SECOND;
const SHORT_TIMEOUT_MS = 10_000;

/** Returns lists of `--set` values to try, most promising first. */
export function remediesFor(system: System, impact: Impact): Override[][] {
  const { lost, unreadable, skipped, duplicated, outOfOrder, noWrites, noReads } = impact;
  const isDamaged = lost + unreadable + skipped > 0;
  const isStalled = Math.max(noWrites, noReads) >= LONG_OUTAGE;
  const candidates = [
    ...(isDamaged || isStalled ? redundancy(system, isDamaged) : []),
    // Without eligible leader replicas, the last replica in the ISR is trusted even after a power loss.
    ...(lost > 0 && !clusterFacts(system.scenario).features.eligibleLeaderReplicas
      ? [{ "flush.messages": 1 }]
      : []),
    ...(duplicated + outOfOrder > 0 ? idempotence(system) : []),
    ...(isStalled ? timeouts(system, impact) : []),
    ...(impact.reprocessed > 0 && !isDamaged && system.scenario.consumers[0]?.commit === "auto"
      ? [{ "enable.auto.commit": false }]
      : []),
  ];
  const lists = candidates.map((settings) =>
    Object.entries(settings).map(([key, value]) => ({ key, value: String(value) })),
  );
  return [...new Map(lists.map((list) => [JSON.stringify(list), list])).values()].filter(
    ({ length }) => length > 0,
  );
}

/** Returns each step toward the usual safe setup on its own, and then all of them together. */
function redundancy({ scenario }: System, isDamaged: boolean): Settings[] {
  const { cluster, topics, zones } = scenario;
  const least = Math.min(...topics.map(({ replicationFactor }) => replicationFactor));
  const minIsrs = topics.map((topic) => minIsrOf(topic, scenario));
  const isStrict = topics.some(
    (topic, i) => (minIsrs[i] ?? 1) >= Math.max(3, topic.replicationFactor),
  );
  const isUnclean = topics.some(({ config }) => config[UNCLEAN] ?? cluster.config[UNCLEAN]);
  const quorum = cluster.zookeeper > 0 ? "zookeeper" : "controllers";
  const isPinned = topics.some(({ replicas }) => replicas !== undefined);
  const steps: Settings[] = [
    isDamaged && clusterFacts(scenario).producers[0]?.acks !== -1 ? { acks: "all" } : {},
    isDamaged && isUnclean ? { [UNCLEAN]: false } : {},
    {
      ...(cluster.brokers < 3 && { brokers: 3 }),
      ...(least < 3 && { replicationFactor: 3 }),
      ...(Number(cluster.config[OFFSETS_FACTOR] ?? 3) < 3 && { [OFFSETS_FACTOR]: 3 }),
      ...((cluster[quorum] ?? 3) < 3 && { [quorum]: 3 }),
    },
    isStrict || (isDamaged && minIsrs.includes(1)) ? { [MIN_ISR]: 2 } : {},
    cluster.racks === undefined && cluster.brokers > zones.names.length && !isPinned
      ? { racks: zones.names.join(",") }
      : {},
  ];
  return [...steps, Object.assign({}, ...steps)];
}

function idempotence({ scenario }: System): Settings[] {
  const config = scenario.producers[0]?.config ?? {};
  const inFlight = "max.in.flight.requests.per.connection";
  return [
    {
      "enable.idempotence": true,
      ...((config["acks"] ?? "all") !== "all" && { acks: "all" }),
      ...(Number(config[inFlight]) > 5 && { [inFlight]: 5 }),
    },
  ];
}

/** Shortens the timeouts that the outages' wait-for chains ended with. */
function timeouts({ scenario }: System, { trials }: Impact): Settings[] {
  const waits = trials
    .flatMap(({ outcome }) => outcome?.outages ?? [])
    .flatMap(({ causes }) => causes.flatMap((cause) => cause.waits?.at(-1) ?? []));
  const has = (...kinds: string[]) => waits.some(({ on }) => kinds.includes(on));
  const isExpiry = waits.some(({ description }) => description.includes("session.timeout.ms"));
  const requests = {
    "producers[*].config.request.timeout.ms": SHORT_TIMEOUT_MS,
    "consumers[*].config.request.timeout.ms": SHORT_TIMEOUT_MS,
  };
  const session = scenario.cluster.zookeeper > 0 && has("leader", "isr");
  return [
    has("former-leader", "broker") ? requests : {},
    isExpiry ? { "session.timeout.ms": SHORT_TIMEOUT_MS } : {},
    session ? { "zookeeper.session.timeout.ms": 6_000 } : {},
  ];
}
