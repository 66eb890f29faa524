/** Generates ordinary trials with one partition, and writes their scenarios. */
import fc from "fast-check";
import { stringify } from "yaml";
import { type Fault, faultPlans, timeoutsOf } from "./faults.ts";
import { SETTINGS, type Settings } from "./settings.ts";
import { weighted } from "./weighted.ts";

export interface GeneratedTrial {
  readonly settings: Settings;
  readonly faults: readonly Fault[];
  /** Records per second. */
  readonly rate: number;
  /** When the producer starts to write. */
  readonly startMs: number;
  /** A node that is in another zone than the rest, and the delay between the zones. */
  readonly distant?: { readonly node: string; readonly latencyMs: number };
  /** The only kinds of fault that the search may use. */
  readonly only?: readonly string[];
  readonly seed: string;
}

/** A search costs as much as hundreds of trials, so consecutive trials share their settings. */
const TRIALS_PER_SETTINGS = 20;

function trialsWith(settings: Settings): fc.Arbitrary<GeneratedTrial> {
  const { request } = timeoutsOf(settings);
  return faultPlans(settings).chain((faults) =>
    fc.record({
      settings: fc.constant(settings),
      faults: fc.constant(faults),
      // At the lowest rate, a request times out before the producer has five in flight.
      rate: fc.constantFrom(3, 6, 15).map((perTimeout) => (perTimeout * 1000) / request),
      // A producer that is cut off from the start gets no metadata, and never has a batch in flight.
      startMs: weighted([cutsOffProducer(faults) ? 9 : 1, 0], [1, request / 2]),
      seed: fc.integer({ min: 1, max: 9999 }).map(String),
    }),
  );
}

function cutsOffProducer([first]: readonly Fault[]): boolean {
  return Object.values(first?.action ?? {}).some(
    (target) => target === "p1" || target === "clients",
  );
}

/** The same seed gives the same trials, and a higher count only adds to them. */
export function generateTrials(seed: number, count: number): GeneratedTrial[] {
  const size = { minLength: TRIALS_PER_SETTINGS, maxLength: TRIALS_PER_SETTINGS };
  const groups = SETTINGS.chain((settings) => fc.array(trialsWith(settings), size));
  const numRuns = Math.ceil(count / TRIALS_PER_SETTINGS);
  return fc.sample(groups, { seed, numRuns, unbiased: true }).flat().slice(0, count);
}

function zonesOf({ mode, brokers }: Settings, far: string): { readonly [node: string]: string } {
  const nodes = ["p1", ...["b1", "b2", "b3"].slice(0, brokers), mode === "kraft" ? "ctl1" : "zk1"];
  return Object.fromEntries(nodes.map((name) => [name, name === far ? "far" : "near"]));
}

/** Returns the text of the trial's scenario file. */
export function scenarioOf({ settings, faults, rate, startMs, distant }: GeneratedTrial): string {
  const { kafka, mode, timeouts, brokers, replicas, broker, topic, producer } = settings;
  const lastEnd = Math.max(startMs, ...faults.map(({ atMs, forMs }) => atMs + forMs));
  return stringify({
    kafka,
    timeouts,
    duration: `${lastEnd + timeoutsOf(settings).request}ms`,
    cluster: {
      [mode === "kraft" ? "controllers" : "zookeeper"]: 1,
      brokers,
      config: broker,
      ...(distant && { racks: [] }),
    },
    ...(distant !== undefined && {
      zones: {
        names: ["near", "far"],
        latency: `${distant.latencyMs}ms`,
        nodes: zonesOf(settings, distant.node),
      },
    }),
    topics: [
      {
        name: "orders",
        replicationFactor: replicas,
        replicas: [[1, 2, 3].slice(0, replicas)],
        config: topic,
      },
    ],
    producers: [{ rate, keys: 1, ...(startMs > 0 && { start: `${startMs}ms` }), config: producer }],
    faults: faults.map(({ action, atMs, forMs }) => ({
      ...action,
      at: `${atMs}ms`,
      for: `${forMs}ms`,
    })),
  });
}
