/**
 * Reads the segment files of the brokers that survive a trial, and counts from them and from the clients'
 * history alone. It shares no state with src/checks or src/trial.
 */
import type { RecordBatch } from "../../src/protocol/records.ts";
import type { SimNode } from "../../src/sim/index.ts";
import type { TrialResult } from "../../src/trial/result.ts";
import type { Trial } from "../../src/trial/trial.ts";

export interface DiskReading {
  /** Each record is named as `partition value`. */
  readonly lost: string[];
  readonly unreadable: string[];
  /** The values that a broker has in a partition. */
  valuesOn(broker: string, partition: string): Set<string | null>;
}

function valuesIn({ disk }: SimNode, partition: string): Set<string | null> {
  const values = new Set<string | null>();
  const isSegment = (path: string): boolean =>
    `/${path}`.includes(`/${partition}/`) && path.endsWith(".log");
  for (const path of disk.list("").filter(isSegment)) {
    const file = disk.appendFile<RecordBatch>(path);
    for (let i = 0; i < file.intactLength; i++)
      for (const { value } of file.get(i).records) values.add(value);
  }
  return values;
}

export function readSurvivingDisks({ world }: Trial, { plan, history }: TrialResult): DiskReading {
  const gone = plan.faults.flatMap(({ isPermanent, target }) => (isPermanent ? target : []));
  const survivors = world.nodesOf("broker").filter(({ name }) => !gone.includes(name));
  const read = new Map<string, Set<string | null>>();
  const valuesOn = (broker: string, partition: string): Set<string | null> => {
    const key = `${broker} ${partition}`;
    if (!read.has(key)) read.set(key, valuesIn(world.nodeNamed(broker) as SimNode, partition));
    return read.get(key) as Set<string | null>;
  };
  const acknowledged: { key: string; value: string }[] = [];
  const readBack = new Set<string>();
  for (const op of history.filter(({ type }) => type === "ok")) {
    for (const micro of op.value) {
      if (micro.f === "send") acknowledged.push(micro);
      else if (op.final)
        for (const { key, value } of micro.records) readBack.add(`${key} ${value}`);
    }
  }
  const reading = { lost: [] as string[], unreadable: [] as string[], valuesOn };
  for (const { key, value } of acknowledged) {
    const name = `${key} ${value}`;
    if (!survivors.some((broker) => valuesOn(broker.name, key).has(value))) reading.lost.push(name);
    else if (!readBack.has(name)) reading.unreadable.push(name);
  }
  return reading;
}
