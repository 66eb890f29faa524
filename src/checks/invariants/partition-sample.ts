/** Lets the rules that only check the model's own fetches and batches watch a sample of the partitions. */
import type { Observation, ObservationListener, Observers } from "../../sim/index.ts";
import type { CheckContext } from "./invariant.ts";

/** A prime, so that the sample has leaders on all brokers. */
const STRIDE = 31;

export const UNSAMPLED = `for the partitions outside a sample of one in ${STRIDE}, because the trial is large`;
export const NOT_IN_SAMPLE = "nothing in this large trial's sample of the partitions exercised it";

type Listener = ObservationListener<Observation & { readonly partition?: unknown }>;
type Subscribe = (kind: string, listener: Listener) => void;

/** Returns a context that gets no event of a partition outside the sample. Its checks report that. */
export function sampledContext(context: CheckContext): CheckContext {
  const all = context.observers as unknown as Record<"on" | "onStep", Subscribe>;
  const observers = {
    on: sampled((kind, listener) => all.on(kind, listener)),
    onStep: sampled((kind, listener) => all.onStep(kind, listener)),
  };
  return {
    ...context,
    observers: observers as unknown as Observers,
    check(name) {
      const check = context.check(name);
      check.suspend(UNSAMPLED);
      return check;
    },
  };
}

/** The listeners of one kind share a subscription, so that an event is tested only once. */
function sampled(subscribe: Subscribe): Subscribe {
  const byKind = new Map<string, Listener[]>();
  return (kind, listener) => {
    if (byKind.get(kind)?.push(listener) !== undefined) return;
    const listeners = [listener];
    byKind.set(kind, listeners);
    subscribe(kind, (event, node, at) => {
      const { partition } = event;
      if (typeof partition === "number" && partition % STRIDE !== 0) return;
      for (const each of listeners) each(event, node, at);
    });
  };
}
