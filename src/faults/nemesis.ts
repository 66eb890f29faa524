/**
 * The nemesis: draws a fault plan from a seed, swarm style.
 *
 * Each kind is off in about half of the seeds, because what one fault hides another shows only in its
 * absence; the others get wildly different rates. Every kind has a probability and a stability: a
 * least healthy time between two of its faults, so that the cluster gets somewhere. What was drawn is
 * a list to be printed. The reactive part, which strikes at dangerous moments, is in `reactive.ts`.
 */
import { drawLatency, MILLISECOND, type Micros, type RandomStream, SECOND } from "../sim/index.ts";
import { suggestion } from "../util/nearest.ts";
import type { NemesisTopology, StrikeContext } from "./draws.ts";
import { inKRaft } from "./kraft-words.ts";
import {
  FAULT_KINDS,
  type Fault,
  type FaultKind,
  type FaultPlan,
  isFaultKind,
  KINDS,
} from "./plan.ts";
import { drawPriorities } from "./priorities.ts";
import { ReactiveNemesis } from "./reactive.ts";
import { drawFault } from "./strikes.ts";
import { dangerous, drawTriggers } from "./triggers.ts";
import { roughDuration } from "./written.ts";

export type { NemesisTopology } from "./draws.ts";
export { ReactiveNemesis } from "./reactive.ts";

export type NemesisIntensity = "low" | "medium" | "high";

/** `eager` also has links that are slow in turns (PCT), which is what makes such moments last. */
export type Reactive = boolean | "eager";

export interface NemesisOptions {
  /** Of the first and last possible strike, in the plan's time. */
  readonly start: Micros;
  readonly end: Micros;
  /** Restrict to these kinds; absent: the usual ones. An unknown word throws a RangeError. */
  readonly kinds?: readonly string[];
  readonly intensity?: NemesisIntensity;
  /** Strike at dangerous moments too, `eager` at most of them; true by default. */
  readonly reactive?: Reactive;
  readonly topology: NemesisTopology;
  readonly allow?: {
    /** Faults that can take back what a disk promised [MOD-2]; true by default. */
    readonly dataLoss?: boolean;
    /** Faults of ZooKeeper's servers; true by default. */
    readonly zooKeeper?: boolean;
    /** Faults of the clients' processes, or `only` of them; false by default. */
    readonly clients?: boolean | "only";
  };
  /**
   * `zookeeper.session.timeout.ms` in microseconds: durations are chosen around it. By default
   * Kafka's 18 s, or less where the window is too short for faults of that length.
   */
  readonly sessionTimeout?: Micros;
}

/** What was drawn for one kind of fault, or for one trigger of the reactive part. */
export interface NemesisDrawn {
  /** A kind of fault, or `when <trigger>`. */
  readonly kind: string;
  readonly enabled: boolean;
  /** In words: the drawn rates, or why it is off. */
  readonly description: string;
  /** Faults of this kind in the plan. */
  readonly count: number;
  /** Mean healthy time between two faults of this kind; only of kinds that strike at drawn times. */
  readonly every?: Micros;
}

export interface NemesisDraw {
  readonly plan: FaultPlan;
  readonly drawn: readonly NemesisDrawn[];
  readonly reactive: ReactiveNemesis | null;
}

/** Mean healthy time between two faults of a kind, before weights. */
const MEAN_GAP: Micros = 12 * SECOND;
/** With more kinds than this enabled, each gets rarer. */
const USUAL_KINDS = 5;
/** Multiplies gaps, in tenths. */
const INTENSITY: { readonly [K in NemesisIntensity]: number } = { low: 30, medium: 10, high: 4 };
/** Swarm: rates differ this much between kinds. */
const WEIGHTS = [1, 1, 2, 4] as const;

