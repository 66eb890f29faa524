import { expect, test } from "vitest";
import { fakeOutcome } from "../../trial/outcome/testing/fake-outcome.ts";
import { compareRemedy } from "./comparison.ts";

const OUTAGE = { kind: "outage", about: "outage" };
const SCENARIO = { cluster: { brokers: 3, zookeeper: 1 }, topics: [], faults: [], admin: [] };
const WORK = { written: 100, unread: 0, failures: 0 };

/** `amount`, `writes` and `reads` are in seconds. The other fields replace those of the result. */
function resultOf({ amount = 9, writes = 30, reads = 10, outcome = {}, ...rest }) {
  const downtime = { writes: writes * 1e6, reads: reads * 1e6 };
  const own = fakeOutcome({ longestOutage: amount * 1e6, downtime, ...outcome });
  return { isHarmed: amount > 4, amount: amount * 1e6, outcome: own, work: WORK, ...rest };
}

/** `changed` describes the reruns with the change, and `calm` the one without faults. */
function compare(changed: object, calm: object = {}) {
  const run = async (twins) =>
    twins.map(({ seed, timing }) => resultOf(seed === "old" ? {} : timing ? changed : calm));
  const [old, fresh] = ["old", "new"].map((seed) => ({
    twin: { seed, scenario: SCENARIO },
    from: 0,
  }));
  return compareRemedy({ run }, old, fresh, OUTAGE);
}

test("a change that shortens an outage, and lengthens no other, is recommended", async () => {
  expect(await compare({ amount: 2, writes: 8 })).toMatchObject({ effect: "reduces" });
});

test.each([
  ["noWrites", { amount: 2, writes: 50 }],
  ["noReads", { amount: 0, writes: 0, reads: 11 }],
  ["longestOutage", { amount: 0, outcome: { longestOutage: 20e6 } }],
])("a change that raises %s is not recommended against an outage", async (measure, changed) => {
  expect(await compare(changed)).toMatchObject({
    effect: "fails",
    objection: "more-harm",
    moreHarm: [{ measure }],
  });
});

test("a change that makes the finding rarer but larger is not recommended", async () => {
  const changed = { amount: 12, isHarmed: false, outcome: { longestOutage: 9e6 } };
  expect(await compare(changed)).toMatchObject({ effect: "fails", objection: "more-harm" });
});

test("a change that keeps a procedure from finishing has not been shown to help", async () => {
  const compared = await compare({ amount: 0, isUnfinished: true });
  expect(compared).toMatchObject({ effect: "unclear", objection: "unchecked" });
});

test.each([
  ["fills-disk", 100],
  ["stops-work", 50],
])("failed sends without faults give the objection %s", async (objection, bytes) => {
  const calm = { work: { ...WORK, failures: 5 }, outcome: { disks: [{ bytes, size: 100 }] } };
  expect(await compare({ amount: 0 }, calm)).toMatchObject({ effect: "fails", objection });
});
