/**
 * A kind of fault is one value that defines its notation, its effect, and how the nemesis generates
 * it.
 *
 * A `nodeFault` acts on one node at a time, a `linkFault` on the network between nodes, and a
 * `seriesFault` expands to several faults of other kinds. `index.ts` lists them all.
 */
import type { DeclaredEffects } from "../../observe/declared-effects.ts";
import type { Micros, RandomStream, SimNode } from "../../sim/index.ts";
import type { Effect } from "../effect.ts";
import type { StruckLinks } from "../link-effects.ts";
import type { StruckNode } from "../node-effects.ts";
import type { FaultSampler } from "../sampler.ts";
import type { FieldOf, Fields, ValuesOf } from "./fields.ts";

/** The event that a fault waits for. */
export interface Trigger {
  /** As written, such as `isr(orders-0) is 1`. */
  readonly moment: string;
  /** The delay from the event to the fault, in microseconds. */
  readonly after: number;
  /** The maximum number of times that it fires. */
  readonly repeat: number;
  /** How long a wait such as `in sync` may last, in microseconds. Absent for the default, and for an event. */
  readonly patience?: number;
}

/** The fields that every fault has. */
export interface FaultBase {
  /** Relative to the start of the plan. In a recorded plan, relative to the start of the trial. */
  readonly at: Micros;
  /** null means until the heal phase, unless the kind says otherwise. It is 0 for instant faults. */
  readonly duration: Micros | null;
  /** Set by `for: ever`. The node never returns, not even in the heal phase, and `duration` is null. */
  readonly isPermanent?: true;
  /** A target expression. */
  readonly target: string;
  /** The event to wait for, from `at` on. Absent once the fault has been injected. */
  readonly when?: Trigger;
}

export type FaultOf<K extends string, F> = FaultBase & { readonly kind: K } & ValuesOf<F>;

/** How a kind interprets `for`. */
export type DurationRule =
  /** Without `for`, the fault lasts until the heal phase. */
  | { readonly rule: "until-heal"; readonly mayBePermanent?: true }
  | { readonly rule: "required"; readonly why: string }
  | { readonly rule: "default"; readonly duration: Micros }
  /** The fault is instant, and `for` is not allowed. */
  | { readonly rule: "instant" };

export const UNTIL_HEAL: DurationRule = { rule: "until-heal" };
/** Like `UNTIL_HEAL`, for a kind that also takes `for: ever`. */
export const UNTIL_HEAL_OR_EVER: DurationRule = { rule: "until-heal", mayBePermanent: true };
/** The value of `for` that makes a fault permanent. */
export const EVER = "ever";
export const INSTANT: DurationRule = { rule: "instant" };

/** A field with its name. */
export interface Field extends FieldOf<string | number | null> {
  /** Its name in `Fault`. */
  readonly name: string;
  readonly written: string;
}

/** How a fault appears as the root cause of an outage: `the network was cut at b1`. */
interface Obstacle {
  /** `control-plane` is the network between the target and the quorum. */
  readonly of: "machine" | "network" | "control-plane";
  readonly subject: string;
  readonly state: string;
  /** The fault is blamed only for a wait that was observed, because it need not block anything. */
  readonly isMild?: true;
  /** How a span of an outage describes the machine, such as `has a slow disk`. */
  readonly condition?: string;
}

