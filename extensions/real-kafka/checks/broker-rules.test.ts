/** The step rules on real Kafka, driven by the probe's lines and by requests. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { WIRE_APIS } from "../../../src/protocol/apis.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { writeRequest, writeResponse } from "../../../src/protocol/frame.ts";
import { temporaryFolder } from "../../runtime/temporary-folder.ts";
import { segmentPath } from "../decode/log-file.ts";
import { readReport } from "../decode/probe-reports.ts";
import { BrokerRules } from "./broker-rules.ts";
import { sharedRules } from "./testing/shared-rules.ts";

const TOPIC_ID = "AAAAAAAAAAAAAAAAAAAAAQ";
const folder = temporaryFolder();
afterAll(() => folder.remove());

/** Broker 1, which leads partition 0 of a topic in epoch 4, with followers 2 and 3. */
function leader({
  topic = "orders",
  isr = "[1,2,3]",
  pending = "false -1",
  producerId = 7,
  compactedBelow = 0,
  hasStalledThread = false,
  writesIsrItself = false,
} = {}) {
  const { steps, observe, take } = sharedRules();
  const world = { now: 0, observeStep: observe };
  const disk = {
    isSyncing: false,
    syncedAt: () => 0,
    isUnsynced: (path) => path.endsWith("10.log"),
  };
  const batches = [0, 10].map((baseOffset) => ({
    baseOffset,
    maxTimestamp: baseOffset,
    sizeInBytes: 50,
  }));
  const log = { batches, batchAt: (baseOffset) => ({ baseOffset, producerId }) };
  const emptied = { has: ({ baseOffset }) => baseOffset < compactedBelow };
  const rules = new BrokerRules({
    ...{ id: 1, world, checkIntervalMs: 500, syncsDirectories: true, writesIsrItself },
    node: {
      disk,
      process: { hasStalledThread },
      context: { wallMillis: () => 1000 + world.now / 1000 },
    },
    shadow: { partition: () => ({ replica: () => ({ log, emptied }) }) },
    folderOf: (name) => join(folder.path, name),
    isObserved: () => true,
    mayBeCompacted: () => compactedBelow > 0,
  });
  const report = (line) => {
    rules.reporting(readReport(line));
    rules.reported(readReport(line));
    return take("observed");
  };
  const limits = (minIsr = 2) =>
    report(`limits ${topic}-0 2,3, ${pending} ${minIsr} 1000 true 4000 -1`);
  const offsets = (
    highWatermark,
    end,
    { start = 0, recoveryPoint = 0, epoch = 4, active = 0 } = {},
  ) =>
    report(
      `replica ${topic}-0 ${TOPIC_ID} 1 ${epoch} 9 ${isr} 1 ${start} ${highWatermark} ${end} ${active} ${recoveryPoint}`,
    );
  /** Sends a follower's Fetch, and returns the function that responds to it. */
  const fetch = (replicaId, fetchOffset, currentLeaderEpoch = 4) => {
    const topics = [
      { topicId: TOPIC_ID, partitions: [{ partition: 0, fetchOffset, currentLeaderEpoch }] },
    ];
    const header = { version: 17, correlationId: 1, clientId: "fetcher" };
    const bytes = writeRequest(WIRE_APIS.Fetch, header, { topics, replicaState: { replicaId } });
    const request = { type: "Fetch.request", bytes };
    rules.served(request);
    return (errorCode = 0) => {
      const partitions = [{ partitionIndex: 0, errorCode, records: new Uint8Array(9) }];
      const response = writeResponse(WIRE_APIS.Fetch, 17, 1, {
        responses: [{ topicId: TOPIC_ID, partitions }],
      });
      rules.served({ type: "Fetch.response", bytes: response }, request);
      return take("observed");
    };
  };
  const work = (ms, turnEvery = 100) => {
    for (let passed = 0; passed < ms; passed += turnEvery) {
      world.now += turnEvery * 1000;
      rules.turnEnded();
    }
    return take("observed");
  };
  limits();
  offsets(0, 0);
  const stepsOf = (kind) => steps.filter((step) => step.kind === kind);
  return { rules, disk, steps, stepsOf, report, limits, offsets, fetch, work };
}

