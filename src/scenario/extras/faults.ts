/** Extras with faults that a nemesis rarely injects, or only on request. */
import { scaleOf } from "../cluster/timeouts.ts";
import type { Fields } from "../fields.ts";
import type { Extras, Host } from "./extra.ts";

/** With fast timeouts, a rebalance then times out well before a member's session. */
const SHORT_POLL_INTERVAL = 1_200;

/** Each returns a fault for one broker. */
const FAULTS: readonly ((trial: Host, target: string) => Fields)[] = [
  (_, target) => ({ "half-open": target }),
  (trial, target) => ({ "disk-hang": target, for: trial.span(300, 3_500) }),
  (trial, target) => ({ "disk-stall": target, for: trial.span(300, 3_500) }),
  (trial, target) => ({ "disk-full": target, for: trial.span(300, 2_000) }),
  (trial, target) => ({ slow: target, by: `${trial.pick(1, 5)}ms`, for: trial.span(500, 3_000) }),
  (trial, target) => ({
    "slow-recovery": target,
    by: trial.span(300, 2_000),
    for: trial.span(1_000, 4_000),
  }),
  (trial, target) => ({
    "new-address": target,
    down: trial.span(100, 600),
    old: trial.pick("silent", "reused"),
    stale: trial.pick("all", "clients", "brokers"),
    for: trial.span(1_000, 3_000),
  }),
  (trial, target) => ({
    capacity: target,
    direction: trial.pick("in", "out", "both"),
    bytesPerSecond: trial.pick(2_000, 10_000),
    for: trial.span(500, 3_000),
  }),
  (trial) => ({
    swizzle: "half(servers)",
    by: trial.span(100, 1_000),
    for: trial.span(1_000, 3_000),
  }),
  () => ({ "rolling-restart": "brokers" }),
];

export const FAULT_EXTRAS: Extras = {
  "rare-faults": {
    oneIn: 4,
    description:
      "Two faults such as a hung or full disk, a slow recovery, a new address, half-open connections or a rolling restart",
    applies: ({ isOpenEnded }) => isOpenEnded,
    add(trial) {
      for (const fault of trial.sample(FAULTS, 2)) {
        const target = trial.pick("any(brokers)", `leader(${trial.topic.name}-0)`);
        trial.fault(trial.sometime(), fault(trial, target));
      }
    },
  },
  "lost-sync": {
    oneIn: 8,
    description:
      "A classic group loses its SyncGroup requests for longer than a short `max.poll.interval.ms`",
    applies: ({ isOpenEnded, scenario }) =>
      isOpenEnded &&
      scenario.consumers.some(
        ({ group, count, config }) => group && count > 0 && config["group.protocol"] !== "consumer",
      ),
    add(trial) {
      const interval = SHORT_POLL_INTERVAL * scaleOf(trial.scenario.timeouts);
      trial.setClients("consumers", () => ({ "max.poll.interval.ms": interval }));
      const lost = { "drop-messages": "brokers", type: "SyncGroup.request" };
      trial.fault(0, { ...lost, for: trial.span(2_500, 4_000) });
    },
  },
};
