/** Faults that stop, pause or slow down a process. */
import { MILLISECOND, SECOND } from "../../sim/index.ts";
import { effect, fallingShort } from "../effect.ts";
import type { FaultSampler } from "../sampler.ts";
import { duration } from "./fields.ts";
import { type FaultOf, nodeFault, seriesFault, UNTIL_HEAL, UNTIL_HEAL_OR_EVER } from "./kind.ts";

export const KILL = nodeFault({
  kind: "kill",
  description:
    "The process gets SIGKILL, so its memory is lost but the page cache survives. It restarts when the fault ends",
  duration: UNTIL_HEAL_OR_EVER,
  fields: {},
  usual: true,
  effects: { node: { stopsAs: ["NodeKilled"], shutdown: "crash", keepsDown: true } },
  denseRank: 1,
  sample: (sampler) => sampler.outage(),
  strike: (_, struck) => struck.end(() => struck.world.kill(struck.node)),
});

export const STOP = nodeFault({
  kind: "stop",
  description:
    "The process gets SIGTERM and shuts down gracefully, which may take a while. It restarts when the fault ends, and is killed first if it is still shutting down",
  duration: UNTIL_HEAL_OR_EVER,
  fields: {},
  obstacle: { of: "machine", subject: "a shutdown", state: "requested", isMild: true },
  effects: {
    node: { stopsAs: ["NodeKilled", "NodeExited"], shutdown: "graceful", keepsDown: true },
  },
  denseRank: 2,
  sample: (sampler) => sampler.outage(),
  strike: (_, struck) => struck.end(() => struck.stop()),
});

export const ROLLING_RESTART = seriesFault({
  kind: "rolling-restart",
  description:
    "The targets are shut down gracefully and restarted, one after another. Each restarts after the time in `for`, and is killed first if it is still shutting down. With `when: in sync`, it waits for the partitions before and after each",
  duration: { rule: "default", duration: 5 * SECOND },
  fields: {
    by: duration("The time from one node's restart to the next one's shutdown", 0, 5 * SECOND),
  },
  effects: { node: { shutdown: "graceful" } },
  sample(sampler) {
    const by = sampler.duration("short");
    return { duration: sampler.duration("short"), target: sampler.target ?? "brokers", by };
  },
  pauseAfterStep: ({ by }) => by,
  expand: ({ at, by, duration: lasts }, nodes) =>
    nodes.map(({ name }, i): FaultOf<"stop", object> => {
      const begin = at + i * ((lasts ?? 0) + by);
      return { kind: "stop", at: begin, duration: Math.max(1, lasts ?? 0), target: name };
    }),
});

export const FAST_RESTART = nodeFault({
  kind: "fast-restart",
  description: "The process is killed, and restarts before its session has expired",
  duration: { rule: "default", duration: 20 * MILLISECOND },
  fields: {},
  usual: true,
  effects: {
    node: { stopsAs: ["NodeKilled"], shutdown: "crash", keepsDown: true, restartsQuickly: true },
  },
  sample: (sampler) => sampler.outage("blink"),
  strike: (_, struck) => struck.end(() => struck.world.kill(struck.node)),
});

export const PAUSE = nodeFault({
  kind: "pause",
  description:
    "The process freezes, as in a long GC pause or after SIGSTOP, and its connections stay open",
  duration: UNTIL_HEAL,
  fields: {},
  usual: true,
  effects: { node: { stopsAs: ["NodePaused"] } },
  denseRank: 5,
  sample: (sampler) => sampler.outage(),
  strike: (_, struck) => struck.pause(),
});

export const SLOW = nodeFault({
  kind: "slow",
  description: "Each event that the process handles takes CPU time",
  duration: UNTIL_HEAL,
  fields: { by: duration("CPU time per event", 1) },
  obstacle: {
    of: "machine",
    subject: "the CPU",
    state: "slow",
    isMild: true,
    condition: "has a slow CPU",
  },
  effects: { node: { eventCost: ({ by }) => by } },
  forms: [{ by: "20ms" }],
  sample(sampler) {
    const { sign: _, ...defect } = sampler.defect();
    return { ...defect, by: sampler.random.pick([1, 5, 50]) * MILLISECOND };
  },
  strike({ by }, struck) {
    const { world, node } = struck;
    world.slow(node, struck.add("turnCost", by));
    return struck.whileRunning(effect(() => world.slow(node, struck.add("turnCost", -by))));
  },
});

const QUORUM = ["zookeeper", "controller"];

export const SESSION_EXPIRY = nodeFault({
  kind: "session-expiry",
  description:
    "The broker is cut off from ZooKeeper or, in KRaft, from the controllers. Without `for`, this lasts until its session has expired",
  duration: UNTIL_HEAL,
  fields: {},
  usual: true,
  untilExpired: true,
  obstacle: { of: "control-plane", subject: "the link to the quorum", state: "cut" },
  effects: { link: { hindrance: "blocked", blocks: "quorum" } },
  sample: (sampler) => ({
    target: sampler.target ?? sampleHolder(sampler),
    duration: sampler.random.chance(1, 3) ? sampler.duration("around") : null,
  }),
  strike({ duration }, struck) {
    const { group, name } = struck.node;
    const cut = struck.whileRunning(struck.cutFrom(QUORUM));
    if (group === "broker") return cut;
    if (/^zkc\d+$/.test(name)) {
      const reason = `${name} is not a broker, so the expiry of its session does not end the fault`;
      return duration === null ? fallingShort(cut, "partial", () => reason) : cut;
    }
    // A member of the quorum is still cut off from the others.
    const degree = QUORUM.includes(group) ? "partial" : "futile";
    return fallingShort(cut, degree, () => `${name} is not a broker, so it has no broker session`);
  },
});

/** A broker whose session matters. */
function sampleHolder(sampler: FaultSampler): string {
  const partition = sampler.partition();
  const leader = partition === null ? [] : [[4, `leader(${partition})`] as const];
  return sampler.weighted([[3, "controller"], [2, "any(brokers)"], ...leader]);
}
