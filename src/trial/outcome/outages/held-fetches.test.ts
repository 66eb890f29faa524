import { expect, it } from "vitest";
import { brokerConfig } from "../../../model/kafka/config.ts";
import { Observers, SECOND } from "../../../sim/index.ts";
import { HeldFetches } from "./held-fetches.ts";

/** Broker 2 has a maximum below its minimum, and broker 3 does not. Both copy from broker 1 at `times`. */
function copiedAt(kind, times) {
  const observers = new Observers();
  const held = new HeldFetches(observers, { partition: () => ({ state: { leader: 1 } }) });
  for (const [broker, maxBytes] of [
    [2, 1],
    [3, 1000],
  ]) {
    const config = brokerConfig({
      "replica.fetch.min.bytes": 200,
      "replica.fetch.max.bytes": maxBytes,
    });
    observers.emitStep({ kind, broker, config }, broker, 0);
    for (const time of times) {
      observers.emit(
        { kind: "LogAppended", broker, topic: "other", partition: 0 },
        broker,
        time * SECOND,
      );
    }
  }
  return held;
}

const STALL = { from: 1 * SECOND, to: 3 * SECOND };

it.each(["BrokerConfigured", "PropertiesRead"])(
  "explains a long stall only for the follower whose maximum is below its minimum (%s)",
  (kind) => {
    const held = copiedAt(kind, [1, 1.5, 2, 2.5, 3]);
    expect(held.explains(2, 1, STALL)).toBe(true);
    expect(held.explains(3, 1, STALL)).toBe(false);
    expect(held.explains(3, 1, { from: 0, to: SECOND / 2 })).toBe(true);
  },
);

it("does not explain a stall in which the follower got nothing from that leader for a while", () => {
  expect(copiedAt("BrokerConfigured", [1, 2.5, 3]).explains(2, 1, STALL)).toBe(false);
  expect(copiedAt("BrokerConfigured", [1, 1.5]).explains(2, 1, STALL)).toBe(false);
  expect(copiedAt("BrokerConfigured", [1, 1.5, 2, 2.5, 3]).explains(2, 4, STALL)).toBe(false);
});
