/** Tests metadata snapshots on voters and observers, without a controller. */
import { describe, expect, it } from "vitest";
import { Disk, type SimNode } from "../../../sim/index.ts";
import type { MetadataBatch, MetadataSnapshot } from "../../protocol/metadata-records.ts";
import { MetadataLog, metadataBatch } from "./metadata-log.ts";
import { TestQuorum } from "./testing/quorum.ts";

/** Takes a snapshot of everything delivered to a node. */
function take(quorum: TestQuorum, at: number): MetadataSnapshot {
  const committed = quorum.reported[at]?.committed ?? [];
  const last = committed.at(-1) as MetadataBatch;
  const records = committed.flatMap((batch) => batch.records);
  const { epoch, prefixHash } = last;
  const endOffset = last.baseOffset + last.records.length;
  const snapshot = { endOffset, epoch, records, prefixHash, timestamp: 0 };
  quorum.inProcess(at, () => quorum.rafts[at]?.writeSnapshot(snapshot));
  return snapshot;
}

describe("a node without any metadata gets its leader's snapshot [KRA-25]", () => {
  it.each(["a voter", "an observer"])("%s", (who) => {
    const quorum = new TestQuorum({ observers: 1 });
    const leader = quorum.leader();
    quorum.run(1);
    quorum.write(leader, "a");
    quorum.run(1);
    const snapshot = take(quorum, leader);
    quorum.write(leader, "b");
    quorum.run(1);
    const index = who === "a voter" ? (leader + 1) % 3 : 3;
    const node = quorum.nodes[index] as SimNode;
    quorum.world.kill(node);
    node.disk.wipe();
    quorum.world.start(node);
    quorum.run(5);
    expect(quorum.reported[index]?.loaded).toEqual([snapshot]);
    expect(quorum.names(index)).toEqual(["b"]);
    expect(quorum.rafts[index]?.logEndOffset).toBe(quorum.rafts[leader]?.logEndOffset);
    expect(quorum.facts.at(-1)?.kind === "QuorumNodeHalted").toBe(false);
  });
});

it("a starting node loads its own snapshot and then the rest of the log", () => {
  const quorum = new TestQuorum();
  const leader = quorum.leader();
  quorum.run(1);
  quorum.write(leader, "a");
  quorum.run(2);
  const other = (leader + 1) % 3;
  const snapshot = take(quorum, other);
  quorum.write(leader, "b");
  quorum.world.powerOff(quorum.nodes[other] as SimNode);
  quorum.world.start(quorum.nodes[other] as SimNode);
  quorum.run(4);
  expect(quorum.reported[other]?.loaded).toEqual([snapshot]);
  expect(quorum.names(other)).toEqual(["b"]);
});

it("old snapshots and the log below them are deleted, but never the latest [KRA-24]", () => {
  const config = { "metadata.max.retention.bytes": 1 };
  const quorum = new TestQuorum({ config });
  const leader = quorum.leader();
  quorum.run(1);
  take(quorum, leader);
  quorum.write(leader, "a");
  quorum.run(1);
  const latest = take(quorum, leader);
  quorum.run(60);
  const { disk } = quorum.nodes[leader] as SimNode;
  const kept = disk.list("metadata/").filter((path) => path.endsWith(".checkpoint"));
  expect(kept).toHaveLength(1);
  expect(kept[0]).toContain(`${String(latest.endOffset).padStart(20, "0")}-`);
});

describe("a log and its snapshots", () => {
  const directory = "metadata/";
  const record = { type: "NoOp" as const };
  const filled = (disk: Disk, epochs: readonly number[]) => {
    const log = new MetadataLog(disk, directory, []);
    for (const epoch of epochs) {
      log.append(
        metadataBatch({ baseOffset: log.endOffset, prefixHash: log.prefixHash }, epoch, [record]),
      );
    }
    return log;
  };
  const snapshot = (endOffset: number, epoch: number) => {
    return { endOffset, epoch, records: [record], prefixHash: endOffset, timestamp: 0 };
  };

  it("starts at a snapshot that is ahead of it, comparing epochs first [KRA-4]", () => {
    for (const [endOffset, epoch, start] of [
      [2, 3, 2],
      [9, 2, 9],
      [2, 2, 0],
      [9, 1, 0],
    ] as const) {
      const disk = new Disk();
      filled(disk, [1, 2, 2]).snapshots.add(snapshot(endOffset, epoch));
      const log = new MetadataLog(disk, directory, []);
      expect([log.startOffset, log.endOffset]).toEqual([start, start || 3]);
      expect(log.lastEpoch).toBe(Math.max(epoch, 2));
    }
  });

  it("continues after a snapshot on each restart", () => {
    const disk = new Disk();
    const log = filled(disk, [1, 1]);
    log.snapshots.add(snapshot(7, 2));
    expect(log.beginAtLatestSnapshot()).toBe(true);
    log.append(metadataBatch({ baseOffset: 7, prefixHash: log.prefixHash }, 2, [record, record]));
    const again = new MetadataLog(disk, directory, []);
    expect([again.startOffset, again.endOffset, again.lastEpoch]).toEqual([7, 9, 2]);
    again.truncateTo(7);
    expect([again.endOffset, again.lastEpoch, again.prefixHash]).toEqual([7, 2, 7]);
  });
});
