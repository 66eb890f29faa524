import { describe, expect, it } from "vitest";
import type { Finding } from "../finding.ts";
import { historyFinding, Stream } from "../testing/stream.ts";

const LOST = "NoCommittedRecordLost";

describe("unclean election [C-8]", () => {
  const story = (unclean: boolean) => {
    const stream = new Stream({ topic: { uncleanLeaderElection: unclean } }).committed("a");
    stream.isr(1, 1, [1]).lead(1, 1, [1]).write(1, "b").commit(1, 2).kill(1);
    return stream.isr(-1, 2, [1]).isr(2, 3, [2]).lead(2, 3, [2]);
  };

  it("waives the loss and the election if it is enabled", () => {
    const stream = story(true);
    for (const check of stream.caught)
      expect([check, stream.clause(check)]).toEqual([check, "C-8"]);
    expect(stream.caught).toContain(LOST);
    const finding = stream.findings.find(({ check }) => check === LOST)!;
    expect(stream.waivers.outside(finding)?.because).toMatch(/broker 2 .* at 0\.\d+s/);
  });

  it("follows the brokers' setting in a topic that the scenario does not declare", () => {
    const clause = (uncleanLeaderElection: boolean) => {
      const stream = new Stream({ topic: { name: "other" }, uncleanLeaderElection }).committed("a");
      return stream.isr(1, 1, [1]).isr(2, 2, [2]).clause("LeaderFromIsr");
    };
    expect([clause(true), clause(false)]).toEqual(["C-8", null]);
  });

  it("waives records that the elected replica lost while it was down", () => {
    const down = () => {
      const stream = new Stream({ topic: { uncleanLeaderElection: true } }).committed("a", "b");
      stream.isr(1, 1, [1]).lead(1, 1, [1]).powerOff(2).kill(1).isr(-1, 2, [1]).isr(2, 3, [2]);
      return stream.restart(2, 1).lead(2, 3, [2]).clause(LOST);
    };
    expect(down()).toBe("C-9");
  });

  it("waives nothing if it is disabled", () => {
    const stream = story(false);
    expect(stream.clause("LeaderFromIsr")).toBe(null);
    expect(stream.clause(LOST)).toBe(null);
  });

  it("does not waive a later loss with another cause", () => {
    const stream = story(true).write(2, "c").write(2, "d").fetch(3, 2).isr(2, 3, [2, 3]);
    stream.commit(2, 3).wait().truncate(2, 2).isr(2, 4, [2, 3]).lead(2, 4, [2, 3]);
    const finding = stream.findings.findLast(({ check }) => check === LOST)!;
    expect(finding.offset).toBe(2);
    expect(stream.clauseOf(finding)).toBe(null);
  });

  it("waives a loss by a leader that takes over after another has been elected [REP-121]", () => {
    const late = (unclean: boolean) => {
      const stream = new Stream({ topic: { uncleanLeaderElection: unclean } }).committed("a");
      stream.isr(1, 1, [1]).lead(1, 1, [1]).write(1, "b").commit(1, 2).kill(1).isr(-1, 2, [1]);
      return stream.isr(2, 3, [2]).isr(-1, 4, [2]).isr(3, 5, [3]).lead(2, 3, [2]).clause(LOST);
    };
    expect(late(true)).toBe("C-8");
    expect(late(false)).toBe(null);
  });

  it("waives records committed until the elected replica is reelected after a crash [REP-121]", () => {
    const again = (unclean: boolean, hadIt: boolean) => {
      const stream = new Stream({ topic: { uncleanLeaderElection: unclean } }).committed("a");
      stream.isr(1, 1, [1]).lead(1, 1, [1]).isr(-1, 2, [1]).isr(2, 3, [2]);
      if (hadIt) stream.lead(2, 3, [2]).write(2, "b").commit(2, 2);
      else stream.write(1, "b").commit(1, 2);
      return stream
        .kill(2)
        .isr(-1, 4, [2])
        .restart(2, 1)
        .isr(2, 5, [2])
        .lead(2, 5, [2])
        .clause(LOST);
    };
    expect(again(true, false)).toBe("C-8");
    expect(again(false, false)).toBe(null);
    expect(again(true, true)).toBe(null);
  });

  it("waives records that a previously elected leader commits after taking over late [REP-121]", () => {
    const late = (unclean: boolean) => {
      const stream = new Stream({ topic: { uncleanLeaderElection: unclean } }).committed("a");
      stream.write(3, "other").isr(1, 1, [1]).lead(1, 1, [1]).write(1, "b").commit(1, 2).kill(1);
      stream.isr(3, 2, [3]).isr(1, 3, [1]).lead(3, 2, [3]).commit(3, 2).restart(1, 2);
      stream.lead(1, 3, [1]);
      const { findings } = stream;
      const loss = findings.findLast(({ check }) => check === LOST) as Finding;
      expect(loss).toMatchObject({ record: "other", brokers: [1] });
      return stream.clauseOf(loss);
    };
    expect(late(true)).toBe("C-8");
    expect(late(false)).toBe(null);
  });

  it("waives records that the stale leader acknowledges alone [REP-121]", () => {
    const zombie = (unclean: boolean) => {
      const stream = new Stream({
        topic: { uncleanLeaderElection: unclean, minInsyncReplicas: 1 },
      });
      stream.committed("a").isr(1, 1, [1]).lead(1, 1, [1]).isr(-1, 2, [1]);
      stream.isr(2, 3, [2]).lead(2, 3, [2]).write(1, "late").answer(1, 1);
      const lost = historyFinding("lost-write", stream.at, { record: "late" });
      const seen = stream.clauseOf(lost);
      return [stream.clause("NoAcknowledgedWriteLost"), seen];
    };
    expect(zombie(true)).toEqual(["C-8", "C-8"]);
    expect(zombie(false)).toEqual([null, null]);
  });

  it("waives them even if the stale leader has been reelected without knowing it [REP-121]", () => {
    const zombie = (unclean: boolean) => {
      const stream = new Stream({ topic: { uncleanLeaderElection: unclean } }).committed("a");
      stream.isr(1, 1, [1]).lead(1, 1, [1]).isr(2, 3, [2]).lead(2, 3, [2]).write(2, "b");
      stream.commit(2, 2).isr(1, 5, [1]).write(1, "late").answer(1, 1);
      const lost = historyFinding("lost-write", stream.at, { record: "late" });
      return stream.clauseOf(lost);
    };
    expect(zombie(true)).toBe("C-8");
    expect(zombie(false)).toBe(null);
  });

  it("waives records that a stale leader exposed to consumers and never acknowledged", () => {
    const zombie = (unclean: boolean) => {
      const stream = new Stream({ topic: { uncleanLeaderElection: unclean } }).committed("a");
      stream.isr(1, 1, [1]).lead(1, 1, [1]).expire(1).isr(-1, 2, [1]).isr(2, 3, [2]);
      stream.lead(2, 3, [2]).write(1, "b").commit(1, 2).write(2, "other").commit(2, 2);
      const rewritten = historyFinding("inconsistent-offsets", stream.at, { offset: 1 });
      return stream.clauseOf(rewritten);
    };
    expect(zombie(true)).toBe("C-8");
    expect(zombie(false)).toBe(null);
  });

  it("waives the lost write and the reused offset that clients see", () => {
    const stream = story(true).write(2, "other");
    const { at } = stream;
    const lost = historyFinding("lost-write", at, { record: "b" });
    expect(stream.clauseOf(lost)).toBe("C-8");
    const rewritten = historyFinding("inconsistent-offsets", at, { offset: 1, record: "other" });
    expect(stream.clauseOf(rewritten)).toBe("C-8");
    expect(stream.clauseOf(historyFinding("lost-write", at, { record: "a" }))).toBe(null);
  });
});

