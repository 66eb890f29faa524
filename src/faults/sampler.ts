/**
 * Random choices that the kinds of fault share: their targets and durations.
 *
 * Targets are biased toward leaders, the controller and whole ISRs. Durations fall below, around
 * and above the session timeout, because what matters is which of two timeouts fires first.
 */
import { MILLISECOND, type Micros, type RandomStream } from "../sim/index.ts";
import type { Direction } from "./kinds/fields.ts";

/** The nodes and topics that a nemesis may target. */
export interface NemesisTopology {
  readonly brokers: readonly string[];
  readonly zookeeper: readonly string[];
  readonly clients: readonly string[];
  readonly topics: readonly { readonly name: string; readonly partitions: number }[];
  /** Some clients use transactions, each with its name as its `transactional.id`. */
  readonly hasTransactions?: boolean;
  /** Some of the clients are applications. */
  readonly hasApplications?: boolean;
  /** The clients include services such as databases. */
  readonly hasServices?: boolean;
  /** If set, `zookeeper` lists the KRaft controllers. */
  readonly isKRaft?: boolean;
}

/** The settings that all faults of one nemesis share. */
export interface StrikeContext {
  readonly random: RandomStream;
  readonly topology: NemesisTopology;
  /** The brokers' session timeout, in microseconds. */
  readonly sessionTimeout: Micros;
  /** True if ZooKeeper servers may be targeted. */
  readonly zooKeeper: boolean;
  /** True if client processes may be targeted. `only` excludes the servers. */
  readonly clients: boolean | "only";
}

/** Choices with their relative weights. */
export type Weighted = readonly (readonly [number, string])[];

function pickWeighted(random: RandomStream, choices: Weighted): string {
  let total = 0;
  for (const [weight] of choices) total += weight;
  let rest = random.below(total);
  for (const [weight, choice] of choices) {
    if (rest < weight) return choice;
    rest -= weight;
  }
  throw new Error("weights do not add up");
}

/**
 * A class of durations. `blink` is up to 500 ms, `short` up to half a session timeout, `around` up
 * to one and a half, and `long` up to three.
 */
export type Span = "blink" | "short" | "around" | "long";

export function sampleSpan(span: Span, { random, sessionTimeout }: StrikeContext): Micros {
  const timeout = Math.floor(sessionTimeout / MILLISECOND);
  const millis = () => {
    switch (span) {
      case "blink":
        return random.between(5, 500);
      case "short":
        return random.between(500, Math.max(501, Math.floor(timeout / 2)));
      case "around":
        return random.between(Math.floor(timeout / 2), Math.floor((timeout * 3) / 2));
      default:
        return random.between(Math.floor((timeout * 3) / 2), timeout * 3);
    }
  };
  return Math.max(1, millis()) * MILLISECOND;
}

const OUTAGE: readonly Span[] = ["blink", "short", "short", "around", "around", "long"];

/** A random partition of the user's topics, such as `orders-0`, or null if there are none. */
function samplePartition({ random, topology }: StrikeContext): string | null {
  if (topology.topics.length === 0) return null;
  const topic = random.pick(topology.topics);
  return `${topic.name}-${random.below(topic.partitions)}`;
}

/** The target of a process fault: usually one node, and rarely a whole ISR or all brokers. */
function sampleProcess(context: StrikeContext): string {
  const { random, topology } = context;
  if (context.clients === "only") return random.pick(topology.clients);
  const partition = samplePartition(context);
  const choices: [number, string][] = [
    [3, "any(brokers)"],
    [3, "controller"],
  ];
  if (partition !== null) {
    choices.push([6, `leader(${partition})`], [3, `any(followers(${partition}))`]);
    choices.push([1, `isr(${partition})`], [1, `leader(${partition}), controller`]);
  }
  choices.push([1, "half(brokers)"], [1, "brokers"]);
  if (context.zooKeeper) choices.push([2, "zk-leader"], [2, "any(zookeeper)"], [1, "zookeeper"]);
  if (context.clients && context.topology.clients.length > 0) choices.push([12, "any(clients)"]);
  return pickWeighted(random, choices);
}

/** The target of a clock or disk fault. */
function sampleMachine(context: StrikeContext): string {
  if (context.clients === "only") return context.random.pick(context.topology.clients);
  const partition = samplePartition(context);
  const choices: [number, string][] = [[3, "any(brokers)"]];
  if (partition !== null) choices.push([4, `leader(${partition})`], [1, `isr(${partition})`]);
  if (context.zooKeeper) choices.push([2, "any(zookeeper)"], [1, "zk-leader"]);
  return pickWeighted(context.random, choices);
}

/** The target and peers of a network fault. */
function sampleSides(context: StrikeContext): { target: string; peers: string | null } {
  const { random } = context;
  const target = sampleMachine(context);
  if (context.clients === "only") {
    const { random, topology } = context;
    return { target, peers: topology.hasServices ? random.pick(["brokers", null]) : "brokers" };
  }
  const peers: [number, string][] = [
    [4, ""],
    [3, "zookeeper"],
    [3, "brokers"],
  ];
  if (context.topology.clients.length > 0) peers.push([2, "clients"]);
  const drawn = pickWeighted(random, peers);
  return { target, peers: drawn === "" ? null : drawn };
}

/** Fixes the target or the duration of a generated fault. */
export interface Aim {
  readonly target?: string;
  readonly span?: Span;
}

type Outage = { readonly duration: Micros; readonly target: string };

/**
 * The random choices for one fault. Each call consumes randomness, so a kind must keep its calls in
 * order.
 */
export class FaultSampler {
  readonly context: StrikeContext;
  readonly random: RandomStream;
  /** The fixed target, or undefined to choose one at random. */
  readonly target: string | undefined;
  readonly #span: Span;

  constructor(context: StrikeContext, { target, span }: Aim) {
    this.context = context;
    this.random = context.random;
    this.target = target;
    this.#span = span ?? this.random.pick(OUTAGE);
  }

  duration(span = this.#span): Micros {
    return sampleSpan(span, this.context);
  }

  /** A random partition of the user's topics, such as `orders-0`, or null if there are none. */
  partition(): string | null {
    return samplePartition(this.context);
  }

  machine(): string {
    return this.target ?? sampleMachine(this.context);
  }

  weighted(choices: Weighted): string {
    return pickWeighted(this.random, choices);
  }

  /** A process that is down for a while. */
  outage(span = this.#span): Outage {
    const target = this.target ?? sampleProcess(this.context);
    return { duration: this.duration(span), target };
  }

  /** A machine with a faulty clock or disk for a while. `sign` is the direction of the error. */
  defect(): Outage & { readonly sign: number } {
    const target = this.machine();
    return { duration: this.duration(), target, sign: this.random.pick([-1, 1]) };
  }

  /** The target and peers of a network fault. */
  sides(): { readonly target: string; readonly peers: string | null } {
    const sides = sampleSides(this.context);
    return { ...sides, target: this.target ?? sides.target };
  }

  direction(): Direction {
    const drawn = this.random.below(5);
    if (drawn === 0) return "in";
    return drawn === 1 ? "out" : "both";
  }

  link(): Outage & { readonly peers: string | null; readonly direction: Direction } {
    const sides = this.sides();
    return { duration: this.duration(), ...sides, direction: this.direction() };
  }
}
