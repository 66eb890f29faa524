/**
 * A fault on a real cluster falls anywhere between two heartbeats. A simulated cluster has only just booted,
 * so without a phase, every seed would strike at the same point of its timers.
 */
import { brokerConfigOf, type ClusterSpec, zooKeeperConfigOf } from "../cluster/backend.ts";
import { MILLISECOND, type Micros, RandomStream } from "../sim/index.ts";

/** A phase has four decimal places. */
const STEPS = 10_000;
/** Steps of the golden ratio spread any number of consecutive seeds evenly. */
const STRIDE = 6_181;
/** Waiting costs CPU time on real Kafka. */
const LONGEST_WAIT_MS = 3_000;

/** Returns a number from 0 to below 1. */
export function phaseOfSeed(seed: string): number {
  if (!/^\d+$/.test(seed)) return new RandomStream("phase", seed).below(STEPS) / STEPS;
  const position = Number(seed.slice(-4)) + STEPS - 1;
  return ((position * STRIDE) % STEPS) / STEPS;
}

/** How long the load waits after the boot: that share of the time between two heartbeats or ticks. */
export function loadDelay(spec: ClusterSpec, phase: number): Micros {
  const config = brokerConfigOf(spec);
  const ping = config["zookeeper.session.timeout.ms"] / 3;
  const period =
    spec.cluster.zookeeper > 0
      ? Math.max(zooKeeperConfigOf(spec).tickTime, ping)
      : config["broker.heartbeat.interval.ms"];
  return Math.floor(phase * Math.min(period, LONGEST_WAIT_MS) * MILLISECOND);
}
