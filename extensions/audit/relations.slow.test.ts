/** Tests a small sample of the relations between audits. `npm run bench -- audit` runs a larger one. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { plainSystems, renamings } from "./testing/generated.ts";
import { Relations } from "./testing/relations.ts";

const LOW_RATE = [{ key: "rate", value: "2" }];
const QUICK = [
  { key: "timeouts", value: "fast" },
  { key: "rate", value: "4" },
];
const [first, ...others] = fc.sample(plainSystems(1), { numRuns: 3, seed: 3 });
const outages = new Relations(["lost-zone"], LOW_RATE);

test("a calculation from replicas, racks and quorums agrees on what stops writes", async () => {
  for (const plain of [first, ...others])
    expect(await outages.agreesWithCalculation(plain)).toEqual([]);
});

test("names and order change no finding", async () => {
  const [renamed] = fc.sample(renamings(first), { numRuns: 1, seed: 1 });
  expect(await outages.ignoresNames(first, renamed)).toEqual([]);
});

const unsafe = {
  ...first,
  mode: "dedicated",
  quorum: 3,
  brokers: [1, 2].map((id) => ({ id, rack: `r${id}`, isController: false })),
  minIsr: 1,
  offsetsFactor: 2,
  topics: [{ name: "orders", factor: 2, minIsr: null, replicas: null }],
  acks: "all",
  isIdempotent: true,
  isUnclean: true,
};

test("neither a safe topic nor a weaker setting hides a loss", async () => {
  const relations = new Relations(["double-failure"], QUICK);
  expect(await relations.neverHidesLoss(unsafe)).toEqual([]);
  expect(relations.trials).toBeGreaterThan(1);
});

test("following the advice causes nothing that it does not name", async () => {
  const relations = new Relations(["double-failure", "broker-crash"], QUICK);
  expect(await relations.namesItsPrice(unsafe)).toEqual([]);
  expect(relations.trials).toBeGreaterThan(4);
});
