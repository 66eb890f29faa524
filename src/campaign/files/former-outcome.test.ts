import { expect, test } from "vitest";
import { fakeOutcome } from "../../trial/outcome/testing/fake-outcome.ts";
import { withExistingLosses } from "./former-losses.ts";
import { outcomeOf } from "./former-outcome.ts";

const OUTAGE = { of: "writes", client: "p1", partition: "orders-0", from: 0, to: 9 };
const kill = { index: 0, kind: "kill", target: "b1", at: 5 };
const causes = [
  { from: 0, to: 3, error: null, reason: "cause unknown" },
  { from: 3, to: 9, error: null, reason: "b1 was down", root: { faults: [kill] } },
];

test("an outage with only causes gets a span for each, and the outcome gets its missing figures", () => {
  const { downtime: _downtime, backlogs: _backlogs, ...older } = fakeOutcome();
  const outcome = outcomeOf({ ...older, outages: [{ ...OUTAGE, causes }] });
  expect(outcome).toMatchObject({ backlogs: [], downtime: { writes: 9, reads: 0 } });
  expect(outcome.outages[0]).not.toHaveProperty("causes");
  expect(outcome.outages[0].spans).toMatchObject([
    { description: "cause unknown", faults: [], causes: [{ root: null, waits: [] }] },
    { description: "b1 was down", faults: [kill] },
  ]);
});

test("stored spans get their part of the causes, and no fault that came after them", () => {
  const spans = [
    { from: 0, to: 4 },
    { from: 4, to: 9 },
  ];
  const { outages } = outcomeOf(fakeOutcome({ outages: [{ ...OUTAGE, spans, causes }] }));
  expect(outages[0].spans).toMatchObject([
    {
      faults: [],
      causes: [
        { from: 0, to: 3 },
        { from: 3, to: 4 },
      ],
    },
    { faults: [kill], causes: [{ from: 4, to: 9 }] },
  ]);
});

test("harmed existing data joins the counts of an outcome that left it out, and only once", () => {
  const cause = { name: "only-copy-lost", status: "expected", reason: "its only copy was lost" };
  const loss = { topic: "orders", partition: 0, figure: "lost", at: 7, cause };
  const existing = {
    ...{ bytes: 500_000, deleted: 0, lost: 163_840, unreadable: 0 },
    losses: [{ ...loss, bytes: 163_840, offsets: [0, 9] }],
    skips: [{ client: "billing", partition: "orders-1", bytes: 32_768 }],
  };
  const outcome = outcomeOf(fakeOutcome({ lost: 3, existing }));
  expect(outcome).toMatchObject({
    lost: 13,
    skipped: 2,
    volumes: { lost: { existing: { records: 10, bytes: 163_840 } } },
  });
  expect(outcomeOf(outcome)).toEqual(outcome);
  const losses = withExistingLosses([{ ...cause, cause: cause.name, records: 3 }], outcome);
  expect(losses).toMatchObject([{ cause: cause.name, records: 13 }]);
  expect(withExistingLosses(losses, outcome)).toEqual(losses);
});
