import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../protocol/errors.ts";
import { LogWorld, letters, pairs } from "./testing/log-world.ts";

/** Appends single letters. */
function write(world: LogWorld, text: string): void {
  for (const letter of text) {
    world.log.appendAsLeader(letters(letter, { timestamp: world.context.wallMillis() }), 0);
  }
}

function loaded(world: LogWorld) {
  return world.facts.findLast(({ kind }) => kind === "LogLoaded");
}

describe("loading", () => {
  it("finds everything after a kill [MOD-2]", () => {
    const world = new LogWorld();
    write(world, "abc");
    const { prefixHash } = world.log;
    world.kill();
    expect(world.manager.clean).toBe(false);
    expect(loaded(world)).toMatchObject({ logEndOffset: 3, prefixHash, droppedBatches: 0 });
    expect(world.read(0)).toBe("abc");
  });

  it("silently loses unflushed records in a power loss [LOG-31]", () => {
    const world = new LogWorld();
    world.node.disk.tearing = false;
    write(world, "abcdefghijklmnopqrstuvwxyz");
    world.powerLoss();
    const end = world.log.logEndOffset;
    expect(end).toBeLessThan(26);
    expect(world.read(0)).toBe("abcdefghijklmnopqrstuvwxyz".slice(0, end));
  });

  it("truncates at a torn batch and drops the later segments [LOG-30]", () => {
    const world = new LogWorld({ "segment.bytes": "250" });
    write(world, "abcdefgh");
    const segments = world.log.segments.length;
    expect(segments).toBeGreaterThan(2);
    world.log.segments[0]!.file.damage(1);
    world.kill();
    expect(world.read(0)).toBe("a");
    expect(loaded(world)).toMatchObject({ logEndOffset: 1, droppedBatches: 7 });
    expect(world.node.disk.list("logs/t-0/").filter((p) => p.endsWith(".log"))).toHaveLength(1);
  });

  it("accepts records of an earlier epoch in which it led again with a shorter log [EPO-1]", () => {
    const world = new LogWorld();
    write(world, "ab");
    const { log } = world;
    log.epochs.assign(1, 2);
    log.appendAsFollower({ ...letters("c"), baseOffset: 2, partitionLeaderEpoch: 0 }, 2);
    log.appendAsFollower({ ...letters("d"), baseOffset: 3, partitionLeaderEpoch: 1 }, 2);
    expect(world.read(0)).toBe("abcd");
    // As in Kafka, the earlier epoch's original start is forgotten.
    expect(log.epochs.entries).toEqual([
      { epoch: 0, startOffset: 2 },
      { epoch: 1, startOffset: 3 },
    ]);
  });

  it("does not scan after a clean shutdown or below the recovery point [LOG-26, LOG-30]", () => {
    const world = new LogWorld();
    write(world, "abc");
    world.restart();
    expect(world.manager.clean).toBe(true);
    world.log.segments[0]!.file.damage(0);
    world.restart();
    expect(world.log.logEndOffset).toBe(3);
    expect(world.read(0)).toBe("!");
    world.log.segments[0]!.file.damage(2);
    world.restart();
    expect(loaded(world).holes).toBeUndefined();
    world.log.segments[0]!.file.damage(2, "torn");
    world.restart();
    expect(loaded(world)).toMatchObject({
      logEndOffset: 3,
      holes: [{ from: 2, to: 3, torn: true }],
    });
    // The marker is gone as soon as it was read.
    world.kill();
    expect(world.manager.clean).toBe(false);
  });

  it("makes everything durable on a clean shutdown [LOG-26, C-12]", () => {
    const world = new LogWorld();
    write(world, "abc");
    world.world.stop(world.node);
    world.run(100);
    expect(world.node.running).toBe(false);
    world.world.powerOff(world.node);
    world.world.start(world.node);
    expect(world.read(0)).toBe("abc");
  });

  it("keeps the high watermark of the checkpoint, within the log [REP-100, REP-101]", () => {
    const world = new LogWorld();
    write(world, "abc");
    world.log.setHighWatermark(2, true, 0);
    world.manager.checkpointHighWatermarks();
    world.log.setHighWatermark(3, true, 0);
    world.kill();
    expect(world.log.highWatermark).toBe(2);
  });

  it("drops epochs that start at the log end [LOG-30]", () => {
    const world = new LogWorld();
    write(world, "abc");
    world.log.epochs.assign(4, 3);
    world.kill();
    expect(world.log.epochs.latestEpoch).toBe(0);
  });

  it("starts empty with an empty disk [LOG-33]", () => {
    const world = new LogWorld();
    write(world, "abc");
    world.world.kill(world.node);
    world.node.disk.wipe();
    world.world.start(world.node);
    expect(world.manager.logs).toHaveLength(0);
    expect(world.manager.getOrCreate("t", 0, "topic-t", true)?.logEndOffset).toBe(0);
  });

  it("forgets a deleted log's checkpoints", () => {
    const world = new LogWorld();
    write(world, "abc");
    world.log.setHighWatermark(3, true, 0);
    world.manager.delete("t", 0);
    expect(world.node.disk.list("logs/t-0/")).toEqual([]);
    expect(world.manager.getOrCreate("t", 0, "other", true)?.highWatermark).toBe(0);
  });
});

