/** Tests how input records affect a stream application's counts, and the explanations given. */
import { expect, it } from "vitest";
import { type Observation, Observers } from "../../../sim/index.ts";
import { StreamEffects } from "./stream-effects.ts";
import { StreamTracker } from "./stream-tracker.ts";

type Fact = [at: number, node: number, fact: { readonly kind: string }];

const FACTS = {
  ...{ from: "clicks", to: "counts", window: 10, changelog: "log", exactlyOnce: true },
};
const TASK = { topic: "clicks", partition: 0 };
const WINDOW = { from: 0, to: 10 };

const began = (member: string) => ({ kind: "TaskBegan", member, ...TASK, restored: null });
const counted = (member: string, offset: number, number: number, before: string | null) => ({
  ...{ kind: "ResultMade", member, ...TASK, offset, value: `${number}${member}${offset}` },
  count: { key: "a", window: WINDOW, number, before },
});
const mapped = (member: string) => ({ ...counted(member, 0, 1, null), count: null });
const COMMIT = { kind: "TransactionCalled", producer: "s1", call: "commit" };
const read = (topic: string, values: readonly string[], key: string) => ({
  ...{ kind: "RecordsPolled", consumer: "final", topic, partition: 0, firstOffset: 0 },
  ...{ lastOffset: values.length - 1, offsets: values.map((_, i) => i) },
  records: values.map((value) => ({ timestamp: 0, key, value, headers: [] })),
});

function effects(results: readonly string[], ...facts: Fact[]) {
  const observers = new Observers();
  const tracker = new StreamTracker(observers, FACTS);
  for (const [at, node, fact] of facts) observers.emit(fact as Observation, node, at * 1_000_000);
  observers.emit(read("clicks", ["x", "y", "z"], "a") as Observation, 9, 9);
  observers.emit(read("counts", results, "a@0") as Observation, 9, 9);
  return new StreamEffects(tracker, true);
}

it("counts three records once each", () => {
  const seen = effects(
    ["1s10", "2s11", "3s12"],
    [1, 1, began("s1")],
    [2, 1, counted("s1", 0, 1, null)],
    [2, 1, counted("s1", 1, 2, "1s10")],
    [2, 1, counted("s1", 2, 3, "2s11")],
  );
  expect(seen.account()).toMatchObject({ records: 3, twice: 0, missed: 0, late: 0, wrong: [] });
  const window = { key: "a", ...WINDOW };
  expect(seen.effectOf(0, 1)).toEqual({ times: 1, processed: 1, window, description: null });
  expect(seen.effectOf(0, 5)).toBeNull();
});

it("a crash before the commit makes the next owner count the same records again", () => {
  const seen = effects(
    ["1s10", "2s11", "3s21", "4s22"],
    [1, 1, began("s1")],
    [2, 1, counted("s1", 0, 1, null)],
    [2, 1, counted("s1", 1, 2, "1s10")],
    [3, 1, { kind: "NodeKilled" }],
    [5, 2, began("s2")],
    [6, 2, counted("s2", 1, 3, "2s11")],
    [6, 2, counted("s2", 2, 4, "3s21")],
  );
  expect(seen.account()).toMatchObject({
    ...{ records: 3, twice: 1, missed: 0 },
    wrong: [{ key: "a", ...WINDOW, shows: 4, right: 3 }],
  });
  expect(seen.account().episodes[0]?.description).toBe(
    "s1 was killed at 3.000s, after writing their results and before committing; s2 started at the committed " +
      "offset 1, and its store already included them",
  );
});

it.each<[string, Fact[]]>([
  ["s1 processed them before s2 took over at 5.000s; s2", [[2, 1, mapped("s1")]]],
  ["s1 kept processing after it lost the partition; s2", [[7, 1, mapped("s1")]]],
  [
    "s1 had asked to commit offset 1, but s2",
    [
      [2, 1, mapped("s1")],
      [3, 1, COMMIT],
      [4, 1, { kind: "NodeKilled" }],
    ],
  ],
])("explains a second stateless result: %s", (expected, own) => {
  const observers = new Observers();
  const tracker = new StreamTracker(observers, { ...FACTS, window: null });
  const facts: Fact[] = [
    [1, 1, began("s1")],
    [5, 2, began("s2")],
    [6, 2, mapped("s2")],
    [9, 9, read("counts", ["1s10", "1s20"], "a")],
    ...own,
  ];
  facts.sort(([a], [b]) => a - b);
  for (const [at, node, fact] of facts) observers.emit(fact as Observation, node, at * 1_000_000);
  expect(new StreamEffects(tracker, true).effectOf(0, 0)?.description).toBe(
    `${expected} started at the committed offset 0`,
  );
});

