/** Tracks the model's brokers whose log directories have all worked since they started. */
import type { BrokerConfigured } from "../../../model/kafka/duty-steps.ts";
import type { CheckContext } from "../invariant.ts";
import type { Deadlines } from "./deadlines.ts";

/**
 * Returns each broker's state by node. `create` makes it anew for each incarnation. A broker with a failed
 * directory has no entry and no duties.
 */
export function trackBrokers<State, Key>(
  { observers }: CheckContext,
  deadlines: Deadlines<Key>,
  create: (broker: BrokerConfigured) => State,
): ReadonlyMap<number, State> {
  const brokers = new Map<number, State>();
  observers.onStep("BrokerConfigured", (step, node) => void brokers.set(node, create(step)));
  observers.on("LogDirectoryFailed", (_, node, at) => {
    brokers.delete(node);
    deadlines.endAll(node, at);
  });
  return brokers;
}
