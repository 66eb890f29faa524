/** Transactions in one log: the last stable offset, aborted ones, and what survives a restart. */
import { describe, expect, it } from "vitest";
import { ErrorCode, errorName } from "../../../protocol/errors.ts";
import { newBatch } from "../../../protocol/records.ts";
import { markerBatch } from "../../protocol/transaction-marker.ts";
import { type Appender, CLIENT } from "./appender.ts";
import { LogWorld } from "./testing/log-world.ts";

const COORDINATOR: Appender = { ...CLIENT, isCoordinator: true };

/** A log with transactional producers. Results are a base offset or an error name. */
class Transactions {
  readonly world: LogWorld;
  readonly #next = new Map<string, number>();

  constructor(segmentBytes = "100000") {
    this.world = new LogWorld({ "segment.bytes": segmentBytes });
  }

  get log() {
    return this.world.log;
  }

  /** Sends with a verification guard unless `verified` is false. */
  send(producerId: number, values: string, { epoch = 0, verified = true, first = -1 } = {}) {
    const key = `${producerId}/${epoch}`;
    const baseSequence = first >= 0 ? first : (this.#next.get(key) ?? 0);
    const records = [...values].map((value) => ({ timestamp: 1, key: null, value, headers: [] }));
    const batch = newBatch({
      records,
      producerId,
      producerEpoch: epoch,
      baseSequence,
      isTransactional: true,
    });
    const { verifications } = this.log.producers;
    const guard = verified ? verifications.begin(producerId, epoch, baseSequence, 0) : null;
    const appender = { ...CLIENT, guard };
    const { errorCode, baseOffset } = this.log.appendAsLeader(batch, 0, appender);
    if (errorCode !== ErrorCode.NONE) return errorName(errorCode);
    this.#next.set(key, baseSequence + values.length);
    return baseOffset;
  }

  end(producerId: number, committed: boolean, { epoch = 0, coordinatorEpoch = 0 } = {}) {
    const marker = { producerId, producerEpoch: epoch, committed, coordinatorEpoch };
    const outcome = this.log.appendAsLeader(markerBatch(marker, 1), 0, COORDINATOR);
    return outcome.errorCode === ErrorCode.NONE ? outcome.baseOffset : errorName(outcome.errorCode);
  }

  replicate(upTo: number = this.log.logEndOffset): number {
    this.log.setHighWatermark(upTo, true, 0);
    return this.log.lastStableOffset;
  }
}

describe("last stable offset", () => {
  it("stops at the first open transaction, and passes it when its marker is replicated [TXN-40]", () => {
    const log = new Transactions();
    expect(log.send(1, "aa")).toBe(0);
    expect(log.send(2, "bb")).toBe(2);
    expect(log.end(2, true)).toBe(4);
    expect(log.replicate()).toBe(0);
    expect(log.end(1, true)).toBe(5);
    expect(log.log.lastStableOffset).toBe(0);
    expect(log.replicate()).toBe(6);
  });

  it("is the same after a restart, with and without snapshots [TXN-40, PID-11]", () => {
    for (const segmentBytes of ["100000", "150"]) {
      const log = new Transactions(segmentBytes);
      log.send(1, "a");
      log.send(2, "b");
      log.end(2, false);
      log.send(3, "c");
      log.end(1, true);
      expect(log.replicate()).toBe(3);
      const { all } = log.log.producers.aborted;
      expect(all).toEqual([{ producerId: 2, firstOffset: 1, lastOffset: 2, lastStableOffset: 0 }]);
      for (const end of ["kill", "restart"] as const) {
        log.world[end]();
        expect(log.replicate()).toBe(3);
        expect(log.log.producers.aborted.all).toEqual(all);
      }
      log.log.truncateTo(2, "divergence", 0);
      expect(log.log.producers.aborted.all).toEqual([]);
      expect(log.log.lastStableOffset).toBe(0);
    }
  });
});

describe("aborted transactions [TXN-41]", () => {
  it("are listed where they overlap the range, by first offset", () => {
    const log = new Transactions();
    log.send(1, "aa");
    log.send(2, "b");
    log.end(2, false);
    log.end(1, false);
    log.send(3, "c");
    log.end(3, false);
    const { aborted } = log.log.producers;
    const within = (from: number, to: number) =>
      aborted.between(from, to).map(({ producerId }) => producerId);
    expect(within(0, 8)).toEqual([1, 2, 3]);
    expect(within(0, 2)).toEqual([1]);
    expect(within(4, 6)).toEqual([1, 3]);
    expect(within(7, 8)).toEqual([]);
  });
});

describe("a leader's validation", () => {
  it("opens no transaction that was not verified with the coordinator [PID-2.2, TXN-50]", () => {
    const log = new Transactions();
    expect(log.send(1, "a", { verified: false })).toBe("INVALID_TXN_STATE");
    expect(log.send(1, "a")).toBe(0);
    expect(log.send(1, "b", { verified: false })).toBe(1);
    log.end(1, true);
    expect(log.send(1, "c", { verified: false })).toBe("INVALID_TXN_STATE");
  });

  it("continues the sequence after a marker of the same epoch [PID-3]", () => {
    const log = new Transactions();
    log.send(1, "ab");
    log.end(1, true);
    expect(log.send(1, "x", { first: 0 })).toBe("OUT_OF_ORDER_SEQUENCE_NUMBER");
    log.end(1, false, { epoch: 1 });
    expect(log.send(1, "c")).toBe("INVALID_PRODUCER_EPOCH");
    expect(log.send(1, "c", { epoch: 1, first: 2 })).toBe("OUT_OF_ORDER_SEQUENCE_NUMBER");
    expect(log.send(1, "c", { epoch: 1, first: 0 })).toBe(4);
  });

  it("checks coordinator writes by epoch, not by sequence [PID-6]", () => {
    const log = new Transactions();
    const commit = (epoch: number, guard: Appender["guard"] = null) => {
      const record = { timestamp: 1, key: "group", value: "5", headers: [] };
      const of = { producerId: 1, producerEpoch: epoch, baseSequence: 0, isTransactional: true };
      const batch = newBatch({ records: [record], ...of });
      return log.log.appendAsLeader(batch, 0, { ...COORDINATOR, guard }).errorCode;
    };
    expect(commit(1)).toBe(ErrorCode.INVALID_TXN_STATE);
    const guard = log.log.producers.verifications.begin(1, 1, 0, 0);
    expect([commit(1, guard), commit(1), commit(0)]).toEqual([
      ErrorCode.NONE,
      ErrorCode.NONE,
      ErrorCode.INVALID_PRODUCER_EPOCH,
    ]);
    expect(log.log.logEndOffset).toBe(2);
  });

  it("fences markers of old producers and coordinators [TXN-24]", () => {
    const log = new Transactions();
    log.send(1, "a", { epoch: 3 });
    expect(log.end(1, true, { epoch: 2 })).toBe("INVALID_PRODUCER_EPOCH");
    expect(log.end(1, true, { epoch: 3, coordinatorEpoch: 5 })).toBe(1);
    expect(log.end(1, true, { epoch: 3, coordinatorEpoch: 4 })).toBe(
      "TRANSACTION_COORDINATOR_FENCED",
    );
    // The marker is written even though no transaction is open.
    expect(log.end(1, false, { epoch: 3, coordinatorEpoch: 5 })).toBe(2);
    expect(log.log.producers.aborted.all).toEqual([]);
  });
});
