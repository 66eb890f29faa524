/** Finds the settings and variants that a generated trial has no use for. */

import { effectsOfWritten } from "../../faults/plan.ts";
import { THROTTLED_RATES, THROTTLED_REPLICAS } from "../../model/kafka/config.ts";
import { concernedBy, controlPlaneOf } from "../../model/variants/registry.ts";
import { FOLLOWER_READS_EXTRA } from "../../scenario/extras/list.ts";
import { FOLLOWED } from "../../scenario/settings/names/spelling.ts";
import { MILLISECOND, parseDuration } from "../../sim/index.ts";
import { UNUSED_BY_PRODUCERS } from "../../trial/judge/warnings.ts";
import { modeNeededBy } from "../../trial/observation-kinds.ts";
import type { GeneratedTrial } from "./generated-scenario.ts";
import { kafkaNameOf, writtenValue } from "./implied-settings.ts";

type Parts = Omit<GeneratedTrial, "seed">;

interface Requirement {
  /** Completes the sentence "It needs ...". */
  readonly needs: string;
  readonly covers: (setting: string) => boolean;
  readonly isMet: (trial: Parts) => boolean;
}

const matching = (pattern: RegExp) => (setting: string) => pattern.test(setting);

const consumersOf = ({ workload }: Parts) =>
  (workload.consumers ?? []).filter(({ count }) => count !== 0);

const GROUP: Requirement = {
  needs: 'a consumer group, as in workloads({ kind: "group" })',
  covers: matching(
    /^(group|offsets?|session|heartbeat|max\.poll\.interval|(enable\.)?auto\.commit|partition\.assignment)\b/,
  ),
  isMet: (trial) => "streams" in trial.workload || consumersOf(trial).some(({ group }) => group),
};

const TRANSACTIONS: Requirement = {
  needs: 'transactions, as in workloads({ kind: "transactions" })',
  covers: matching(/^transaction(al)?\./),
  isMet: ({ workload }) => "streams" in workload || workload.transfers !== undefined,
};

const STREAMS: Requirement = {
  needs: "a workload with streams",
  covers: () => false,
  isMet: ({ workload }) => "streams" in workload,
};

const ZOOKEEPER: Requirement = {
  needs: 'ZooKeeper, as in clusters({ mode: "zookeeper" })',
  covers: matching(/^zookeeper\./),
  isMet: ({ cluster }) => cluster.mode !== "kraft",
};

const KRAFT: Requirement = {
  needs: 'KRaft, as in clusters({ mode: "kraft" })',
  covers: matching(
    /^(controller\.quorum|kraft|metadata\.(log|max\.(idle|retention))|(initial\.)?broker|eligible)\./,
  ),
  isMet: ({ cluster }) => cluster.mode !== "zookeeper",
};

const hasAction = ({ actions, workload }: Parts, operation: string) =>
  "admin" in workload || actions.some((action) => operation in action);

/** Applications and Kafka Streams create topics, send tombstones and subscribe as they like. */
const runsUserCode = ({ workload }: Parts) => "streams" in workload || "apps" in workload;

const cleanupPolicyOf = ({ settings }: Parts) =>
  writtenValue(settings, "log.cleanup.policy") ?? "delete";

const hasAny = ({ settings }: Parts, ...names: string[]) =>
  names.some((name) => writtenValue(settings, name) !== undefined);

const readsFromFollowers = ({ cluster }: Parts) =>
  cluster.fetchFromFollowers === true || cluster.extras?.includes(FOLLOWER_READS_EXTRA) === true;

const FOLLOWER_READS: Requirement = {
  needs: "consumers, and clusters({ fetchFromFollowers: true })",
  covers: matching(/^(client\.rack|replica\.selector\.class)$/),
  isMet: (trial) => readsFromFollowers(trial) && consumersOf(trial).length > 0,
};