describe("flushing", () => {
  it("flushes the old segment on a roll and moves the recovery point [LOG-21, LOG-25]", () => {
    const world = new LogWorld({ "segment.bytes": "250" });
    write(world, "abcd");
    const base = world.log.segments.at(-1)!.baseOffset;
    expect(world.log.flusher.recoveryPoint).toBe(0);
    world.run(10);
    expect(world.log.flusher.recoveryPoint).toBe(base);
    world.powerLoss();
    expect(world.log.logEndOffset).toBeGreaterThanOrEqual(base);
  });

  it("runs a task with interval 0 once, and the cleaner continuously", () => {
    const world = new LogWorld(
      {},
      { "log.flush.offset.checkpoint.interval.ms": 0, "log.cleaner.backoff.ms": 0 },
    );
    write(world, "abc");
    world.run(60_000);
    expect(world.log.logEndOffset).toBe(3);
  });

  it("applies flush.ms once, 30 s after the start, unless the task has an interval (known weakness) [LOG-27]", () => {
    const world = new LogWorld({ "flush.ms": "1000" });
    write(world, "abc");
    world.run(29_000);
    expect(world.log.flusher.recoveryPoint).toBe(0);
    world.run(1_100);
    expect(world.log.flusher.recoveryPoint).toBe(3);
    write(world, "de");
    world.run(600_000);
    expect(world.log.flusher.recoveryPoint).toBe(3);
  });

  it("flushes within flush.ms plus the scheduler interval [LOG-27]", () => {
    const interval = { "log.flush.scheduler.interval.ms": 2000, "log.initial.task.delay.ms": 0 };
    const world = new LogWorld({ "flush.ms": "3000" }, interval);
    write(world, "a");
    world.run(3_900);
    expect(world.log.flusher.recoveryPoint).toBe(0);
    world.run(200);
    expect(world.log.flusher.recoveryPoint).toBe(1);
    write(world, "b");
    world.run(3_800);
    expect(world.log.flusher.recoveryPoint).toBe(1);
    world.run(200);
    expect(world.log.flusher.recoveryPoint).toBe(2);
  });

  it("ignores a flush that overlaps a truncation [LOG-25]", () => {
    const world = new LogWorld();
    write(world, "abc");
    let done = false;
    world.log.flusher.flush(3, () => {
      done = true;
    });
    world.log.truncateTo(1, "divergence", 1);
    write(world, "xy");
    world.run(10);
    expect(done).toBe(true);
    expect(world.log.flusher.recoveryPoint).toBe(0);
  });
});

