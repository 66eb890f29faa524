/** Finds the settings and variants that a generated trial has no use for. */
import { concernedBy, controlPlaneOf } from "../../model/variants/registry.ts";
import { FOLLOWED, meaningOf } from "../../scenario/settings/spelling.ts";
import { UNUSED_BY_PRODUCERS } from "../../trial/warnings.ts";
import type { GeneratedTrial } from "./generated-scenario.ts";

type Parts = Pick<GeneratedTrial, "cluster" | "workload">;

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

const REQUIREMENTS: readonly Requirement[] = [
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
];

/** Returns what a setting needs and the trial lacks, or null if the setting applies. */
export function unmetBySetting(name: string, trial: Parts): string | null {
  const meanings = (["broker", "producer", "consumer"] as const).map((at) => meaningOf(name, at));
  const [setting = name] = meanings.flatMap((one) => (one && "alias" in one ? one.alias.key : []));
  return REQUIREMENTS.find((one) => one.covers(setting) && !one.isMet(trial))?.needs ?? null;
}

/** Returns what a variant needs and the trial lacks, or null if the variant applies. */
export function unmetByVariant(variant: string, trial: Parts): string | null {
  const byName: { readonly [name: string]: Requirement } = {
    zookeeper: ZOOKEEPER,
    kraft: KRAFT,
    group: GROUP,
    "consumer protocol": GROUP,
    streams: STREAMS,
    transactions: TRANSACTIONS,
  };
  const needed = [controlPlaneOf(variant), concernedBy(variant)].flatMap(
    (name) => byName[name ?? ""] ?? [],
  );
  return needed.find(({ isMet }) => !isMet(trial))?.needs ?? null;
}
