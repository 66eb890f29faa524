/**
 * Reads the segment files of the brokers that survive a trial, and counts from them and from the clients'
 * history. Only a partition's leader and ISR come from the metadata. It shares no state with src/checks or src/trial.
 */
import type { RecordBatch } from "../../src/protocol/records.ts";
import type { SimNode } from "../../src/sim/index.ts";
import type { TrialResult } from "../../src/trial/result.ts";
import type { Trial } from "../../src/trial/trial.ts";

export interface DiskReading {
  /** Each record is named as `partition value`. */
  readonly lost: string[];
  readonly unreadable: string[];
  /** How many batches of a partition's existing data only the lost brokers have, and how many survive. */
  existingOf(partition: string): { readonly lost: number; readonly kept: number };
  /** The values that a broker has in a partition. */
  valuesOn(broker: string, partition: string): Set<string | null>;
}

function* batchesIn({ disk }: SimNode, partition: string): Iterable<RecordBatch> {
  const isSegment = (path: string): boolean =>
    `/${path}`.includes(`/${partition}/`) && path.endsWith(".log");
  for (const path of disk.list("").filter(isSegment)) {
    const file = disk.appendFile<RecordBatch>(path);
    for (let i = 0; i < file.intactLength; i++) yield file.get(i);
  }
}

function valuesIn(broker: SimNode, partition: string): Set<string | null> {
  return new Set(
    [...batchesIn(broker, partition)].flatMap(({ records }) => records.map(({ value }) => value)),
  );
}

/** How many batches of existing data the best of some brokers has. */
function existingIn(brokers: readonly SimNode[], partition: string): number {
  const countOn = (broker: SimNode): number =>
    [...batchesIn(broker, partition)].reduce(
      (sum, batch) => sum + (batch.existing ? batch.lastOffsetDelta + 1 : 0),
      0,
    );
  return Math.max(0, ...brokers.map(countOn));
}

export function readSurvivingDisks(
  { world, roles }: Trial,
  { plan, history }: TrialResult,
): DiskReading {
  const gone = plan.faults.flatMap(({ isPermanent, target }) => (isPermanent ? target : []));
  const survivors = world.nodesOf("broker").filter(({ name }) => !gone.includes(name));
  const read = new Map<string, Set<string | null>>();
  const valuesOn = (broker: string, partition: string): Set<string | null> => {
    const key = `${broker} ${partition}`;
    if (!read.has(key)) read.set(key, valuesIn(world.nodeNamed(broker) as SimNode, partition));
    return read.get(key) as Set<string | null>;
  };
  // Without a quorum, a deposed leader never learns that it has to drop what its successor lacks.
  const holdersOf = (key: string): SimNode[] => {
    const [topic, index] = [key.replace(/-\d+$/, ""), Number(key.replace(/.*-/, ""))];
    const isLed = survivors.includes(roles.leader(topic, index) as SimNode);
    return survivors.filter((broker) => !isLed || roles.isr(topic, index).includes(broker));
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
  const existingOf: DiskReading["existingOf"] = (partition) => {
    const kept = existingIn(survivors, partition);
    return { lost: existingIn(world.nodesOf("broker"), partition) - kept, kept };
  };
  const reading = { existingOf, lost: [] as string[], unreadable: [] as string[], valuesOn };
  for (const { key, value } of acknowledged) {
    const name = `${key} ${value}`;
    if (!holdersOf(key).some((broker) => valuesOn(broker.name, key).has(value)))
      reading.lost.push(name);
    else if (!readBack.has(name)) reading.unreadable.push(name);
  }
  return reading;
}
