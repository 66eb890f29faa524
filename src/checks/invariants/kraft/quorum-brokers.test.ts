import { expect, it } from "vitest";
import { Stream } from "../../testing/stream.ts";
import { emit } from "../../waivers/testing/premises.ts";

it("an expired heartbeat renews the session only at the controller that received it", () => {
  const findingsIfFencedBy = (node: number) => {
    const stream = new Stream({ features: { kraft: true } });
    emit(stream, "HeartbeatExpired", { broker: 1 }, 1);
    emit(stream, "BrokerFenced", { broker: 1, reason: "session" }, node);
    return stream.invariants.stats.find(({ name }) => name === "BrokersComeAndGo")?.found;
  };
  expect([1, 2].map(findingsIfFencedBy)).toEqual([1, 0]);
});