describe("appending", () => {
  it("rejects a batch that is larger than a segment [LOG-10]", () => {
    const world = new LogWorld({ "segment.bytes": "90" });
    const append = (text: string) => world.log.appendAsLeader(pairs(text), 0).errorCode;
    expect(append("a=1")).toBe(ErrorCode.NONE);
    expect(append("a=1 b=2 c=3")).toBe(ErrorCode.RECORD_LIST_TOO_LARGE);
    expect(world.log.logEndOffset).toBe(1);
  });

  it("rolls compacted logs after max.compaction.lag.ms, too [LOG-20]", () => {
    const segments = (policy: string) => {
      const world = new LogWorld({ "cleanup.policy": policy, "max.compaction.lag.ms": "5000" });
      for (const timestamp of [0, 5_000, 5_001]) {
        world.log.appendAsLeader(pairs("a=1", { timestamp }), 0);
      }
      return world.log.segments.map(({ baseOffset }) => baseOffset);
    };
    expect(segments("delete")).toEqual([0]);
    expect(segments("compact")).toEqual([0, 2]);
    expect(segments("compact,delete")).toEqual([0, 2]);
  });
});

describe("retention", () => {
  const CHECK = 300_000;

  it("is applied to compacted logs by the cleaner, and not at all without it [LOG-42]", () => {
    const left = (enabled: boolean) => {
      const world = new LogWorld(
        { "cleanup.policy": "compact,delete", "retention.ms": "10000" },
        { "log.cleaner.enable": enabled },
      );
      world.log.appendAsLeader(pairs("a=1"), 0);
      world.log.setHighWatermark(1, true, 0);
      world.run(15_100);
      const soon = world.log.logStartOffset;
      world.run(CHECK * 2);
      return [soon, world.log.logStartOffset];
    };
    expect(left(true)).toEqual([1, 1]);
    expect(left(false)).toEqual([0, 0]);
  });

  it("deletes old segments below the high watermark, by time [LOG-40, LOG-41]", () => {
    const world = new LogWorld({ "segment.bytes": "250", "retention.ms": "60000" });
    write(world, "abcdefgh");
    const bases = world.log.segments.map(({ baseOffset }) => baseOffset);
    world.log.setHighWatermark(bases[2]!, true, 0);
    const hash = world.log.prefixHashAt(bases[2]!);
    world.run(CHECK * 2);
    expect(world.log.logStartOffset).toBe(bases[2]);
    expect(world.log.logEndOffset).toBe(8);
    expect(world.log.prefixHashAt(bases[2]!)).toBe(hash);
    // The running hash survives a restart.
    const end = world.log.prefixHash;
    world.kill();
    expect(world.log.logStartOffset).toBe(bases[2]);
    expect(world.log.prefixHash).toBe(end);
  });

  it("rolls an empty segment when all records expire [LOG-40]", () => {
    const world = new LogWorld({ "retention.ms": "60000" });
    write(world, "abc");
    world.log.setHighWatermark(3, true, 0);
    const { prefixHash } = world.log;
    world.run(CHECK * 2);
    expect(world.log.segments).toHaveLength(1);
    expect([world.log.logStartOffset, world.log.logEndOffset]).toEqual([3, 3]);
    world.restart();
    expect([world.log.logStartOffset, world.log.logEndOffset]).toEqual([3, 3]);
    expect(world.log.prefixHash).toBe(prefixHash);
    write(world, "d");
    expect(world.read(3)).toBe("d");
  });

  it("loses all producer state after a restart (known weakness) [PID-11, PID-13]", () => {
    const world = new LogWorld({ "retention.ms": "60000" });
    const append = (baseSequence: number) =>
      world.log.appendAsLeader(letters("a", { producerId: 9, baseSequence }), 0).errorCode;
    expect([append(0), append(1)]).toEqual([ErrorCode.NONE, ErrorCode.NONE]);
    world.log.setHighWatermark(2, true, 0);
    world.run(CHECK * 2);
    expect(world.log.logStartOffset).toBe(2);
    expect(append(7)).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    world.restart();
    expect([append(7), append(1)]).toEqual([0, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER]);
  });

  it("leaves no log start checkpoint that outlives a truncation [LOG-32, REP-88]", () => {
    const world = new LogWorld({ "retention.ms": "60000" });
    write(world, "abc");
    world.log.setHighWatermark(3, true, 0);
    world.run(CHECK * 2);
    expect(world.log.logStartOffset).toBe(3);
    // The leader starts over at a lower offset, and so does this follower.
    world.log.truncateTo(0, "divergence", 1);
    write(world, "xy");
    world.kill();
    expect([world.log.logStartOffset, world.log.logEndOffset]).toEqual([0, 2]);
    expect(world.read(0)).toBe("xy");
  });

  it("keeps a log start inside a segment [LOG-32]", () => {
    const world = new LogWorld();
    write(world, "abc");
    world.log.setHighWatermark(3, true, 0);
    world.log.advanceLogStart(2, "leader");
    world.run(CHECK);
    world.kill();
    expect([world.log.logStartOffset, world.log.logEndOffset]).toEqual([2, 3]);
  });

  it("enforces retention.bytes [LOG-40]", () => {
    const world = new LogWorld({ "segment.bytes": "250", "retention.bytes": "500" });
    write(world, "abcdefghijkl");
    world.log.setHighWatermark(12, true, 0);
    const before = world.log.sizeInBytes;
    world.run(CHECK * 2);
    expect(world.log.sizeInBytes).toBeLessThan(before);
    expect(world.log.sizeInBytes).toBeGreaterThanOrEqual(500);
  });

  it("deletes segments below a log start that the leader moved [LOG-40 (a), LOG-42]", () => {
    const world = new LogWorld({
      "segment.bytes": "250",
      "cleanup.policy": "compact",
      "retention.ms": "1",
    });
    for (const key of "abcdefgh") {
      const batch = letters(key);
      world.log.appendAsLeader({ ...batch, records: [{ ...batch.records[0]!, key }] }, 0);
    }
    const base = world.log.segments[1]!.baseOffset;
    world.log.setHighWatermark(8, true, 0);
    world.log.advanceLogStart(base, "leader");
    world.run(CHECK * 2);
    expect(world.log.segments[0]!.baseOffset).toBe(base);
  });
});

