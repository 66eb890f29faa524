/**
 * Tests that the registry is complete and consistent. The catalog's test covers which checks catch
 * which variants.
 */

import { describe, expect, it } from "vitest";
import { CONSUMER } from "../clients/consumer/decisions.ts";
import { PRODUCER } from "../clients/producer/decisions.ts";
import { KAFKA } from "../kafka/decisions.ts";
import { ZOOKEEPER } from "../zookeeper/decisions.ts";
import { replacedBy, VARIANT_IDS, VARIANTS } from "./registry.ts";

/** No check is known to catch these yet. */
const NOT_YET_CAUGHT: readonly string[] = [
  "reset-asks-former-leader",
  "marker-of-deleted-topic-awaited",
  "last-commit-awaited",
  "former-answer-expels",
  "consumer-takes-outdated-answer",
];

describe("the registry of variants", () => {
  it("has at least 60, each with a sentence, a source and a check", () => {
    expect(VARIANT_IDS.length).toBeGreaterThanOrEqual(60);
    for (const id of VARIANT_IDS) {
      const { description, source, caughtBy } = VARIANTS[id];
      expect(id).toMatch(/^[a-z]+(-[a-z]+)*$/);
      expect(description.length).toBeGreaterThan(20);
      expect(source).not.toBe("");
      expect([id, caughtBy.length > 0]).toEqual([id, !NOT_YET_CAUGHT.includes(id)]);
    }
  });

  it("names every ablation of the TLA+ modules", () => {
    const sources = VARIANT_IDS.map((id) => VARIANTS[id].source).join("\n");
    for (const ablation of [
      "UNCLEAN_ELECTION",
      "ISR_NO_CAS",
      "NO_TRUNCATION",
      "TRUNC_TO_HW",
      "EXPAND_WITHOUT_EPOCH",
      "OLD_EXPAND",
      "UNFENCED_HW_INC",
      "UNFENCED_TRUNC",
      "KIP101_LOOKUP",
      "UNFENCED_FETCH",
      "ASYNC_ISR_NO_PENDING",
    ]) {
      expect(sources).toContain(ablation);
    }
  });

  it("replaces only existing decisions, and at least one per variant", () => {
    const tables: object = {
      ...KAFKA,
      consumer: CONSUMER,
      producer: PRODUCER,
      zookeeper: ZOOKEEPER,
    };
    const known = Object.entries(tables).flatMap(([room, table]) =>
      Object.keys(table).map((decision) => `${room}.${decision}`),
    );
    expect(replacedBy(null)).toEqual({});
    for (const id of VARIANT_IDS) {
      const replaced = Object.entries(replacedBy(id)).flatMap(([room, table]) =>
        Object.keys(table).map((decision) => `${room}.${decision}`),
      );
      expect([id, replaced.length > 0]).toEqual([id, true]);
      expect(known).toEqual(expect.arrayContaining(replaced));
    }
    expect(() => replacedBy("no-trunction")).toThrow(RangeError);
  });
});