describe("a real leader", () => {
  it.each([
    [true, true, false],
    [true, false, true],
    [false, true, true],
  ])(
    "looks for lag unless it writes ISRs itself (%s) and waits for another partition's (%s)",
    (writesIsrItself, isPending, isReported) => {
      const { report, offsets, work } = leader({ writesIsrItself });
      report(`limits payments-0 2,3, ${isPending} -1 2 1000 true 4000 -1`);
      report(`replica payments-0 ${TOPIC_ID.replace("AQ", "Ag")} 1 4 9 [1,2,3] 1 0 0 0 0 0`);
      offsets(0, 5);
      expect(/kept broker 2/.test(work(3000))).toBe(isReported);
    },
  );

  it("reports a follower's fetch that has no leader epoch", () => {
    const { fetch, stepsOf } = leader();
    fetch(2, 5);
    fetch(3, 7, -1);
    expect(stepsOf("FetchWithoutEpoch")).toMatchObject([
      { broker: 1, replicaId: 3, fetchOffset: 7 },
    ]);
  });

  it("raises its high watermark only to what its ISR has fetched", () => {
    const { offsets, fetch } = leader();
    fetch(2, 5);
    fetch(3, 3);
    expect(offsets(3, 5)).toBe("");
    expect(offsets(5, 5)).toMatch(/to 5, but broker 3 is in its ISR and has fetched at 3/);
  });

  it("waits for a follower that it has proposed for the ISR", () => {
    const [joining, outside] = [
      leader({ isr: "[1,2]", pending: "true 3" }),
      leader({ isr: "[1,2]" }),
    ];
    for (const { fetch } of [joining, outside]) fetch(2, 5);
    expect(joining.offsets(5, 5)).toMatch(
      /broker 3 is in its proposed ISR and has not fetched yet/,
    );
    expect(outside.offsets(5, 5)).toBe("");
  });

  it("may move its high watermark over compacted offsets, but no further", () => {
    const raise = (to) => leader({ isr: "[1]", producerId: -1, compactedBelow: 3 }).offsets(to, 5);
    expect([raise(3), raise(4)]).toEqual([
      "",
      expect.stringContaining("raised its high watermark"),
    ]);
  });

  it("neither commits nor accepts acks=all below min.insync.replicas", () => {
    expect(leader({ isr: "[1]" }).offsets(0, 5)).toMatch(
      /accepted an acks=all write with ISR \[1\]/,
    );
    const { offsets } = leader({ isr: "[1]", producerId: -1 });
    expect(offsets(0, 5)).toBe("");
    expect(offsets(5, 5)).toMatch(/raised its high watermark to 5 with ISR \[1\], below/);
  });

  it("is not judged in a turn in which its limits change", () => {
    const { limits, offsets } = leader({ isr: "[1]" });
    limits(3);
    expect(offsets(5, 5)).toBe("");
  });

  it("removes a follower that lags, unless it cannot run or a change is pending", () => {
    const lagging = (options = {}) => {
      const one = leader(options);
      one.offsets(0, 5);
      one.fetch(2, 5);
      return one;
    };
    expect(lagging().work(1700)).toBe("");
    expect(lagging().work(2100)).toMatch(
      /kept broker 3 in ISR \[1, 2, 3\], although it has fallen behind/,
    );
    expect(lagging({ pending: "true -1" }).work(5000)).toBe("");
    expect(lagging().work(9000, 3000)).toBe("");
    expect(lagging({ hasStalledThread: true }).work(5000)).toBe("");
    const [syncing, stopping] = [lagging(), lagging()];
    syncing.disk.isSyncing = true;
    stopping.rules.time.end();
    expect(syncing.work(5000) + stopping.work(5000)).toBe("");
  });

  it("serves no records for another leader epoch", () => {
    const { fetch, offsets } = leader();
    expect(fetch(2, 0, 3)(ErrorCode.FENCED_LEADER_EPOCH)).toBe("");
    expect(fetch(2, 0, 3)()).toMatch(/served Fetch for leader epoch 3 while in epoch 4/);
    expect(fetch(2, 0, 5)()).toMatch(/leader epoch 5/);
    const [early, delayed] = [fetch(2, 0, 5), fetch(3, 0, 4)];
    offsets(0, 0, { epoch: 5 });
    expect(early() + delayed()).toBe("");
  });
});