const REQUIREMENTS: readonly Requirement[] = [
  FOLLOWER_READS,
  {
    needs: "both the rate of a throttle and its list of replicas",
    covers: matching(/\.replication\.throttled\.|^replication\.quota\./),
    isMet: (trial) =>
      "admin" in trial.workload ||
      (["leader", "follower"] as const).some(
        (side) => hasAny(trial, THROTTLED_RATES[side]) && hasAny(trial, THROTTLED_REPLICAS[side]),
      ),
  },
  GROUP,
  TRANSACTIONS,
  ZOOKEEPER,
  KRAFT,
  {
    needs: "a workload with consumers",
    covers: (setting) =>
      FOLLOWED.consumer.includes(setting) && !FOLLOWED.producer.includes(setting),
    isMet: (trial) => consumersOf(trial).length > 0,
  },
  {
    needs: "an application, because generated producers choose their partitions themselves",
    covers: (setting) => UNUSED_BY_PRODUCERS.includes(setting) && !TRANSACTIONS.covers(setting),
    isMet: () => false,
  },
  {
    needs:
      "a topic that is created with the broker's defaults. For the topic orders, use clusters({ partitions, replicationFactor })",
    covers: matching(
      /^(default\.replication\.factor|num\.partitions|(allow\.)?auto\.create\.topics(\.enable)?)$/,
    ),
    isMet: (trial) =>
      runsUserCode(trial) || hasAction(trial, "create-topic") || hasAction(trial, "delete-topic"),
  },
  {
    needs: "an operator action that deletes a topic",
    covers: matching(/^delete\.topic\.enable$/),
    isMet: (trial) => runsUserCode(trial) || hasAction(trial, "delete-topic"),
  },
  {
    needs:
      "an application, because generated clients use no tombstones, offset metadata or subscription patterns",
    covers: matching(
      /^(log\.cleaner\.delete\.retention|offset\.metadata|group\.consumer\.regex)\./,
    ),
    isMet: runsUserCode,
  },
  {
    needs: "cleanup.policy=compact",
    covers: matching(/^log\.cleaner\./),
    isMet: (trial) => runsUserCode(trial) || cleanupPolicyOf(trial).includes("compact"),
  },
  {
    needs: "a cleanup.policy that includes delete",
    covers: matching(/^log\.retention\./),
    isMet: (trial) => cleanupPolicyOf(trial).includes("delete"),
  },
  {
    needs: "retention.ms or retention.bytes",
    covers: matching(/^log\.retention\.check\./),
    isMet: (trial) =>
      trial.workload.duration === undefined ||
      hasAny(trial, "log.retention.ms", "log.retention.bytes") ||
      hasAction(trial, "delete-records") ||
      hasAction(trial, "configure"),
  },
  {
    needs: "group.protocol=consumer",
    covers: matching(/^group\.(consumer|remote)\./),
    isMet: (trial) =>
      runsUserCode(trial) ||
      [trial.settings, ...consumersOf(trial).map(({ config }) => config ?? {})].some(
        (config) => writtenValue(config as Parts["settings"], "group.protocol") === "consumer",
      ),
  },
  {
    needs: 'automatic commits, as in workloads({ kind: "group", commit: "auto" })',
    covers: matching(/^auto\.commit\.interval\.ms$/),
    isMet: (trial) =>
      writtenValue(trial.settings, "enable.auto.commit") === "true" ||
      consumersOf(trial).some(({ group, commit = "auto" }) => group && commit === "auto"),
  },
  {
    needs: 'a fault that shuts a broker down, such as "stop" or "rolling-restart"',
    covers: matching(/^controlled\.shutdown\./),
    isMet: ({ faults, workload }) =>
      "faults" in workload ||
      "nemesis" in workload ||
      faults.some((fault) => effectsOfWritten(fault).node?.shutdown === "graceful"),
  },
];

/** Periods whose defaults outlast a load, so that another long value changes nothing. */
const LONG_PERIODS = [
  /^log\.(retention|roll|initial\.task\.delay|cleaner\.(backoff|max\.compaction\.lag))\.ms$/,
  /^log\.(retention|flush)\..*interval\.ms$/,
  /^(leader\.imbalance\.check|unclean\.leader\.election)\.interval\./,
  /^(producer\.id\.expiration|transactional\.id\.expiration|offsets\.retention)\./,
  /^transaction\..*\.cleanup\.interval\.ms$/,
  /^metadata\.(max\.(age|retention)|log\.max\.snapshot\.interval)\.ms$/,
];

const UNITS_IN_MS = { seconds: 1_000, minutes: 60_000, hours: 3_600_000 };

function outlastsLoad(name: string, { settings, workload }: Parts): boolean {
  if (!LONG_PERIODS.some((pattern) => pattern.test(kafkaNameOf(name)))) return false;
  const [, unit = 1] =
    Object.entries(UNITS_IN_MS).find(([suffix]) => name.toLowerCase().endsWith(suffix)) ?? [];
  const period = Number(settings[name as keyof typeof settings]) * unit * MILLISECOND;
  return period >= (parseDuration(String(workload.duration)) ?? Number.POSITIVE_INFINITY);
}

/** Returns what a setting needs and the trial lacks, or null if the setting applies. */
export function unmetBySetting(name: string, trial: Parts): string | null {
  const setting = kafkaNameOf(name);
  const unmet = REQUIREMENTS.find((one) => one.covers(setting) && !one.isMet(trial));
  if (unmet !== undefined) return unmet.needs;
  if (!outlastsLoad(name, trial)) return null;
  return `a period that is shorter than the load, which ends after ${trial.workload.duration}`;
}

/** Returns what a variant needs and the trial lacks, or null if the variant applies. */
export function unmetByVariant(variant: string, trial: Parts): string | null {
  const byName: { readonly [name: string]: Requirement } = {
    zookeeper: ZOOKEEPER,
    kraft: KRAFT,
    group: GROUP,
    "consumer protocol": GROUP,
    streams: STREAMS,
    "follower reads": FOLLOWER_READS,
    transactions: TRANSACTIONS,
  };
  const needed = [controlPlaneOf(variant), concernedBy(variant)].flatMap(
    (name) => byName[name ?? ""] ?? [],
  );
  return needed.find(({ isMet }) => !isMet(trial))?.needs ?? null;
}

/** Like `unmetBySetting`, for a kind of observation. */
export function unmetByObservation(kind: string, trial: Parts): string | null {
  const mode = modeNeededBy(kind);
  const requirement = mode && { kraft: KRAFT, zookeeper: ZOOKEEPER }[mode];
  return requirement === null || requirement.isMet(trial) ? null : requirement.needs;
}
