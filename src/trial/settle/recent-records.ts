/**
 * A consumer with `auto.offset.reset=by_duration` has no position until one of its lookups finds a recent
 * record [CL4-5]. A single record can grow too old between two lookups, so the recovery probe keeps writing.
 */
import type { Producer, TopicPartition } from "../../model/clients/api.ts";
import type { ProducerConfig } from "../../model/clients/config.ts";
import {
  BY_DURATION,
  type ResetStrategy,
  timestampOf,
} from "../../model/clients/consumer/reset-strategy.ts";
import { createProducer } from "../../model/clients/producer/producer.ts";
import { stringSerializer } from "../../model/clients/serializers.ts";
import { TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { MILLISECOND, type Micros, type ProcessContext } from "../../sim/index.ts";
import type { ClientParts } from "../assemble/clients.ts";

/** With a shorter duration, a record may be too old by the time it is committed. */
const SHORTEST_DURATION: Micros = 200 * MILLISECOND;

/** The shortest duration by which a member of the group resets, or Infinity if none does. */
function resetDuration({ consumers }: Scenario, group: string): Micros {
  const now = Number.MAX_SAFE_INTEGER;
  const durations = consumers
    .filter((one) => one.group === group && one.count > 0)
    .map(({ config }) => String(config["auto.offset.reset"]))
    .filter((strategy) => BY_DURATION.test(strategy))
    .map((strategy) => now - timestampOf(strategy as ResetStrategy, now));
  return Math.min(...durations) * MILLISECOND;
}

/** The groups for which the probe cannot write a record that is recent enough. */
export function groupsBeyondProbe(scenario: Scenario): string[] {
  const groups = new Set(scenario.consumers.flatMap(({ group }) => group ?? []));
  return [...groups].filter((group) => resetDuration(scenario, group) < SHORTEST_DURATION);
}

/** Writes to the partitions that `unread` returns, often enough for any reset of the group to find a record. */
export function writeRecentRecords(
  context: ProcessContext,
  { cluster: { addresses }, scenario, replaced }: ClientParts,
  group: string,
  unread: () => readonly TopicPartition[],
): void {
  const interval = resetDuration(scenario, group) / 2;
  if (interval === Infinity) return;
  const clientId = `newcomer for ${group}`;
  const config = TIMEOUTS[scenario.timeouts].producer as Partial<ProducerConfig>;
  const serializers = { keySerializer: stringSerializer, valueSerializer: stringSerializer };
  let producer: Producer<string, string> | undefined;
  let count = 0;
  const write = (): void => {
    const places = unread();
    if (places.length === 0) return;
    producer ??= createProducer({ context, clientId, addresses, config, replaced, ...serializers });
    for (const { topic, partition } of places) {
      const value = `${clientId}:${count++}`;
      producer.send({ topic, partition, key: value, value });
    }
    context.after(interval, write);
  };
  context.after(interval, write);
}
