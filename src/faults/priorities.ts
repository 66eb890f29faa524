/**
 * Delays messages by priority, in the manner of PCT (Burckhardt et al. 2010). Links get a rank,
 * ranks change at a few points in time, and low ranks are slow. The result is a list of latency
 * faults, which can be replayed and shrunk.
 *
 * Because a rank lasts for a long time, the chance of hitting a given order of d messages depends
 * on d and not on the length of the run.
 */
import { MILLISECOND, type Micros, type RandomStream } from "../sim/index.ts";
import type { Fault } from "./plan.ts";

export interface PriorityContext {
  readonly random: RandomStream;
  readonly start: Micros;
  readonly end: Micros;
  readonly servers: readonly string[];
  /** The brokers' session timeout, in microseconds. Delays stay well below it. */
  readonly sessionTimeout: Micros;
}

/** Generates latency faults for some of the links from `start` to `end`, changing them a few times. */
export function samplePriorities(context: PriorityContext): Fault[] {
  const { random, start, end, servers, sessionTimeout } = context;
  const changes = random.between(2, 6);
  const points = [start];
  for (let i = 0; i < changes; i++) points.push(random.between(start, end));
  points.sort((a, b) => a - b);
  const steps = [2, 10, 50, 200].map((ms) => ms * MILLISECOND);
  const usable = steps.filter((step) => step * 6 < sessionTimeout);
  const faults: Fault[] = [];
  for (const [index, at] of points.entries()) {
    const until = points[index + 1] ?? end;
    if (until - at < MILLISECOND) continue;
    // A third of the servers is slow, each for incoming messages, outgoing ones or both.
    for (const target of random.sample(servers, Math.max(1, Math.floor(servers.length / 3)))) {
      const by = random.pick(usable.length === 0 ? [MILLISECOND] : usable);
      const peers = random.pick([null, null, "brokers", "zookeeper"]);
      const direction = random.pick(["both", "in", "out"] as const);
      faults.push({
        kind: "latency",
        at,
        duration: until - at,
        target,
        peers,
        direction,
        by,
        jitter: 0,
      });
    }
  }
  return faults;
}
