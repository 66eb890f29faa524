/** A client knows which of its requests are retries. The result must count their damage or leave it open. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { headlineOf } from "../../../src/analysis/summary/headline.ts";
import { summarize } from "../../../src/analysis/summary/summary.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { sized } from "../../../src/util/testing/samples.ts";
import { VirtualClient } from "./testing/virtual-client.ts";
import { scenarioWith } from "./testing/ways.ts";

/** What happens to a call. A `rejected` or `queued` one is sent after all the others. */
const CALLS = fc.array(fc.constantFrom("sent", "sent twice", "timed out", "rejected", "queued"), {
  minLength: 2,
  maxLength: 4,
});

test.each(fc.sample(fc.record({ calls: CALLS }), { numRuns: sized(25, 200), unbiased: true }))(
  "the result claims only what the wire shows of $calls",
  ({ calls }) => {
    const client = new VirtualClient(
      scenarioWith({ topics: [{ name: "orders", partitions: 1 }] }),
      "1",
    );
    const postponed: string[] = [];
    let overtaken = 0;
    client.wait(500);
    for (const [i, call] of calls.entries()) {
      if (call === "rejected") client.refuseProduce(ErrorCode.NOT_ENOUGH_REPLICAS);
      if (call !== "queued") client.produce([`${i}`], { waits: call !== "timed out" });
      if (call === "sent twice" || call === "timed out") client.produce([`${i}`]);
      if (call === "rejected" || call === "queued") postponed.push(`${i}`);
      const isPassed =
        calls.slice(0, i).includes("queued") ||
        calls.slice(i).some((later) => later !== "rejected" && later !== "queued");
      if (call === "rejected" && isPassed) overtaken++;
    }
    for (const value of postponed) client.produce([value]);
    const result = client.stop();
    const count = (kind: string): number => calls.filter((call) => call === kind).length;
    const equalRecords = count("sent twice") + count("timed out");
    expect(result).toMatchObject({
      status: overtaken > 0 ? "expected" : "passed",
      outcome: {
        acknowledged: calls.length + equalRecords,
        duplicated: 0,
        outOfOrder: overtaken,
        wireOnly: { equalRecords, assumedRetries: count("rejected") },
      },
    });
    const shown = JSON.stringify(summarize(result, true).rows);
    expect(shown.includes("taken for its retry")).toBe(count("rejected") > 0);
    expect(headlineOf(result)).not.toMatch(equalRecords > 0 ? /duplicated|reordered/ : /reordered/);
  },
);