describe("truncation by high watermark [C-16] [C-17]", () => {
  const story = (truncation: "hw" | "epoch") => {
    const stream = new Stream({ features: { truncation } }).committed("a", "b");
    stream.isr(2, 1, [2, 3]).lead(2, 1, [2, 3]).follow(3, 2, 1).truncate(3, 1, "highWatermark");
    return stream.kill(2).isr(3, 2, [3]).lead(3, 2, [3]).clause(LOST);
  };

  it("waives a loss only before 0.11", () => {
    expect(story("hw")).toBe("C-16");
    expect(story("epoch")).toBe(null);
  });

  /** Broker 3 has had a high watermark of 2 for long enough to checkpoint it. */
  const checkpointed = () => {
    const stream = new Stream({ features: { truncation: "hw" } }).committed("a", "b");
    stream.commit(3, 2, false).wait(11).commit(3, 2, false).wait(11);
    return stream.write(1, "c").fetch(3, 1).commit(3, 3, false);
  };

  it("does not waive a truncation below the checkpoint, even after a restart", () => {
    const stream = checkpointed().kill(3).restart(3, 3).follow(3, 1, 0);
    expect(stream.truncate(3, 1, "highWatermark").clause("HighWatermarkBelowIsr")).toBe(null);
  });

  it("ignores the checkpoint of a deleted topic", () => {
    const stream = checkpointed().recreated().committed("d", "e");
    expect(stream.truncate(3, 1, "highWatermark").clause("HighWatermarkBelowIsr")).toBe("C-16");
  });

  describe("of a record that is committed after the ISR is full again", () => {
    /** Broker 3 truncates the uncommitted "c" when it follows `leader` in epoch 1. */
    const truncated = (leader: 1 | 2) => {
      const stream = new Stream({ features: { truncation: "hw" } }).committed("a", "b");
      stream.write(1, "c").fetch(2, 1).fetch(3, 1);
      stream.isr(leader, 1, [leader, 3]).lead(leader, 1, [leader, 3]);
      stream.follow(3, leader, 1).truncate(3, 2, "highWatermark");
      return stream.wait().isr(leader, 1, [1, 2, 3]).wait();
    };

    it("is waived if the leader is unchanged", () => {
      expect(truncated(1).commit(1, 3).clause("HighWatermarkBelowIsr")).toBe("C-16");
    });

    it("is waived if the follower is then elected without the record", () => {
      const stream = truncated(1).commit(1, 3).wait().kill(1).isr(3, 2, [2, 3]).lead(3, 2, [2, 3]);
      expect(stream.clause(LOST)).toBe("C-16");
    });

    it("is not waived under a new leader, which has no earlier fetch offset", () => {
      expect(truncated(2).commit(2, 3).clause("HighWatermarkBelowIsr")).toBe(null);
    });

    it("does not cover a record that the follower never had", () => {
      const stream = truncated(1).fetch(3, 1).write(1, "d").fetch(2, 1);
      expect(stream.commit(1, 4).clause("HighWatermarkBelowIsr")).toBe(null);
    });

    it("is not waived once the follower has fetched the record again", () => {
      const stream = truncated(1).fetch(3, 1).commit(1, 3).commit(3, 3, false).wait();
      expect(stream.truncate(3, 2).clause("HighWatermarkBelowIsr")).toBe(null);
    });
  });
});