describe("a real log", () => {
  it("reports the age of what retention deletes, but not of what DeleteRecords does", () => {
    const [expired, deleted] = [leader(), leader()];
    deleted.rules.requested({ api: "DeleteRecords" });
    for (const { offsets } of [expired, deleted]) offsets(20, 20, { start: 10 });
    expect(expired.stepsOf("SegmentExpired")).toMatchObject([
      { kind: "SegmentExpired", ageMs: 1000, remainingBytes: 50 },
    ]);
    expect(deleted.stepsOf("SegmentExpired")).toEqual([]);
  });

  it("reports the first unsynced segment that the recovery point passes", () => {
    const { offsets, steps } = leader();
    mkdirSync(join(folder.path, "orders-0"));
    for (const base of [0, 10, 20])
      writeFileSync(segmentPath(join(folder.path, "orders-0"), base), "");
    for (const recoveryPoint of [10, 15, 20]) offsets(0, 0, { recoveryPoint });
    expect(steps.filter(({ kind }) => kind === "RecoveryPointSet")).toMatchObject([
      { recoveryPoint: 10, syncedEnd: 10 },
      { recoveryPoint: 20, syncedEnd: 15 },
    ]);
  });

  it("does not count a segment that is newer than the last sync of its directory", () => {
    const { offsets, stepsOf, work } = leader({ topic: "payments" });
    mkdirSync(join(folder.path, "payments-0"));
    for (const active of [20, 30, 40]) {
      writeFileSync(segmentPath(join(folder.path, "payments-0"), active), "");
      offsets(0, 0, { active });
      work(100);
    }
    offsets(0, 0, { active: 40, recoveryPoint: 40 });
    expect(stepsOf("RecoveryPointSet")).toMatchObject([{ recoveryPoint: 40, syncedEnd: 30 }]);
  });
});

describe("a real transaction coordinator", () => {
  const coordinator = (isr = "[1,2,3]") => {
    const one = leader({ topic: "__transaction_state", isr });
    one.report("transactions 0 4 true\tOngoing 7 2 1000 1000 1500 orders-0, t1");
    return one;
  };

  it("has kept a transaction if it writes nothing for a whole period", () => {
    const { work, stepsOf } = coordinator();
    work(3000);
    expect(stepsOf("TransactionTimeoutChecked").map(({ ageMs }) => ageMs)).toEqual([
      100, 1000, 1900,
    ]);
  });

  it("is not expected to abort while it cannot write", () => {
    const [short, busy] = [coordinator("[1]"), coordinator()];
    busy.offsets(0, 1);
    for (const { work } of [short, busy]) work(3000);
    const kinds = [...short.steps, ...busy.steps].map(({ kind }) => kind);
    expect(kinds).not.toContain("TransactionTimeoutChecked");
  });

  it("repeats an EndTxn request before each change until it has a response", () => {
    const { rules, report, steps } = coordinator();
    const request = { api: "EndTxn", body: { transactionalId: "t1", committed: true } };
    rules.requested(request);
    report("transactions 0 4 false\tPrepareCommit 7 3 1000 1100 1500 orders-0, t1");
    rules.responded(request, { errorCode: 0 });
    report("transactions 0 4 false\tCompleteCommit 7 3 1000 1200 1500  t1");
    expect(steps.flatMap(({ step }) => step ?? [])).toEqual([
      "end requested",
      "end requested",
      "ended",
    ]);
  });
});