it("the next owner reprocesses aborted records, and they count once", () => {
  const got = (consumer: string, generation: number) => ({
    ...{ kind: "AssignmentChanged", consumer, generation, change: "assigned", partitions: [] },
  });
  const seen = effects(
    ["1s10", "2s21", "3s22"],
    [1, 1, began("s1")],
    [2, 1, counted("s1", 0, 1, null)],
    [2, 1, counted("s1", 1, 2, "1s10")],
    [2, 1, counted("s1", 2, 3, "2s11")],
    [3, 1, { kind: "NodeKilled" }],
    [5, 2, got("s2", 4)],
    [5, 2, began("s2")],
    [6, 2, counted("s2", 1, 2, "1s10")],
    [6, 2, counted("s2", 2, 3, "2s21")],
  );
  const description =
    "s1 was killed at 3.000s, before it had committed them, so that its transaction was aborted; " +
    "s2 processed them again";
  expect(seen.flaws).toEqual([]);
  expect(seen.account()).toMatchObject({
    ...{ records: 3, twice: 0, again: 2, wrongCount: 0 },
    episodes: [{ fate: "again", from: 1, to: 2, records: 2, description }],
  });
  expect(seen.effectOf(0, 2)).toMatchObject({ times: 1, processed: 2, description });
});

it("explains a paused member by the rebalance", () => {
  const got = {
    ...{ kind: "AssignmentChanged", consumer: "s2", generation: 4, change: "assigned" },
  };
  const seen = effects(
    ["1s20"],
    [1, 1, began("s1")],
    [2, 1, counted("s1", 0, 1, null)],
    [5, 2, got],
    [5, 2, began("s2")],
    [6, 2, counted("s2", 0, 1, null)],
    [9, 1, { ...{ kind: "TaskEnded", member: "s1", ...TASK, why: "began anew after TIMEOUT" } }],
  );
  expect(seen.effectOf(0, 0)?.description).toBe(
    "s2 got the partition at 5.000s, in generation 4 of the group, before s1 had committed them, so " +
      "that its transaction was aborted; s2 processed them again",
  );
});

it("does not count results that were deleted with their topic as missing", () => {
  const observers = new Observers();
  const tracker = new StreamTracker(observers, { ...FACTS, window: null });
  const made = (offset: number, value: string) => ({
    ...{ kind: "ResultMade", member: "s1", ...TASK, offset, value, count: null },
  });
  const batch = { isControl: false, baseOffset: 0, records: [{ value: "r0" }] };
  const appended = { kind: "LogAppended", topic: "counts", partition: 0, asLeader: true, batch };
  for (const fact of [began("s1"), made(0, "r0"), appended, made(1, "r1")]) {
    observers.emit(fact as unknown as Observation, 1, 1);
  }
  observers.emit(read("clicks", ["x", "y"], "a") as Observation, 9, 9);
  observers.emit(read("counts", ["r1"], "k") as Observation, 9, 9);
  expect(new StreamEffects(tracker, true).account().missed).toBe(1);
  tracker.forgetResults(0);
  expect(new StreamEffects(tracker, true).account().missed).toBe(0);
});

it("a changelog that lost records makes the next owner count too few", () => {
  const seen = effects(
    ["2s11", "2s22"],
    [1, 1, began("s1")],
    [2, 1, counted("s1", 0, 1, null)],
    [2, 1, counted("s1", 1, 2, "1s10")],
    [3, 1, { kind: "NodeKilled" }],
    [5, 2, began("s2")],
    [6, 2, counted("s2", 2, 2, "1s10")],
  );
  expect(seen.account()).toMatchObject({
    ...{ records: 2, twice: 0, missed: 1 },
    wrong: [{ shows: 2, right: 3 }],
  });
  expect(seen.account().episodes[0]?.description).toBe(
    "s2 restored the store at 5.000s from log-0, which lacked the counts of s1",
  );
});

it("the next owner overwrites what a former owner keeps counting", () => {
  const seen = effects(
    ["1s10", "2s11", "2s22"],
    [1, 1, began("s1")],
    [2, 1, counted("s1", 0, 1, null)],
    [5, 2, began("s2")],
    [6, 1, counted("s1", 1, 2, "1s10")],
    [7, 2, counted("s2", 2, 2, "1s10")],
  );
  expect(
    seen.account().episodes.map(({ fate: outcome, description }) => [outcome, description]),
  ).toEqual([["missed", "s1 counted them when s2 already had the partition"]]);
});

it("reports late records without marking their window as wrong", () => {
  const late = { kind: "RecordTooLate", member: "s1", ...TASK, offset: 1, key: "a" };
  const seen = effects(
    ["1s10", "2s12"],
    [1, 1, began("s1")],
    [2, 1, counted("s1", 0, 1, null)],
    [2, 1, { ...late, window: WINDOW, streamTime: 12 } as Fact[2]],
    [2, 1, counted("s1", 2, 2, "1s10")],
  );
  expect(seen.account()).toMatchObject({ records: 2, missed: 0, late: 1, wrongCount: 0 });
});
