/**
 * The nemesis generates a fault plan from a seed, in the style of swarm testing.
 *
 * Each kind is off in about half of the seeds, because one fault can hide a bug that another would
 * expose. The remaining kinds get very different rates. Faults of one kind are separated by a
 * minimum healthy period, so that the cluster makes progress. The part that reacts to triggers is
 * in `reactive.ts`.
 */

import { drawLatency, MILLISECOND, type Micros, type RandomStream, SECOND } from "../sim/index.ts";
import { suggestion } from "../util/nearest.ts";
import { actsLike, kindsLike } from "./alike.ts";
import { generatedInKRaft } from "./kraft-terms.ts";
import {
  effectsOf,
  FAULT_KINDS,
  type Fault,
  type FaultKind,
  type FaultPlan,
  isFaultKind,
  KINDS,
} from "./plan.ts";
import { samplePriorities } from "./priorities.ts";
import { ReactiveNemesis } from "./reactive.ts";
import type { NemesisTopology, StrikeContext } from "./sampler.ts";
import { sampleFault } from "./strikes.ts";
import { chooseTriggers, dangerous } from "./trigger-settings.ts";
import { roughDuration } from "./written.ts";

export { ReactiveNemesis } from "./reactive.ts";
export type { NemesisTopology } from "./sampler.ts";

export type NemesisIntensity = "low" | "medium" | "high";

/** `eager` also slows links down in turns (PCT), which widens the windows that triggers aim at. */
export type Reactive = boolean | "eager";

export interface NemesisOptions {
  /** The window for faults, in the plan's time. */
  readonly start: Micros;
  readonly end: Micros;
  /** The kinds to use instead of the default ones. An unknown name throws a RangeError. */
  readonly kinds?: readonly string[];
  readonly intensity?: NemesisIntensity;
  /** Set to inject faults at triggers too. `eager` uses more of them. True by default. */
  readonly reactive?: Reactive;
  /** Set if the applications' effects are checked. Their triggers are then on in every seed. */
  readonly checksEffects?: boolean;
  readonly topology: NemesisTopology;
  readonly allow?: {
    /** Set to allow faults that destroy data on disk [MOD-2]. True by default. */
    readonly dataLoss?: boolean;
    /** Set to target ZooKeeper servers. True by default. */
    readonly zooKeeper?: boolean;
    /** Set to target client processes, or `only` them. False by default. */
    readonly clients?: boolean | "only";
  };
  /**
   * The brokers' session timeout in microseconds, around which durations are chosen. The default is
   * Kafka's 18 s, or less if the window is too short for that.
   */
  readonly sessionTimeout?: Micros;
}

/** The nemesis's choices for one kind of fault or one trigger. */
export interface NemesisDrawn {
  /** A kind of fault, or `when <trigger>`. */
  readonly kind: string;
  readonly enabled: boolean;
  /** The chosen rates, or why the kind is off. */
  readonly description: string;
  /** The number of faults of this kind in the plan. */
  readonly count: number;
  /** The mean healthy time between two faults of this kind. Absent for triggers. */
  readonly every?: Micros;
}

export interface NemesisDraw {
  readonly plan: FaultPlan;
  readonly drawn: readonly NemesisDrawn[];
  readonly reactive: ReactiveNemesis | null;
}

/** Mean healthy time between two faults of a kind, before weights. */
const MEAN_GAP: Micros = 12 * SECOND;
/** If more kinds than this are enabled, each becomes rarer. */
const USUAL_KINDS = 5;
/** Scales the gaps between faults, in tenths. */
const INTENSITY: { readonly [K in NemesisIntensity]: number } = { low: 30, medium: 10, high: 4 };
/** The factors by which rates differ between kinds. */
const WEIGHTS = [1, 1, 2, 4] as const;

/**
 * Generates the plan, a record of the choices, and the reactive part. The result depends only on
 * the stream's state.
 */
export function generateNemesis(random: RandomStream, options: NemesisOptions): NemesisDraw {
  const { topology, allow = {} } = options;
  const context: StrikeContext = {
    random,
    topology,
    sessionTimeout: options.sessionTimeout ?? defaultSessionTimeout(options),
    zooKeeper: (allow.zooKeeper ?? true) && topology.zookeeper.length > 0,
    // Without clients, target the servers instead.
    clients: topology.clients.length === 0 ? false : (allow.clients ?? false),
  };
  const requested = requestedKinds(options.kinds);
  const possible = requested.filter((kind) => allow.dataLoss !== false || !KINDS[kind].losesData);
  const eager = options.reactive === "eager";
  const enabled = sampleEnabled(random, possible, eager);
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
      const own = sampleKind(kind, options, context, enabled.size);
      faults.push(...own.faults);
      const { description, every } = own;
      drawn.push({ kind, enabled: true, description, count: own.faults.length, every });
    }
  }
  const [slowing] = kindsLike(["latency"], possible);
  if (eager && slowing !== undefined) {
    const slow = sampleSlowLinks(options, context).map(
      (fault) => ({ ...fault, kind: slowing }) as Fault,
    );
    faults.push(...slow);
    const description = "some links are slow, in turns (PCT)";
    drawn.push({ kind: "priorities", enabled: true, description, count: slow.length });
  }
  const lasting = eager ? sampleLasting(options, context, enabled) : null;
  if (lasting !== null) {
    // Remove overlapping faults, because liveness is checked only on undisturbed nodes.
    const during = faults.filter(
      (fault) => !effectsOf(fault).link?.latency && overlap(fault, lasting),
    );
    for (const fault of during) faults.splice(faults.indexOf(fault), 1);
    faults.push(lasting);
    const description = `one fault lasts for ${roughDuration(lasting.duration ?? 0)}, and is alone`;
    drawn.push({ kind: "lasting", enabled: true, description, count: 1 });
  }
  faults.sort((a, b) => a.at - b.at);
  // Only applications have triggers; the model's clients do not.
  const hasTriggers = context.clients !== "only" || topology.hasApplications === true;
  const reacts = (options.reactive ?? true) && lasting === null && hasTriggers;
  const reactive = reacts ? sampleReactive(options, context, { possible, enabled, drawn }) : null;
  return { plan: { faults }, drawn, reactive };
}

