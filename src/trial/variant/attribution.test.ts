import { describe, expect, it } from "vitest";
import { attributeWaived } from "./attribution.ts";

describe.each([
  ["NoAcknowledgedWriteLost", "lost"],
  ["duplicate", "duplicated"],
  ["OrderPerKey", "outOfOrder"],
  ["poll-skip", "skipped"],
])("%s", (check, figure) => {
  it.each([
    ["variant", [5, 5, 0, 4, 5, 5], []],
    ["variant", [50, 50, 40, 60, 50], [2, 3, 2]],
    ["kafka", [5, 5, 5, 5, 5], [0, 0, 0, 4]],
    ["kafka", [50, 2, 2, 2, 2], [2, 3, 2]],
    ["unknown", [5, 0, 5], []],
    ["unknown", [5, 5, 5, 5, 5], [0, null]],
  ])("the cause is %s if the variant harms %j and Kafka %j", (cause, variant, kafka) => {
    const twins = (side, timing) => {
      const harmed = { variant, kafka }[side][timing];
      const phases = harmed === null ? [] : [{ name: "final reads" }];
      return {
        violations: [],
        outside: harmed ? [{ check }] : [],
        outcome: { [figure]: harmed },
        phases,
      };
    };
    expect(attributeWaived(check, "unclean-election", twins).cause).toBe(cause);
  });
});