/** Draws plan, record of the draws, and the reactive part. Same stream state, same result. */
export function drawNemesis(random: RandomStream, options: NemesisOptions): NemesisDraw {
  const { topology, allow = {} } = options;
  const context: StrikeContext = {
    random,
    topology,
    sessionTimeout: options.sessionTimeout ?? defaultSessionTimeout(options),
    zooKeeper: (allow.zooKeeper ?? true) && topology.zookeeper.length > 0,
    // With nobody there the servers must do.
    clients: topology.clients.length === 0 ? false : (allow.clients ?? false),
  };
  const requested = requestedKinds(options.kinds);
  const possible = requested.filter((kind) => allow.dataLoss !== false || !KINDS[kind].losesData);
  const eager = options.reactive === "eager";
  const enabled = drawEnabled(random, possible, eager);
  const drawn: NemesisDrawn[] = [];
  const faults: Fault[] = [];
  for (const kind of requested) {
    if (!possible.includes(kind)) {
      drawn.push({
        kind,
        enabled: false,
        description: "off: loss of data is not allowed",
        count: 0,
      });
    } else if (!enabled.has(kind)) {
      drawn.push({ kind, enabled: false, description: "off in this seed", count: 0 });
    } else {
      const own = drawKind(kind, options, context, enabled.size);
      faults.push(...own.faults);
      const { description, every } = own;
      drawn.push({ kind, enabled: true, description, count: own.faults.length, every });
    }
  }
  if (eager && possible.includes("latency")) {
    const slow = drawSlowLinks(options, context);
    faults.push(...slow);
    const description = "some links are slow, in turns (PCT)";
    drawn.push({ kind: "priorities", enabled: true, description, count: slow.length });
  }
  const lasting = eager ? drawLasting(options, context, enabled) : null;
  if (lasting !== null) {
    // Alone with it: whoever is disturbed may stand still.
    const during = faults.filter((fault) => fault.kind !== "latency" && overlap(fault, lasting));
    for (const fault of during) faults.splice(faults.indexOf(fault), 1);
    faults.push(lasting);
    const description = `one fault lasts for ${roughDuration(lasting.duration ?? 0)}, and is alone`;
    drawn.push({ kind: "lasting", enabled: true, description, count: 1 });
  }
  faults.sort((a, b) => a.at - b.at);
  // Clients of the model have no dangerous moments of their own.
  const hasMoments = context.clients !== "only" || topology.hasApplications === true;
  const reacts = (options.reactive ?? true) && lasting === null && hasMoments;
  const reactive = reacts ? drawReactive(options, context, { possible, enabled, drawn }) : null;
  return { plan: { faults }, drawn, reactive };
}

function drawSlowLinks({ start, end, topology }: NemesisOptions, context: StrikeContext): Fault[] {
  const { random, sessionTimeout } = context;
  const { brokers, zookeeper } = topology;
  const servers = context.zooKeeper ? [...brokers, ...zookeeper] : brokers;
  const slow = drawPriorities({ random, start, end, servers, sessionTimeout });
  return topology.isKRaft ? slow.map(inKRaft) : slow;
}

/** null: no moment is on in this seed. What was drawn is added to `drawn`. */
function drawReactive(
  { intensity = "medium", reactive, topology }: NemesisOptions,
  context: StrikeContext,
  kinds: {
    readonly possible: readonly FaultKind[];
    readonly enabled: ReadonlySet<FaultKind>;
    readonly drawn: NemesisDrawn[];
  },
): ReactiveNemesis | null {
  const triggers = drawTriggers(context.random, kinds.enabled, {
    possible: kinds.possible,
    tenths: INTENSITY[intensity],
    eager: reactive === "eager",
    transactions: topology.hasTransactions ?? false,
    kraft: topology.isKRaft ?? false,
    applications: topology.hasApplications === true && context.clients,
  });
  for (const { name, enabled, description } of triggers) {
    if (topology.isKRaft && dangerous(name).danger.only === "zookeeper") continue;
    kinds.drawn.push({ kind: `when ${name}`, enabled, description, count: 0 });
  }
  const isOn = triggers.some(({ enabled }) => enabled);
  return isOn ? new ReactiveNemesis(triggers, context) : null;
}

function defaultSessionTimeout({ start, end }: NemesisOptions): Micros {
  return Math.min(18 * SECOND, Math.max(SECOND, Math.floor((end - start) / 6)));
}

function requestedKinds(words: readonly string[] | undefined): readonly FaultKind[] {
  if (words === undefined) return FAULT_KINDS.filter((kind) => KINDS[kind].usual);
  const kinds: FaultKind[] = [];
  for (const word of words) {
    if (!isFaultKind(word)) {
      throw new RangeError(`no kind of fault "${word}".${suggestion(word, FAULT_KINDS)}`);
    }
    if (!kinds.includes(word)) kinds.push(word);
  }
  return kinds;
}

/** Each kind with probability one half, or three quarters; at least one where there is one. */
function drawEnabled(
  random: RandomStream,
  possible: readonly FaultKind[],
  eager: boolean,
): Set<FaultKind> {
  const enabled = new Set<FaultKind>();
  for (const kind of possible) {
    if (random.chance(1, 2) || (eager && random.chance(1, 2))) enabled.add(kind);
  }
  if (enabled.size === 0 && possible.length > 0) enabled.add(random.pick(possible));
  return enabled;
}

