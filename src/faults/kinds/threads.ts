/** The fault that holds up a part of a process. */
import { MILLISECOND } from "../../sim/index.ts";
import { effect, fallingShort } from "../effect.ts";
import { rate } from "./fields.ts";
import { nodeFault } from "./kind.ts";

/** A `thread-stall` has kept a thread from running. */
export interface ThreadStalled {
  readonly kind: "ThreadStalled";
  /** The name of the JVM's thread. */
  readonly thread: string;
}

export const THREAD_STALL = nodeFault({
  kind: "thread-stall",
  description:
    "Some threads of a server do not return from their next wait until the fault ends, while the others run. It needs `--real`",
  duration: { rule: "default", duration: 200 * MILLISECOND },
  fields: {
    perMille: { ...rate(1_000, 300), description: "The chance that the seed picks each thread" },
  },
  needsReal: true,
  obstacle: {
    of: "machine",
    subject: "a thread",
    state: "stalled",
    isMild: true,
    condition: "has a stalled thread",
  },
  effects: { node: { stalls: "threads" } },
  sample: (sampler) => ({
    target: sampler.target ?? "any(servers)",
    duration: sampler.duration("short"),
    perMille: sampler.random.pick([100, 300, 500]),
  }),
  strike({ perMille }, { world, node }) {
    const { name, process, running } = node;
    if (!running) return fallingShort(effect(), "missed", () => `${name} was not running`);
    let hasHeld = false;
    const release = process?.stallThreads?.(1_000 * perMille, (thread) => {
      hasHeld = true;
      const stalled: ThreadStalled = { kind: "ThreadStalled", thread };
      world.observe(stalled, node.id);
    });
    if (release === undefined)
      return fallingShort(effect(), "futile", () => `${name} is not a server of real Kafka`);
    return fallingShort(
      effect(release),
      "missed",
      () => (hasHeld ? null : `it picked no thread of ${name} that had work to do`),
      { hasBegun: true },
    );
  },
});
