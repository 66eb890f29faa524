/**
 * Decides whether a finding is a violation or is waived.
 *
 * An event that breaks a premise of Kafka's guarantees opens a waiver when it happens, covering only what it
 * can affect. Nothing searches backward for an explanation: a new feature must add its causes to the list.
 */
import type { EffectsOf } from "../../observe/declared-effects.ts";
import type { Micros, Observers } from "../../sim/index.ts";
import { getOrCreate } from "../../util/maps.ts";
import type { CheckName } from "../catalogue.ts";
import type { Context } from "../causes/cause.ts";
import { CAUSES } from "../causes/index.ts";
import { BlockedWrites } from "../causes/producers/misconfigured.ts";
import { Losses } from "../causes/shared/losses.ts";
import { OvertakenBatches } from "../causes/shared/overtaken-batches.ts";
import { Replicas } from "../causes/shared/replicas.ts";
import type { Finding, Subject } from "../finding.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import { type Exposure, ExposureMeter } from "./exposure.ts";
import { classify, type Outside } from "./outside.ts";
import { type Waiver, WaiverRegistry } from "./registry.ts";
import { rowOf, WAIVERS, type WaiverId } from "./table.ts";

export type { Outside } from "./outside.ts";

export class Waivers {
  readonly #registry: WaiverRegistry;
  readonly #meter: ExposureMeter;
  readonly #blockedWrites: BlockedWrites;
  /** True once a bug has struck whose only harm may be an outage. */
  coversOutages = false;
  readonly #overtaken: OvertakenBatches;

  /**
   * Construct this after `shadow` and before the checks, which ask about findings as soon as they
   * happen.
   */
  constructor(
    observers: Observers,
    facts: Context["facts"],
    shadow: KafkaShadow,
    effectsOf: EffectsOf,
  ) {
    const registry = new WaiverRegistry(shadow, facts, CAUSES);
    this.#registry = registry;
    this.#meter = new ExposureMeter(observers, shadow, registry);
    const trackers = new Map<unknown, unknown>();
    const use = <Tracker>(tracker: new (context: Context) => Tracker) =>
      getOrCreate(trackers, tracker, () => new tracker(context)) as Tracker;
    const context: Context = { observers, facts, shadow, registry, effectsOf, use };
    // A write that brings the replicas in sync must close the old waivers before it opens new ones.
    use(Replicas);
    for (const cause of CAUSES) {
      const { waives } = cause;
      cause.watch?.({ ...context, waives, waive: (extent) => registry.open(cause, extent) });
    }
    use(Losses).start();
    this.#blockedWrites = use(BlockedWrites);
    this.#overtaken = use(OvertakenBatches);
    this.#registry.onOpen((waiver) => {
      this.coversOutages ||= waiver.bug !== undefined && waiver.waives({ check: "OwedOutcome" });
    });
  }

  /** Whether a leader has rejected a batch since `from` because a later one had overtaken it. */
  hasRejectedOvertakenBatch(from: Micros): boolean {
    return this.#overtaken.lastRejectedAt > from;
  }

  /** The producers that a setting kept from writing to a topic. Call it at the end of the trial. */
  blockedWrites(): Finding[] {
    return this.#blockedWrites.findings();
  }

  /** Marks the start of the fault phase, over which `exposure` samples loss and stall. */
  faultsStarted(at: Micros): void {
    this.#meter.start(at);
  }

  faultsEnded(at: Micros): void {
    this.#meter.stop(at);
  }

  /** Call it after `facts.features` has been replaced. */
  featuresChanged(at: Micros): void {
    this.#registry.featuresChanged(at);
  }

  /** How much of the trial was exempt from the checks. Call it at the end of the trial. */
  exposure(): Exposure {
    return this.#meter.result();
  }

  /** The waiver for a finding whose cause the history itself proves. */
  documented(id: WaiverId, because: string): Outside {
    return { waiver: id, clause: WAIVERS[id].clause, because, ...classify(WAIVERS[id]) };
  }

  /** Why a finding is waived, or null if it is a violation. */
  outside(finding: Finding): Outside | null {
    if (finding.isCustom) return null;
    return outsideOf(this.#registry.rootOf(this.#registry.find(finding), finding), finding);
  }

  /**
   * The waiver that reached a damaged record, or null. With `byValue`, it must list the record itself, and not
   * merely cover its offset.
   */
  causeOf({ harm, place }: DamagedRecord, { byValue = false } = {}): Outside | null {
    const subject = { ...CHECK_OF_HARM[harm], ...place };
    const registry = this.#registry;
    // A later cause had nothing left to skip.
    const waiver = harm === "skipped" ? registry.earliest(subject) : registry.find(subject);
    if (byValue && waiver?.names(subject) !== true) return null;
    return outsideOf(registry.rootOf(waiver, subject), subject);
  }
}

/** What happened to one record. */
export interface DamagedRecord {
  readonly harm: keyof typeof CHECK_OF_HARM;
  readonly place: Pick<Subject, "at" | "topic" | "partition" | "offset" | "record" | "life">;
}

/** The waivers of these checks are the causes of each harm. */
const CHECK_OF_HARM = {
  lost: { check: "NoAcknowledgedWriteLost" satisfies CheckName, excusedAs: "unseen" },
  skipped: { check: "poll-skip" satisfies CheckName, excusedAs: "lost-write" },
  duplicated: { check: "duplicate" satisfies CheckName },
  unreadable: { check: "unseen" satisfies CheckName },
} as const;

function outsideOf(waiver: Waiver | null, finding: Subject): Outside | null {
  if (waiver === null) return null;
  const row = rowOf(waiver.cause);
  const bug = waiver.bug?.name;
  const because = waiver.because(finding);
  const outside = { waiver: row.name, clause: row.clause, because, ...classify(row, bug) };
  if (outside.bug === undefined) return outside;
  const { at: since, isUnconfirmedForm } = waiver.extent;
  return {
    ...outside,
    since,
    bug: { ...outside.bug, ...(isUnconfirmedForm && { isUnconfirmedForm }) },
  };
}
