/**
 * Focused trials of requests that ordinary clients rarely send. The scripts first run on a calm cluster,
 * where each response is checked. They then run again during faults, where the invariants check what they
 * cause.
 */

import { GROUP_SIZES } from "../../workloads/probes/scripts/full-groups.ts";
import { SCRIPT_NAMES } from "../../workloads/probes/scripts/index.ts";
import { needsKafka4 } from "../../workloads/probes/scripts/needs.ts";
import { PATIENCE_MS } from "../../workloads/probes/scripts/script.ts";
import type { Focus } from "./draft.ts";

/**
 * A response that never comes must count before the first fault. The scripts take up to five seconds, except
 * for `patterns`, which takes a fixed 13.
 */
const CALM_MS = 5_000 + PATIENCE_MS;

export const REQUESTS: Focus = {
  prepare(trial) {
    Object.assign(trial.config, {
      "offsets.topic.num.partitions": 1,
      "transaction.state.log.num.partitions": 1,
      "transaction.abort.timed.out.transaction.cleanup.interval.ms": 300,
      "offsets.commit.timeout.ms": 3_000,
      "log.initial.task.delay.ms": 200,
      "log.cleaner.backoff.ms": 200,
      ...(!trial.isReal && { "offset.metadata.max.bytes": trial.pick(100, 4_096) }),
      "group.max.size": GROUP_SIZES.classic,
      ...(trial.isKafka4 && {
        "group.consumer.assignment.interval.ms": 0,
        "group.consumer.max.size": GROUP_SIZES.consumer,
      }),
    });
    trial.topic("orders", 1);
    trial.producers.push({ rate: 1 });
    for (const probe of [...SCRIPT_NAMES, "log", "records", "coordinators"]) {
      if (trial.isKafka4 || !needsKafka4(probe)) trial.operate(trial.random.below(300), { probe });
    }
    trial.start = CALM_MS;
  },
};