describe("ZooKeeper [C-1g]", () => {
  const story = (fault: string | null) => {
    const stream = new Stream().register(1);
    if (fault !== null) stream.fault(fault, "zk2");
    stream.state({ kind: "NodePoweredOff", losses: [] }, 2);
    return stream.state({ kind: "ZkLogLoaded", server: 2, lastZxid: 0, prefixHash: 0 }, 2);
  };

  it("a lying or wiped disk waives the loss of committed transactions", () => {
    expect(story("lying-fsync").clause("ZabCommittedLogDurability")).toBe("C-1g");
    expect(story("wipe-disk").clause("ZabCommittedLogDurability")).toBe("C-1g");
    expect(story("lying-fsync").isr(1, 1, [1, 2]).isr(1, 0, [1, 2]).caught).toContain(
      "PartitionStateMonotonic",
    );
  });

  it("a disk that lied or was wiped before an earlier restart waives no later loss", () => {
    const late = (kind: string) => {
      const stream = new Stream().register(1).fault(kind, "zk2");
      stream.state({ kind: "FaultEnded", fault: { kind }, targets: ["zk2"] } as never);
      stream.wait().state({ kind: "NodePoweredOff", losses: [] }, 2);
      const all = stream.zooKeeperEnd;
      stream.state({ kind: "ZkLogLoaded", server: 2, ...all }, 2);
      stream.register(2).wait().state({ kind: "NodePoweredOff", losses: [] }, 2);
      stream.state({ kind: "ZkLogLoaded", server: 2, ...all }, 2);
      return stream.clause("ZabCommittedLogDurability");
    };
    expect(late("lying-fsync")).toBe(null);
    expect(late("wipe-disk")).toBe(null);
  });

  it("a rolled-back state can leave the leader outside the ISR", () => {
    // The controller sent broker 2 a state that is now lost, so its ISR is written into a different
    // one.
    const leader = (fault: string | null, count: number) => {
      const stream = story(fault).zooKeeperForgets(2, count);
      return stream.isr(1, 0, [2]).clause("LeaderInIsr");
    };
    expect(leader("lying-fsync", 0)).toBe("C-1g");
    expect(leader(null, 0)).toBe(null);
    // One server lost the state, but the ensemble did not.
    expect(leader("lying-fsync", 1)).toBe(null);
  });

  it("a later record may take the offset of a lost one", () => {
    const order = (fault: string | null) => {
      const stream = story(fault).assign(1, 2, 3).zooKeeperForgets(2).committed("a", "b");
      stream.restart(2, 0).isr(2, 1, [2]).lead(2, 1, [2]);
      const about = { record: "a", others: ["b"] };
      const finding = { ...historyFinding("nonmonotonic-send", stream.at), ...about };
      return stream.clauseOf(finding);
    };
    expect(order("lying-fsync")).toBe("C-1g");
    expect(order(null)).toBe(null);
  });

  it("leader epochs may restart below those in the logs", () => {
    const append = (fault: string | null) => {
      const stream = story(fault)
        .assign(1, 2, 3)
        .zooKeeperForgets(2)
        .committed("a")
        .lead(1, 4)
        .write(1, "b");
      return stream.follow(2, 1, 1).fetch(2, 1).clause("EpochCache");
    };
    expect(append("lying-fsync")).toBe("C-1g");
    expect(append(null)).toBe(null);
  });

  it("a power failure alone waives nothing, because servers fsync before they acknowledge [ZFS-1]", () => {
    expect(story(null).clause("ZabCommittedLogDurability")).toBe(null);
  });

  it("a loss in ZooKeeper does not waive checks that are independent of it", () => {
    const stream = story("lying-fsync");
    stream.commit(1, 1).commit(1, 0);
    expect(stream.clause("MonotonicHighWatermark")).toBe(null);
  });
});

describe("checks that have no waiver", () => {
  it("are violations whatever happened [C-7] [C-21] [C-25]", () => {
    const stream = new Stream({ topic: { uncleanLeaderElection: true } }).committed("a", "b");
    stream.powerOff(2).restart(2, 0).commit(1, 1).serve(1, 1).elect(1, 1);
    for (const check of [
      "MonotonicHighWatermark",
      "ReadBelowHighWatermark",
      "ControllerEpochMonotonic",
    ]) {
      expect([check, stream.clause(check)]).toEqual([check, null]);
    }
  });
});