interface Common<K extends string, F> {
  readonly kind: K;
  /** One sentence. */
  readonly description: string;
  readonly duration: DurationRule;
  readonly fields: F;
  /** What the fault does. Other code reads this, and never the kind's name. */
  readonly effects: DeclaredEffects<FaultOf<K, F>>;
  /** Returns what takes the place of `effects` for a fault whose fields aim it at something else. */
  otherEffects?(fault: FaultOf<K, F>): DeclaredEffects<FaultOf<K, F>> | undefined;
  /**
   * The fields with which grids and tests try the kind, as a scenario file has them. Each form has
   * every required field except `type`. By default there is one form, without fields.
   */
  readonly forms?: readonly object[];
  /** If set, dense plans use the kind by default. They choose among the kinds in this order. */
  readonly denseRank?: number;
  /** The fault can destroy data that was written to disk [MOD-2]. */
  readonly losesData?: true;
  /** Only real Kafka can have this fault. */
  readonly needsReal?: true;
  /** Only a broker can have this fault. It does nothing to other nodes. */
  readonly needsBroker?: true;
  /** Only a database or an HTTP mock can have this fault, so generators leave it out. */
  readonly needsService?: true;
  /** Its strength means something only in relation to the load, so generators use it only if it is named. */
  readonly needsNaming?: true;
  /** A nemesis uses this kind by default. */
  readonly usual?: true;
  /** Set if the fault can hold up a running process. */
  readonly obstacle?: Obstacle;
  /** Without `for` it lasts until the ensemble has expired the session of its target. */
  readonly untilExpired?: true;
  /** Chooses a random target, duration and severity. */
  sample(
    sampler: FaultSampler,
  ): { readonly duration: Micros | null; readonly target: string } & ValuesOf<F>;
}

export interface OnNode<T> {
  /** Applies the fault to one node. */
  strike(fault: T, node: StruckNode): Effect;
}

/** The targets of a network fault and their peers. null means every other node. */
export interface Sides<T> {
  readonly fault: T;
  readonly targets: readonly SimNode[];
  readonly peers: readonly SimNode[] | null;
}

export interface OnLinks<T> {
  /** Applies the fault to the links between its targets and their peers. */
  between(fault: T, links: StruckLinks): Effect;
  /**
   * Splits a fault with a shape into several with plain sides. Returns null if it has no shape, or
   * a message if there are too few nodes.
   */
  split?(
    fault: T,
    nodes: readonly SimNode[],
    random: RandomStream,
  ): readonly Sides<T>[] | string | null;
}

export interface InSeries<T> {
  /** The individual faults, starting at `fault.at`, with targets by name. */
  expand(fault: T, nodes: readonly SimNode[], random: RandomStream): readonly FaultBase[];
  /** If set, a fault that waits until the partitions are in sync does so again this long after each step. */
  pauseAfterStep?(fault: T): Micros;
}

type Any = FaultBase & { readonly kind: string };

/** `T` is the type of this kind's faults in a plan. */
export interface Kind<T extends Any = Any>
  extends Omit<Common<string, unknown>, "fields" | "effects" | "otherEffects" | "sampler">,
    Partial<OnNode<Any>>,
    Partial<OnLinks<Any>>,
    Partial<InSeries<Any>> {
  readonly kind: T["kind"];
  readonly fields: readonly Field[];
  readonly effects: DeclaredEffects;
  otherEffects?(fault: { readonly kind: string }): DeclaredEffects | undefined;
  sample(sampler: FaultSampler): Pick<FaultBase, "duration" | "target">;
  /** Carries the type only, and is never set. */
  readonly fault?: T;
}

export function nodeFault<const K extends string, F extends Fields>(
  definition: Common<K, F> & OnNode<FaultOf<K, F>>,
): Kind<FaultOf<K, F>> {
  return kindOf(definition);
}

export function linkFault<const K extends string, F extends Fields>(
  definition: Common<K, F> & OnLinks<FaultOf<K, F>>,
): Kind<FaultOf<K, F>> {
  return kindOf(definition);
}

export function seriesFault<const K extends string, F extends Fields>(
  definition: Common<K, F> & InSeries<FaultOf<K, F>>,
): Kind<FaultOf<K, F>> {
  return kindOf(definition);
}

function kindOf<K extends string, F extends Fields>(definition: Common<K, F>): Kind<FaultOf<K, F>> {
  const fields = Object.entries(definition.fields).map(([name, field]) => ({
    name,
    written: name,
    ...field,
  }));
  return { ...definition, fields } as unknown as Kind<FaultOf<K, F>>;
}
