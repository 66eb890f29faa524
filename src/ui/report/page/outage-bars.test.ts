/** Tests the outage bars of the timeline. */
import { expect, test } from "vitest";
import type { Outage } from "../../../trial/outcome/outcome.ts";
import { outageBars, outageLabelAt } from "./outage-bars.ts";
import type { Timeline } from "./timeline.ts";

const down = (from: number, to: number) => ({ from, to, error: null, reason: "b1 was down" });
const OUTAGES: readonly Outage[] = [
  {
    of: "writes",
    partition: "orders-0",
    client: "p1",
    from: 10,
    to: 30,
    causes: [
      down(10, 20),
      { from: 20, to: 30, error: "NOT_ENOUGH_REPLICAS", reason: "ISR 1 of 2" },
    ],
  },
  { of: "reads", partition: "orders-0", client: "c1", from: 5, to: 25, causes: [down(5, 25)] },
];
const timeline = { recording: { trial: { outcome: { outages: OUTAGES } } } } as unknown as Timeline;

test("each outage gets a bar with all of its causes, in time order", () => {
  expect(outageBars(timeline)).toMatchObject([
    { from: 5, to: 25, label: "c1: no reads from orders-0: b1 was down" },
    {
      from: 10,
      to: 30,
      label: "p1: no writes to orders-0: b1 was down, then ISR 1 of 2 (NOT_ENOUGH_REPLICAS)",
    },
  ]);
});

test("the description at a given time has the cause at that time", () => {
  expect(outageLabelAt(timeline, { partition: "orders-0" }, 22)).toBe(
    "; p1 could not write: ISR 1 of 2 (NOT_ENOUGH_REPLICAS); c1 read nothing: b1 was down",
  );
  expect(outageLabelAt(timeline, { client: "p1" }, 12)).toBe(
    "; could not write to orders-0: b1 was down",
  );
  expect(outageLabelAt(timeline, { client: "p1" }, 30)).toBe("");
});
