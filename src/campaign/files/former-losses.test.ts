import { expect, test } from "vitest";
import { fakeOutcome } from "../../trial/outcome/testing/fake-outcome.ts";
import { formerLosses } from "./former-losses.ts";

test("a violation at another offset does not take over a waived loss", () => {
  const finding = { check: "NoAcknowledgedWriteLost", topic: "orders", partition: 0, offset: 250 };
  const outside = [{ ...finding, waiver: "unclean-election" }];
  const partitions = [{ partition: "orders-0", lost: 5, lostOffsets: [250, 254] }];
  const outcome = fakeOutcome({ lost: 5, partitions });
  const causes = (offset) =>
    formerLosses({ outcome, outside, violations: [{ ...finding, offset }] }).map(
      ({ status }) => status,
    );
  expect(causes(0)).toEqual(["expected"]);
  expect(causes(250)).toEqual(["violated"]);
});
