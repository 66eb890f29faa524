import { expect, it } from "vitest";
import { MILLISECOND, SECOND, World } from "../../../sim/index.ts";
import { ControllerLink } from "./controller-link.ts";
import { listenForControllers } from "./controller-listener.ts";

/** True if the first request gets a response when each message takes 200 ms. */
function hasResponded(timeoutMs: number): boolean {
  const latency = { minimum: 200 * MILLISECOND, tail: 0 };
  const world = new World({ seed: "1", checked: true, latency });
  const responses: boolean[] = [];
  world.addNode({
    name: "ctl1",
    group: "controller",
    factory: (context) => {
      listenForControllers(context, (_request, reply) =>
        reply({ errorCode: 0, leaderId: -1, leaderEpoch: 0 }),
      );
      return {};
    },
  });
  world.addNode({
    name: "b1",
    group: "broker",
    factory: (context) => {
      const link = new ControllerLink(context, 0);
      link.ask("ApiVersions", {}, timeoutMs, (body) => responses.push(body !== null));
      return {};
    },
  });
  for (const node of world.nodes) world.start(node);
  world.runUntil(5 * SECOND);
  expect(responses).toHaveLength(1);
  return responses[0] as boolean;
}

it("starts a request's timeout when it is sent, not when the connection is requested", () => {
  expect(hasResponded(600)).toBe(true);
  expect(hasResponded(350)).toBe(false);
});
