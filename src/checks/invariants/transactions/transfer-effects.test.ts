/** Tests the outcomes of transfers between accounts, and the explanations given. */
import { expect, it } from "vitest";
import { type Observation, Observers } from "../../../sim/index.ts";
import { TransferEffects } from "./transfer-effects.ts";
import { TransferTracker } from "./transfer-tracker.ts";

const CLIENT = 7;
const EPOCHS = { producerId: 1, coordinatorEpoch: 0, broker: 1, home: 0, topics: [] };

const begun = (transfer: string) => ({
  ...{ kind: "TransferBegan", client: "t1", topic: "accounts", transfer },
});
const ended = (transfer: string, how: string, code: string | null = null) => ({
  ...{ kind: "TransferEnded", client: "t1", transfer, how, code },
});
const changed = (to: string, producerEpoch = 0) => ({
  ...{ kind: "TransactionChanged", transactionalId: "t1", from: "Ongoing", to, producerEpoch },
  ...EPOCHS,
});
const loaded = (state: string) => ({
  ...{ kind: "TransactionsLoaded", broker: 2, partition: 0, leaderEpoch: 1 },
  transactions: [{ transactionalId: "t1", state, producerEpoch: 0, ...EPOCHS }],
});

type Fact = { readonly kind: string };

/** Emits one observation per second. `found` is what the final reader gets. */
function effects(found: readonly string[], facts: readonly Fact[], whole = true): TransferEffects {
  const observers = new Observers();
  const tracker = new TransferTracker(observers);
  facts.forEach((fact, i) => {
    observers.emit(fact as Observation, CLIENT, (i + 1) * 1_000_000);
  });
  const read = {
    ...{ kind: "RecordsPolled", consumer: "final", topic: "accounts", partition: 0 },
    ...{ readCommitted: true, firstOffset: 0, lastOffset: found.length - 1 },
    offsets: found.map((_, i) => i),
    records: found.map((value) => ({ timestamp: 0, key: "a", value, headers: [] })),
  };
  observers.emit(read as Observation, 9, 99_000_000);
  return new TransferEffects(tracker, whole);
}

const BOTH = ["t1.0/a1-5", "t1.0/a2+5"];

it("a committed transfer takes effect once and needs no explanation", () => {
  const facts = [begun("t1.0"), changed("Ongoing"), changed("PrepareCommit")];
  const seen = effects(BOTH, [...facts, ended("t1.0", "committed")]);
  expect(seen.account()).toEqual({
    ...{ topic: "accounts", transfers: 1, once: 1, never: 0, half: 0, twice: 0 },
    ...{ givenUp: 0, sum: 0, episodes: [] },
  });
  expect(seen.effectOf("t1.0/a1-5")).toEqual({ transfer: "t1.0", fate: "once", description: "" });
});

it("deliberately aborted transfers never take effect and share one explanation", () => {
  const one = (name: string) => [begun(name), changed("Ongoing"), ended(name, "given up")];
  const { never, givenUp, episodes } = effects([], [...one("t1.0"), ...one("t1.1")]).account();
  expect([never, givenUp]).toEqual([2, 2]);
  expect(episodes).toEqual([
    { fate: "never", transfers: 2, first: "t1.0", description: "aborted on purpose" },
  ]);
});

it.each([
  [
    "crashes and its successor aborts the open transaction",
    [
      changed("Ongoing"),
      { kind: "NodeKilled" },
      { kind: "NodeStarted" },
      changed("PrepareAbort", 1),
    ],
    "t1 was killed at 3.000s; it was aborted at 5.000s, when t1 reinitialized its transactional id",
  ],
  [
    "is paused for too long",
    [changed("Ongoing"), changed("PrepareAbort", 1), ended("t1.0", "unknown", "PRODUCER_FENCED")],
    "t1 requested the commit and got PRODUCER_FENCED at 4.000s; " +
      "it was aborted at 3.000s, when its transaction.timeout.ms expired",
  ],
  [
    "cannot send",
    [changed("Ongoing"), ended("t1.0", "failed", "TIMEOUT"), changed("PrepareAbort")],
    "t1 got TIMEOUT at 3.000s, before it could commit; it was aborted at 4.000s",
  ],
  [
    "crashes before the coordinator sees the transaction",
    [{ kind: "NodePoweredOff" }],
    "t1 lost power at 2.000s; no partition was added to it",
  ],
])("a transfer never takes effect if its client %s", (_, facts, description) => {
  const [episode] = effects([], [begun("t1.0"), ...facts]).account().episodes;
  expect(episode).toEqual({ fate: "never", transfers: 1, first: "t1.0", description });
});

it("a transfer takes effect once even if its client never learns the outcome", () => {
  const facts = [begun("t1.0"), changed("Ongoing"), changed("PrepareCommit")];
  const [episode] = effects(BOTH, [...facts, { kind: "NodeKilled" }]).account().episodes;
  expect(episode?.description).toBe("t1 was killed at 4.000s; its commit was decided at 3.000s");
});

it("attributes a decision that the next coordinator loads to the transaction awaiting one", () => {
  const first = [begun("t1.0"), changed("Ongoing"), changed("PrepareCommit")];
  const next = [ended("t1.0", "committed"), begun("t1.1"), loaded("PrepareCommit")];
  const late = [changed("CompleteCommit"), changed("Ongoing"), { kind: "NodeKilled" }];
  const seen = effects(BOTH, [...first, ...next, ...late]);
  expect(seen.effectOf("t1.1/a1-5")?.description).toBe(
    "t1 was killed at 9.000s; it was never decided",
  );
  const unseen = [
    begun("t1.0"),
    changed("Ongoing"),
    loaded("PrepareCommit"),
    { kind: "NodeKilled" },
  ];
  expect(effects(BOTH, unseen).account().episodes[0]?.description).toContain(
    "its commit was decided",
  );
});

it("one side without the other is a torn transfer and changes the sum", () => {
  const facts = [begun("t1.0"), ended("t1.0", "committed")];
  const { half, sum, episodes } = effects(["t1.0/a1-5"], facts).account();
  expect([half, sum]).toEqual([1, -5]);
  expect(episodes[0]?.description).toBe('found only "t1.0/a1-5" at accounts-0@0');
  const twice = effects([...BOTH, ...BOTH], facts).account();
  expect(twice).toMatchObject({ twice: 1, once: 0, sum: 0 });
});

it("reports nothing as missing if the accounts were not read to the end", () => {
  const seen = effects(["t1.0/a1-5"], [begun("t1.0"), begun("t1.1")], false);
  expect(seen.account()).toMatchObject({ never: null, half: null, sum: null, episodes: [] });
  expect(seen.effectOf("t1.0/a1-5")).toBeNull();
});
