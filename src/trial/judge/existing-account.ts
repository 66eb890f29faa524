/**
 * Counts the existing data that the final leaders lack, and finds the cause of each part. A loss without a
 * cause is a violation, as it is for a record that was acknowledged with acks=all.
 */

import { catalogueEntry } from "../../checks/catalogue.ts";
import { DELETED_UNREAD } from "../../checks/causes/consumers/deleted-unread.ts";
import { UNREADABLE_BATCH } from "../../checks/causes/disks/unreadable-batch.ts";
import { type Finding, type PublicFinding, toPublic } from "../../checks/finding.ts";
import { STALLED } from "../../checks/waivers/groups-of-checks.ts";
import type { Outside } from "../../checks/waivers/waivers.ts";
import { isInternal } from "../../model/protocol/internal-topics.ts";
import {
  type ExistingPartition,
  type OffsetRange,
  without,
} from "../../observe/state/existing-data.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { bytesBetween, existingEnd } from "../../protocol/existing-data.ts";
import type { RecordBatch } from "../../protocol/records.ts";
import { formatSize } from "../../util/format-size.ts";
import { listOf } from "../../util/maps.ts";
import type { Assembly } from "../assembly.ts";
import {
  type ExistingLoss,
  type ExistingOutcome,
  type ExistingSkip,
  sumOfLosses,
} from "../outcome/existing-outcome.ts";
import { causeOf, isLoss } from "./losses.ts";
import type { HarmCause } from "./lost-records.ts";

type Parts = Pick<Assembly, "cluster" | "final" | "recorder" | "reporter">;

/** A range with one fate. Lost ones have the finding that states the loss. */
interface Part extends ExistingLoss {
  readonly finding?: Finding;
  readonly waiver?: Outside | null;
}

const DELETED: HarmCause = {
  name: DELETED_UNREAD.name,
  status: "expected",
  reason: DELETED_UNREAD.reason,
};

export class ExistingAccount {
  readonly #parts: Parts;
  readonly #damaged: readonly Part[];

  /** Call it when the trial has ended. */
  constructor(parts: Parts) {
    this.#parts = parts;
    this.#damaged = parts.cluster.view.existing.partitions.flatMap((one) => this.#damageIn(one));
  }

  /** Reports the losses whose cause no check has reported, so that the status agrees with the account. */
  report(): void {
    const { reporter } = this.#parts;
    const { found } = reporter;
    for (const { finding, waiver = null } of this.#damaged) {
      if (finding === undefined) continue;
      const isKnown = waiver === null ? this.#violationOf(finding) : found.hasCause(waiver);
      if (!isKnown) reporter.report(finding, waiver);
    }
  }

  /** Returns undefined if no topic had existing data. */
  outcome(): ExistingOutcome | undefined {
    const { partitions } = this.#parts.cluster.view.existing;
    if (partitions.length === 0) return undefined;
    const losses = this.#damaged.reduce<ExistingLoss[]>(joinAlike, []);
    const skips = partitions.flatMap((one) => this.#skipsIn(one));
    const sum = (bytesOf: (one: ExistingPartition) => number): number =>
      partitions.reduce((all, one) => all + bytesOf(one), 0);
    return {
      bytes: sum(({ data }) => data.bytes),
      deleted: sum(({ data, deletedBelow }) => bytesBetween(data, 0, deletedBelow)),
      ...sumOfLosses(losses),
      losses,
      ...(skips.length > 0 && { skips }),
    };
  }

  /** A member that restarts before its group has committed is reset again, which counts once. */
  #skipsIn(known: ExistingPartition): ExistingSkip[] {
    const { topic, partition, data, skips, deletedBelow } = known;
    const { clients } = this.#parts.recorder;
    const passed = new Map<string, OffsetRange[]>();
    return skips.flatMap(({ consumer, at, ...range }) => {
      const client = clients.find(({ name }) => name === consumer)?.group ?? consumer;
      const earlier = listOf(passed, client);
      const fresh = subtract([range], earlier);
      earlier.push(range);
      return fresh.map(({ from, to }) => ({
        client,
        partition: `${topic}-${partition}`,
        bytes: bytesBetween(data, from, to),
        offsets: [from, to - 1] as const,
        at,
        cause: range.from < deletedBelow ? DELETED : null,
      }));
    });
  }

