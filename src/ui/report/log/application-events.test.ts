/** Tests how narratives describe applications. */
import { expect, test } from "vitest";
import type { Observation } from "../../../sim/index.ts";
import { narrateApplicationEvent } from "./application-events.ts";

const told = (fact: object) => narrateApplicationEvent(fact as Observation, "shop1");
const printed = (text: string) => told({ kind: "ApplicationPrinted", text, stream: "err" });

test("an outgoing call shows its request, and whether the response was lost", () => {
  const fact = { kind: "OutsideAsked", client: "shop1", what: "POST https://pay.example/charges" };
  expect(told({ ...fact, body: '{"order":7}', lost: true })).toBe(
    'shop1 calls POST https://pay.example/charges {"order":7}: done, but the response is lost',
  );
  expect(told({ ...fact, body: "", lost: false })).toBe(
    "shop1 calls POST https://pay.example/charges: done",
  );
});

test("stack frames and library log lines are omitted", () => {
  expect(printed("Error: no money")).toBe("shop1 prints: Error: no money");
  expect(printed("    at pay (/app/service.js:14:12)")).toBeNull();
  expect(printed("    at /app/service.js:14:12")).toBeNull();
  expect(printed("  at noon: 3 orders")).toBe("shop1 prints:   at noon: 3 orders");
  expect(printed('{"level":"WARN","logger":"kafkajs","message":"x"}')).toBeNull();
});
