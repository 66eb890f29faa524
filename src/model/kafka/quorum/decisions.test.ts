import { describe, expect, it } from "vitest";
import type { EpochEntry } from "../log/leader-epoch-cache.ts";
import { successionDelay } from "./elections.ts";
import { committedEnd, cutAt, divergence, needsSnapshot } from "./positions.ts";
import { Ballot, grantsPreVote, grantsVote, type Voting } from "./voting.ts";
import { WallTimer } from "./wall-timer.ts";

const voter = (change: Partial<Voting> = {}): Voting => ({
  role: "unattached",
  votedFor: -1,
  leaderId: -1,
  hasFetched: false,
  logEnd: { epoch: 3, offset: 10 },
  ...change,
});

describe("votes [KRA-12]", () => {
  it("are granted if the candidate's log is at least as up to date", () => {
    expect(grantsVote(voter(), 2, { epoch: 4, offset: 1 })).toBe(true);
    expect(grantsVote(voter(), 2, { epoch: 3, offset: 10 })).toBe(true);
    expect(grantsVote(voter(), 2, { epoch: 3, offset: 9 })).toBe(false);
    expect(grantsVote(voter(), 2, { epoch: 2, offset: 99 })).toBe(false);
  });

  it("are granted to only one candidate, who may ask again", () => {
    const end = { epoch: 9, offset: 99 };
    expect(grantsVote(voter({ votedFor: 2 }), 2, end)).toBe(true);
    expect(grantsVote(voter({ votedFor: 1 }), 2, end)).toBe(false);
    for (const role of ["follower", "leader", "candidate", "resigned"] as const) {
      expect(grantsVote(voter({ role }), 2, end)).toBe(false);
    }
  });

  it("are denied as pre-votes by a follower whose leader responds (KIP-996)", () => {
    const end = { epoch: 9, offset: 99 };
    expect(grantsPreVote(voter({ role: "follower", hasFetched: true }), end)).toBe(false);
    expect(grantsPreVote(voter({ role: "follower" }), end)).toBe(true);
    expect(grantsPreVote(voter({ role: "leader" }), end)).toBe(false);
    expect(grantsPreVote(voter({ role: "candidate", votedFor: 1 }), end)).toBe(true);
  });

  it("decide the election once a majority agrees", () => {
    const ballot = new Ballot(3, 1);
    expect([ballot.isWon, ballot.isLost]).toEqual([false, false]);
    ballot.record(2, false);
    expect(ballot.isLost).toBe(false);
    ballot.record(3, false);
    expect(ballot.isLost).toBe(true);
    ballot.record(3, true);
    expect(ballot.isWon).toBe(true);
  });
});

/** A log that starts at offset 0. */
const whole = (epochs: readonly EpochEntry[], endOffset: number) => {
  return { epochs, endOffset, lastEpoch: epochs.at(-1)?.epoch ?? 0, startOffset: 0, oldest: null };
};

describe("positions", () => {
  it("are committed when a majority has them and a record of the current epoch [KRA-19]", () => {
    expect(committedEnd([10, 8, 7], 7)).toBe(8);
    expect(committedEnd([10, 8, 7], 8)).toBeNull();
    expect(committedEnd([10, -1, -1], 0)).toBeNull();
    expect(committedEnd([10, 9, 8, 7], 0)).toBe(8);
  });

  const epochs = [
    { epoch: 3, startOffset: 0 },
    { epoch: 5, startOffset: 103 },
  ];
  const leader = whole(epochs, 110);

  it("show a former leader where its log diverges [KRA-18]", () => {
    expect(divergence(105, 3, leader)).toEqual({ epoch: 3, endOffset: 103 });
    expect(divergence(103, 3, leader)).toBeNull();
    expect(divergence(104, 4, leader)).toEqual({ epoch: 3, endOffset: 103 });
    expect(divergence(0, 0, leader)).toBeNull();
  });

  it("are truncated to the lower of the two epoch end offsets [KRA-21]", () => {
    const own = whole([{ epoch: 3, startOffset: 0 }], 105);
    expect(cutAt({ epoch: 3, endOffset: 103 }, own)).toBe(103);
    const before = { epoch: 2, startOffset: 0 };
    const other = whole([before, { epoch: 4, startOffset: 90 }], 105);
    expect(cutAt({ epoch: 3, endOffset: 103 }, other)).toBe(90);
  });

  it("before the leader's log start or oldest epoch get a snapshot [KRA-18]", () => {
    const oldest = { epoch: 3, endOffset: 50 };
    const cleaned = { ...leader, startOffset: 50, oldest };
    const requested = (offset: number, epoch: number) => needsSnapshot(offset, epoch, cleaned);
    expect([requested(0, 0), requested(49, 3), requested(50, 2), requested(80, 2)]).toEqual(
      Array(4).fill(true),
    );
    expect([requested(50, 3), requested(80, 3), requested(105, 5)]).toEqual(Array(3).fill(false));
    expect(needsSnapshot(0, 0, leader)).toBe(false);
  });

  it("in an epoch older than all known epochs get the snapshot's epoch [KRA-18]", () => {
    const oldest = { epoch: 3, endOffset: 50 };
    const later = { ...whole([{ epoch: 5, startOffset: 50 }], 110), startOffset: 50, oldest };
    expect(divergence(60, 3, later)).toEqual({ epoch: 3, endOffset: 50 });
    expect(divergence(60, 4, later)).toEqual({ epoch: 3, endOffset: 50 });
  });
});

it("staggers the elections of a resigning leader's successors [KRA-17]", () => {
  expect([2, 3].map((id) => successionDelay([2, 3], id, 1000))).toEqual([0, 500]);
  expect(successionDelay([2, 3], 4, 1000)).toBe(1000);
  expect(successionDelay([], 4, 1000)).toBe(0);
});

it("timers follow forward clock jumps and ignore backward ones [KRA-8]", () => {
  const timer = new WallTimer(5000, 1000);
  expect(timer.remaining(5400)).toBe(600);
  expect(timer.remaining(1000)).toBe(600);
  expect(timer.isExpired(5999)).toBe(false);
  expect(timer.isExpired(90_000)).toBe(true);
});