const LASTING: readonly FaultKind[] = ["partition", "partition", "kill", "pause", "stop"];

/**
 * In some seeds one fault lasts for a good part of the trial: what stands still meanwhile, although it could
 * go on, shows only then. null in the others.
 */
function drawLasting(
  { start, end }: NemesisOptions,
  context: StrikeContext,
  enabled: ReadonlySet<FaultKind>,
): Fault | null {
  const { random, topology } = context;
  const window = end - start;
  const kinds = LASTING.filter((kind) => enabled.has(kind));
  if (!random.chance(1, 6) || kinds.length === 0 || window <= SECOND) return null;
  const at = start + random.below(Math.floor(window / 2));
  const duration = Math.floor((window * random.between(20, 45)) / 100);
  const topic = topology.topics[0]?.name;
  const servers =
    topic === undefined ? ["any(brokers)"] : [`leader(${topic}-0)`, `any(followers(${topic}-0))`];
  const target = random.pick(context.clients === "only" ? topology.clients : servers);
  const kind = random.pick(kinds);
  if (kind !== "partition") {
    return { ...drawFault(kind, at, context, { target }), duration } as Fault;
  }
  // It keeps its session, so that nobody but its peers notices.
  return { kind, at, duration, target, peers: "brokers", direction: "both", shape: "cut" };
}

function overlap(one: Fault, other: Fault): boolean {
  const endOf = ({ at, duration }: Fault) => at + (duration ?? Number.POSITIVE_INFINITY);
  return one.at < endOf(other) && other.at < endOf(one);
}

interface DrawnKind {
  readonly faults: Fault[];
  readonly description: string;
  readonly every: Micros;
}

function drawKind(
  kind: FaultKind,
  options: NemesisOptions,
  context: StrikeContext,
  enabledKinds: number,
): DrawnKind {
  const { random } = context;
  const { start, end } = options;
  const window = Math.max(0, end - start);
  const weight = random.pick(WEIGHTS);
  const tenths = INTENSITY[options.intensity ?? "medium"];
  const crowd = Math.max(USUAL_KINDS, enabledKinds);
  const usual = Math.min(MEAN_GAP, Math.floor(window / 4));
  const mean = Math.floor((usual * tenths * weight * crowd) / (10 * USUAL_KINDS));
  const stability = Math.floor(mean / 4);
  const gap = { minimum: stability, tail: mean };
  const faults: Fault[] = [];
  let at = start + random.below(mean + 1);
  while (at < end) {
    // Whole milliseconds read better in a printed plan.
    at = Math.max(start, Math.floor(at / MILLISECOND) * MILLISECOND);
    const drawn = drawStrike(kind, at, end, context);
    faults.push(...drawn);
    let healthy = at;
    for (const fault of drawn) healthy = Math.max(healthy, fault.at + (fault.duration ?? 0));
    at = healthy + Math.max(1, drawLatency(gap, random));
  }
  const description = `about every ${roughDuration(mean)}, at least ${roughDuration(stability)} apart`;
  return { faults, description, every: mean };
}

/** One fault, or the several of a swizzle. */
function drawStrike(kind: FaultKind, at: Micros, end: Micros, context: StrikeContext): Fault[] {
  const { random } = context;
  if (kind !== "clog" || !random.chance(1, 3)) return [drawFault(kind, at, context)];
  // Swizzle (FoundationDB): half of the machines are clogged one after another, and unclogged in
  // another order.
  const { brokers, zookeeper } = context.topology;
  const nodes = context.zooKeeper ? [...brokers, ...zookeeper] : brokers;
  const chosen = random.sample(nodes, Math.max(1, Math.floor(nodes.length / 2)));
  const faults: Fault[] = [];
  for (const target of chosen) {
    const begin = at + random.below(2000) * MILLISECOND;
    if (begin < end) faults.push(drawFault("clog", begin, context, { target, span: "short" }));
  }
  return faults;
}

/** The draws as aligned lines, one per kind. */
export function formatDrawn(drawn: readonly NemesisDrawn[]): string {
  let width = 0;
  for (const { kind } of drawn) width = Math.max(width, kind.length);
  const lines = drawn.map(({ kind, enabled, description, count }) => {
    const faults = enabled && count > 0 ? `, ${count} in the plan` : "";
    return `${enabled ? "+" : "-"} ${kind.padEnd(width)}  ${description}${faults}`;
  });
  return lines.join("\n");
}
