/** A producer that may retry gives up on a record only when one of its timeouts has passed. */

import { effectsOf } from "../../faults/plan.ts";
import { FunctionCode, Type } from "../../observe/history/table.ts";
import { formatTime, MILLISECOND, type Micros } from "../../sim/index.ts";
import { getOrCreate } from "../../util/maps.ts";
import {
  partitionNameOf,
  partitionOfKey,
  topicOfKey,
} from "../outcome/records/topic-incarnations.ts";
import { briefly } from "../phrases.ts";
import { CAUSED_BY_SETTINGS } from "../settle/stuck.ts";
import { producersOf } from "./allowances.ts";
import type { Breach, Promised } from "./promise.ts";

/** No retry helps if the producer is gone, or if a setting forbids the record. */
const FINAL_ERRORS: readonly string[] = [
  "CLIENT_CRASHED",
  "STORED_IN_ANOTHER_LIFE",
  "INVALID_RECORD",
  ...Object.keys(CAUSED_BY_SETTINGS),
];

export const earlyFailures: Promised = ({ scenario, ops, clients, faults, end }, except) => {
  const producers = producersOf(scenario);
  for (const [name, config] of producers) {
    const retriesLast =
      config.retries * config["retry.backoff.ms"] > 2 * config["delivery.timeout.ms"];
    const drifts = faults.some(
      ({ fault, targets }) => effectsOf(fault).clock?.driftPpm && targets.includes(name),
    );
    if (retriesLast && !drifts) continue;
    producers.delete(name);
    except("the sends of a producer with few retries or a drifting clock");
  }
  const names = ops.processes.map(
    (process) =>
      clients.find(({ first, count }) => process >= first && process < first + count)?.name,
  );
  /** By producer and partition: when each open send began, oldest first. */
  const queues = new Map<string, Map<number, Micros>>();
  /** The timeout runs from a batch's first record, which may be any that was still open. */
  const batchedAt: Micros[] = [];
  const hasPartitioner = scenario.producers.some(({ partitioner }) => partitioner !== undefined);
  const breaches = new Map<string, Breach>();
  for (let position = 0; position < ops.length; position++) {
    const process = ops.process[position] as number;
    const name = names[process] ?? "";
    const config = producers.get(name);
    if (config === undefined || ops.functionAt(position) !== FunctionCode.Send) continue;
    const [type, at] = [ops.typeAt(position), ops.time[position] as Micros];
    const value = ops.rowValue[ops.rowStart(position)] as number;
    const key = ops.keys[ops.values.keys[value] as number] as string;
    const queue = getOrCreate(queues, `${name} ${partitionNameOf(key)}`, () => new Map());
    if (type === Type.Invoke) {
      batchedAt[process] = queue.set(process, at).values().next().value as Micros;
      continue;
    }
    queue.delete(process);
    if (type === Type.Ok || at >= end || breaches.has(name)) continue;
    const error = ops.extrasAt(position)?.error;
    if (error === undefined || FINAL_ERRORS.includes(error)) continue;
    // If the client chooses the partition, the history has a send only once it has stopped blocking.
    if (hasPartitioner && type === Type.Fail && error === "TIMEOUT") continue;
    const mayHaveBlocked =
      type === Type.Fail && config["max.block.ms"] < config["delivery.timeout.ms"];
    const setting = mayHaveBlocked ? "max.block.ms" : "delivery.timeout.ms";
    const waited = at - (batchedAt[process] as Micros);
    if (waited >= config[setting] * MILLISECOND) continue;
    breaches.set(name, {
      at,
      topic: topicOfKey(key),
      partition: partitionOfKey(key),
      observed: `a send of ${name} to ${partitionNameOf(key)} failed with ${error} at ${formatTime(at)}, after at most ${briefly(waited)} (${setting}=${config[setting]})`,
    });
  }
  return [...breaches.values()];
};
