/** Finds the readers that go back into existing data, and those that would if it had records. */
import type { ExistingDataView } from "../../../observe/state/existing-data.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import { hasExistingData } from "../../../scenario/cluster/existing-data.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import type { Observers } from "../../../sim/index.ts";

/** Each name is that of a group, or of a consumer without one. */
export interface ExistingReaders {
  /** Those that had a position within the data. */
  readonly reading: ReadonlySet<string>;
  /** Those that lost their position, and were started after the data and not at the earliest offset. */
  readonly spared: ReadonlySet<string>;
}

export function watchExistingReaders(
  observers: Observers,
  existing: ExistingDataView,
  scenario: Scenario,
): ExistingReaders {
  const readers = { reading: new Set<string>(), spared: new Set<string>() };
  if (!hasExistingData(scenario)) return readers;
  const consumers = new Map(
    scenario.consumers
      .flatMap((consumer) => Array.from({ length: consumer.count }, () => consumer))
      .map((consumer, i) => [`c${i + 1}`, consumer]),
  );
  /** The readers and partitions that have had a position to lose. */
  const positioned = new Set<string>();
  const keptOf = (place: { topic: string; partition: number }): { from: number; to: number } => {
    const known = existing.of(place);
    const ends = [...(known?.held.keys() ?? [])].map((broker) => known?.endOn(broker) ?? 0);
    return { from: known?.deletedBelow ?? 0, to: Math.max(0, ...ends) };
  };
  observers.on("OffsetCommitAnswered", (commit) => {
    if (commit.errorCode !== ErrorCode.NONE) return;
    positioned.add(`${commit.group} ${commit.topic}-${commit.partition}`);
    if (commit.offset < keptOf(commit).to) readers.reading.add(commit.group);
  });
  observers.on("ConsumerReset", (reset) => {
    const consumer = consumers.get(reset.consumer);
    if (consumer === undefined) return;
    const reader = consumer.group ?? reset.consumer;
    const key = `${reader} ${reset.topic}-${reset.partition}`;
    const kept = keptOf(reset);
    if (reset.to < kept.to) readers.reading.add(reader);
    const isLost = reset.from < 0 && reset.strategy !== "latest" && positioned.has(key);
    if (isLost && Math.min(reset.to, kept.to) > kept.from) readers.spared.add(reader);
    // Until its first commit, a group that commits stands for one that has done so before the trial.
    if (consumer.group === undefined || consumer.commit === "never") positioned.add(key);
  });
  return readers;
}