  #damageIn(known: ExistingPartition): Part[] {
    const { cluster, final } = this.#parts;
    const { topic, partition, data, deletedBelow, held } = known;
    const { newestLeader, assignment, state } = cluster.view.partition(topic, partition);
    const leader = newestLeader?.broker ?? -1;
    const owed = without([{ from: 0, to: existingEnd(data) }], 0, deletedBelow);
    // Another replica may yet lead a partition that could not be read.
    // The final reads leave out the internal topics.
    const isRead = isInternal(topic)
      ? state?.leader === leader
      : !final.stoppedBefore(topic, partition, Math.max(0, known.endOn(leader) - 1));
    const holders = isRead
      ? [leader]
      : cluster.view.lost.survivorsAmong([leader, ...(assignment?.replicas ?? [])]);
    const lost = subtract(
      owed,
      holders.flatMap((broker) => held.get(broker) ?? []),
    );
    const kept = subtract(owed, lost);
    const corrupt = this.#corruptOn(leader, known).filter(({ from }) =>
      kept.some((range) => range.from <= from && from < range.to),
    );
    const rot = cluster.waivers?.documented(UNREADABLE_BATCH.name, "");
    const unreadable =
      isRead || !final.hasEnded
        ? corrupt.map((range) => this.#part(known, range, "unreadable", rot ? causeOf(rot) : null))
        : kept.map((range) => this.#part(known, range, "unreadable", this.#stallOf(known)));
    return [...lost.flatMap((range) => this.#lostParts(known, range, leader)), ...unreadable];
  }

  #part(
    { topic, partition, data }: ExistingPartition,
    { from, to }: OffsetRange,
    figure: ExistingLoss["figure"],
    cause: HarmCause | null,
  ): ExistingLoss {
    const bytes = bytesBetween(data, from, to);
    const { now: at } = this.#parts.cluster.world;
    return { topic, partition, figure, bytes, offsets: [from, to - 1], at, cause };
  }

  /** Divides a lost range where the committed log was divided, because each part may have its own cause. */
  #lostParts(known: ExistingPartition, { from, to }: OffsetRange, leader: number): Part[] {
    const { invariants, waivers, world } = this.#parts.cluster;
    // A deletion ends the waivers of its topic, so an earlier loss is judged as of then.
    const { topic, partition, data, topicDeletedAt: judgedAt = world.now } = known;
    const losses = invariants?.shadow.partition(topic, partition).losses ?? [];
    const ranges = losses.flatMap(({ batches, at }) =>
      batches.filter(({ existing }) => existing).map((batch) => ({ ...rangeOf(batch), at })),
    );
    const inside = ranges.flatMap((one) => [one.from, one.to]).filter((at) => from < at && at < to);
    const starts = [...new Set([from, ...inside])].sort((a, b) => a - b);
    return starts.map((start, i): Part => {
      const end = starts[i + 1] ?? to;
      const at = ranges.findLast((one) => one.from <= start && start < one.to)?.at ?? judgedAt;
      const size = formatSize(bytesBetween(data, start, end));
      const finding: Finding = {
        check: "NoAcknowledgedWriteLost",
        description: catalogueEntry("NoAcknowledgedWriteLost")?.description ?? "",
        observed: `${size} of existing data, at offsets ${start} to ${end - 1} of ${topic}-${partition}, is not in the final log`,
        ...{ at: judgedAt, topic, partition, offset: start, writtenIn: 0, brokers: [leader] },
        excusedAs: "unseen",
      };
      const waiver = waivers?.outside(finding) ?? null;
      const cause = causeOf(waiver ?? this.#violationOf(finding) ?? toPublic(finding));
      const range = { from: start, to: end };
      return { ...this.#part(known, range, "lost", cause), at, finding, waiver };
    });
  }

  #violationOf({ topic, partition, offset = 0 }: Finding): PublicFinding | undefined {
    return this.#parts.reporter.found.violations.find(
      (one) =>
        isLoss(one) &&
        one.topic === topic &&
        one.partition === partition &&
        (one.offset ?? 0) <= offset,
    );
  }

  #stallOf({ topic, partition }: ExistingPartition): HarmCause | null {
    const { violations, outside } = this.#parts.reporter.found;
    const stalls = [...violations, ...outside].filter(({ check }) =>
      STALLED.some((one) => one === check),
    );
    const stall =
      stalls.find((one) => one.topic === topic && one.partition === partition) ?? stalls[0];
    return stall === undefined ? null : causeOf(stall);
  }

  /** No reader may ever get to a batch with bit rot, so this looks at the leader's files. */
  #corruptOn(leader: number, { topic, partition, rootOn }: ExistingPartition): OffsetRange[] {
    const node = this.#parts.cluster.brokers.find(({ name }) => name === brokerName(leader));
    const paths = node?.disk.list(`${rootOn.get(leader)}${topic}-${partition}/`) ?? [];
    return paths
      .filter((path) => path.endsWith(".log"))
      .flatMap((path) => {
        const file = node?.disk.appendFile<RecordBatch>(path);
        const corrupt: OffsetRange[] = [];
        for (let i = file?.intactLength ?? 0; file !== undefined && i < file.length; i++) {
          const { existing, baseOffset: from } = file.get(i);
          if (existing !== undefined && !file.intact(i)) corrupt.push({ from, to: from + 1 });
        }
        return corrupt;
      });
  }
}

function rangeOf({ baseOffset, lastOffsetDelta }: RecordBatch): OffsetRange {
  return { from: baseOffset, to: baseOffset + lastOffsetDelta + 1 };
}

function subtract(
  ranges: readonly OffsetRange[],
  others: readonly OffsetRange[],
): readonly OffsetRange[] {
  return others.reduce((rest, { from, to }) => without(rest, from, to), ranges);
}

/** Adds a part to the last loss if it continues that, for the same cause. */
function joinAlike(
  losses: ExistingLoss[],
  { finding: _, waiver: __, ...part }: Part,
): ExistingLoss[] {
  const last = losses.at(-1);
  const keyOf = ({ topic, partition, figure, cause }: ExistingLoss): string =>
    `${topic} ${partition} ${figure} ${cause?.name}`;
  if (last === undefined || keyOf(last) !== keyOf(part) || last.offsets[1] + 1 !== part.offsets[0])
    losses.push(part);
  else {
    const offsets = [last.offsets[0], part.offsets[1]] as const;
    const at = Math.min(last.at, part.at);
    losses[losses.length - 1] = { ...last, bytes: last.bytes + part.bytes, offsets, at };
  }
  return losses;
}
