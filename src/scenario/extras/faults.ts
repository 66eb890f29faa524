/** An extra with the kinds of fault that a nemesis uses only on request. */
import type { Fields } from "../fields.ts";
import type { Extras, Host } from "./extra.ts";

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
};
