/** A condition is not tested if it depends on the time of a copy or a recovery that no rate limited. */
import { PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import { diskName } from "../../observe/disk-use.ts";
import { clientDefaults } from "../../scenario/cluster/kafka-release.ts";
import { isIdempotent } from "../../scenario/facts.ts";
import { MILLISECOND, type Micros, SECOND } from "../../sim/index.ts";
import { formatSize } from "../../util/format-size.ts";
import { groupBy } from "../../util/group-by.ts";
import { sum } from "../../util/numbers.ts";
import { MODEST_BYTES_PER_SECOND, modestTime } from "../outcome/health/modest-pace.ts";
import type { UnlimitedWork } from "../outcome/health/unlimited-work.ts";
import type { FailOn, Lack, Trial } from "./kind.ts";

/** Work is negligible if it would take less than this share of the limit on a modest machine. */
const NEGLIGIBLE_SHARE = 1 / 10;

const NETWORK = "in: 1Gbit/s, out: 1Gbit/s";
const DISK = "disk: { rate: 250MB/s }";

/** `counts` selects the work that is part of the time. With `isTotal`, that of all brokers adds up. */
export function missingRate(
  { outcome: { unlimitedWork = [] } }: Trial,
  limit: Micros,
  counts: (work: UnlimitedWork) => boolean,
  isTotal = false,
): Lack | null {
  const negligible = (NEGLIGIBLE_SHARE * MODEST_BYTES_PER_SECOND * limit) / SECOND;
  const sums = groupBy(unlimitedWork.filter(counts), ({ broker }) => (isTotal ? "" : broker));
  const found = [...sums.values()].find(
    (works) => works.reduce((sum, { bytes }) => sum + bytes, 0) >= negligible,
  );
  return found === undefined ? null : lackOf(found);
}

/** With a rate, the fault or action would have met another state, which any condition may depend on. */
export function overtakenCopy({ outcome: { unlimitedWork = [] } }: Trial): Lack | null {
  const found = unlimitedWork.filter(({ overtakenBy }) => overtakenBy !== undefined);
  const [first, ...others] = found;
  if (first === undefined) return null;
  const { reason, remedy } = lackOf([first, ...others]);
  const rate = formatSize(MODEST_BYTES_PER_SECOND);
  return {
    reason: `${reason}. At ${rate}/s, it would not have finished before ${first.overtakenBy}`,
    remedy,
  };
}

/** A broker keeps a replica until the move that removes it ends, and the load fills its disk meanwhile. */
export function lateRemoval(percent: number, { outcome }: Trial): Lack | null {
  const { unlimitedWork = [], disks = [] } = outcome;
  for (const disk of disks) {
    const [first, ...others] = unlimitedWork.filter(({ growth }) => growth?.[disk.node]);
    if (first === undefined) continue;
    const bytes = sum([first, ...others].map(({ growth }) => growth?.[disk.node] ?? 0));
    if (100 * (disk.bytes + bytes) <= percent * disk.size) continue;
    const { reason, remedy } = lackOf([first, ...others]);
    const rate = formatSize(MODEST_BYTES_PER_SECOND);
    return {
      reason: `${reason}. At ${rate}/s, ${diskName(disk)} could have had ${formatSize(bytes)} more`,
      remedy,
    };
  }
  return null;
}

/** A write waits for the fetch that is on its way, and then for its own, and both carry the copy's bytes. */
export function writesBehindCopy(condition: FailOn, slack: Micros, trial: Trial): Lack | null {
  const isBehind = keptIn(["behindCopy"], condition, trial);
  const found = trial.outcome.unlimitedWork?.find(
    (work) => isBehind(work) && 2 * modestTime(work.largestFetch) > slack,
  );
  return found === undefined ? null : lackOf([found]);
}

function lackOf(found: readonly [UnlimitedWork, ...UnlimitedWork[]]): Lack {
  const [{ broker, kind, bytes }] = found;
  const size = formatSize(bytes);
  const rates = new Set(found.map((work) => (work.kind === "recovery" ? DISK : NETWORK)));
  return {
    reason:
      kind === "recovery"
        ? `${broker} recovered ${size} of logs from a disk without a rate`
        : `${broker} copied ${size}, and no rate limited that`,
    remedy: `Add capacity: { brokers: { ${[...rates].join(", ")} } }`,
  };
}

/** True if the work kept a topic in the condition's scope in one of these states. A group may read any topic. */
export function keptIn(
  states: readonly (keyof UnlimitedWork["topics"])[],
  { scope }: FailOn,
  { outcome }: Trial,
): (work: UnlimitedWork) => boolean {
  const isTopic = outcome.scopes?.some(({ kind, name }) => kind === "topic" && name === scope);
  return ({ topics }) =>
    states.some((state) => topics[state].some((topic) => !isTopic || topic === scope));
}

/** Clients wait for a partition that is offline, under its minimum or stalled. */
export function missingRateForClients(condition: FailOn, limit: Micros, trial: Trial): Lack | null {
  return missingRate(trial, limit, keptIn(["offline", "underMinIsr", "stalled"], condition, trial));
}

/** A send that waits for too long fails, and a retry without idempotence is written again. */
export function missingRateForSends(condition: FailOn, trial: Trial): Lack | null {
  const { scenario } = trial;
  const defaults = { ...PRODUCER_DEFAULTS, ...clientDefaults(scenario, false).producer };
  const own = scenario.producers.map(({ config }) => ({ ...defaults, ...config }));
  const limits = (own.length > 0 ? own : [defaults]).map((config) => {
    const request = config["request.timeout.ms"];
    if (condition.of === "duplicate")
      return isIdempotent(config) || config.retries === 0 ? Infinity : request;
    return Math.min(config["delivery.timeout.ms"], (config.retries + 1) * request);
  });
  return missingRateForClients(condition, Math.min(...limits) * MILLISECOND, trial);
}

/** True for a condition whose figure grows with the time that a broker needs to copy its replicas. */
export function timesCopies(condition: FailOn): boolean {
  if (condition.of !== "health") return condition.of === "resync";
  return condition.measure === "under-replicated" || condition.measure === "under-min-isr";
}