describe("log directories", () => {
  it("halts the broker when its only directory fails a write [MOD-1, LOG-26]", () => {
    const world = new LogWorld();
    write(world, "abc");
    world.node.disk.failing = true;
    world.manager.checkpointHighWatermarks();
    expect(world.manager.offline).toBe(true);
    world.run(1);
    expect(world.node.running).toBe(false);
    const failed = world.facts.filter(({ kind }) => kind === "LogDirectoryFailed");
    expect(failed).toEqual([
      { kind: "LogDirectoryFailed", broker: 1, directory: "logs", remaining: 0 },
    ]);
    // It cannot start until the disk works again, but no data is lost.
    world.world.start(world.node);
    world.run(1);
    expect(world.node.running).toBe(false);
    world.node.disk.failing = false;
    world.world.start(world.node);
    world.run(1);
    expect(world.node.running).toBe(true);
    expect(world.read(0)).toBe("abc");
  });

  it("continues with the others, and does not re-create a log that may be in the failed one [REP-10]", () => {
    const world = new LogWorld({}, { "log.dirs": "first,second" });
    const { disk } = world.node;
    write(world, "abc");
    // The directory with the fewest logs takes the next one.
    expect(world.manager.getOrCreate("t", 1, "topic-t", true)?.identity.home.root).toBe("second/");
    disk.failingPrefixes = ["first/"];
    world.manager.checkpointHighWatermarks();
    world.run(1);
    expect(world.node.running).toBe(true);
    expect(world.manager.getOrCreate("t", 0, "topic-t", false)).toBeNull();
    expect(world.manager.getOrCreate("t", 7, "topic-t", false)).toBeNull();
    expect(world.manager.getOrCreate("t", 7, "topic-t", true)?.identity.home.root).toBe("second/");
    expect(world.manager.logs.map(({ partition }) => partition)).toEqual([1, 7]);
    // It stays offline after a restart on the broken disk, and is intact after a repair.
    world.kill();
    expect(world.manager.get("t", 0)).toBeUndefined();
    disk.failingPrefixes = [];
    world.kill();
    expect(world.read(0)).toBe("abc");
  });
});