function sampleSlowLinks(
  { start, end, topology }: NemesisOptions,
  context: StrikeContext,
): Fault[] {
  const { random, sessionTimeout } = context;
  const { brokers, zookeeper } = topology;
  const servers = context.zooKeeper ? [...brokers, ...zookeeper] : brokers;
  const slow = samplePriorities({ random, start, end, servers, sessionTimeout });
  return topology.isKRaft ? slow.map(generatedInKRaft) : slow;
}

/** Returns null if no trigger is on for this seed. Appends its choices to `drawn`. */
function sampleReactive(
  { intensity = "medium", reactive, topology, checksEffects }: NemesisOptions,
  context: StrikeContext,
  kinds: {
    readonly possible: readonly FaultKind[];
    readonly enabled: ReadonlySet<FaultKind>;
    readonly drawn: NemesisDrawn[];
  },
): ReactiveNemesis | null {
  const triggers = chooseTriggers(context.random, kinds.enabled, {
    possible: kinds.possible,
    tenths: INTENSITY[intensity],
    eager: reactive === "eager",
    checksEffects,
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

function requestedKinds(names: readonly string[] | undefined): readonly FaultKind[] {
  if (names === undefined) return FAULT_KINDS.filter((kind) => KINDS[kind].usual);
  const kinds: FaultKind[] = [];
  for (const name of names) {
    if (!isFaultKind(name)) {
      throw new RangeError(`no kind of fault "${name}".${suggestion(name, FAULT_KINDS)}`);
    }
    if (!kinds.includes(name)) kinds.push(name);
  }
  return kinds;
}

/** Enables each kind with probability 1/2, or 3/4 if eager. At least one kind is enabled. */
function sampleEnabled(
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
 * In some seeds one fault lasts for much of the trial, which exposes stalls that should have
 * resolved during it. Returns null in the other seeds.
 */
function sampleLasting(
  { start, end }: NemesisOptions,
  context: StrikeContext,
  enabled: ReadonlySet<FaultKind>,
): Fault | null {
  const { random, topology } = context;
  const window = end - start;
  const kinds = kindsLike(LASTING, enabled);
  if (!random.chance(1, 6) || kinds.length === 0 || window <= SECOND) return null;
  const at = start + random.below(Math.floor(window / 2));
  const duration = Math.floor((window * random.between(20, 45)) / 100);
  const topic = topology.topics[0]?.name;
  const servers =
    topic === undefined ? ["any(brokers)"] : [`leader(${topic}-0)`, `any(followers(${topic}-0))`];
  const target = random.pick(context.clients === "only" ? topology.clients : servers);
  const kind = random.pick(kinds);
  if (!actsLike(kind, "partition")) {
    return { ...sampleFault(kind, at, context, { target }), duration } as Fault;
  }
  // The broker keeps its session, so only its peers notice.
  return { kind, at, duration, target, peers: "brokers", direction: "both", shape: "cut" } as Fault;
}

function overlap(one: Fault, other: Fault): boolean {
  const endOf = ({ at, duration }: Fault) => at + (duration ?? Number.POSITIVE_INFINITY);
  return one.at < endOf(other) && other.at < endOf(one);
}

interface GeneratedKind {
  readonly faults: Fault[];
  readonly description: string;
  readonly every: Micros;
}

function sampleKind(
  kind: FaultKind,
  options: NemesisOptions,
  context: StrikeContext,
  enabledKinds: number,
): GeneratedKind {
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
    const drawn = sampleStrike(kind, at, end, context);
    faults.push(...drawn);
    let healthy = at;
    for (const fault of drawn) healthy = Math.max(healthy, fault.at + (fault.duration ?? 0));
    at = healthy + Math.max(1, drawLatency(gap, random));
  }
  const description = `about every ${roughDuration(mean)}, at least ${roughDuration(stability)} apart`;
  return { faults, description, every: mean };
}

/** One fault, or several for a swizzle. */
function sampleStrike(kind: FaultKind, at: Micros, end: Micros, context: StrikeContext): Fault[] {
  const { random } = context;
  if (!actsLike(kind, "clog") || !random.chance(1, 3)) return [sampleFault(kind, at, context)];
  // Swizzle (FoundationDB): half of the machines are clogged one after another, and unclogged in
  // another order.
  const { brokers, zookeeper } = context.topology;
  const nodes = context.zooKeeper ? [...brokers, ...zookeeper] : brokers;
  const chosen = random.sample(nodes, Math.max(1, Math.floor(nodes.length / 2)));
  const faults: Fault[] = [];
  for (const target of chosen) {
    const begin = at + random.below(2000) * MILLISECOND;
    if (begin < end) faults.push(sampleFault(kind, begin, context, { target, span: "short" }));
  }
  return faults;
}
