/** Proves that a cell's operation and fault both took effect, and that they overlapped as its name says. */
import type { FaultInjector } from "../../faults/injector.ts";
import { effectsOf, type Fault } from "../../faults/plan.ts";
import { watchTrigger } from "../../faults/triggers/index.ts";
import type { Scene } from "../../faults/triggers/trigger.ts";
import type { Overlap } from "../../scenario/overlaps/cell-scenario.ts";
import type { Drawn } from "../../scenario/random/draw.ts";
import type { Micros, ObservationKind } from "../../sim/index.ts";
import type { OptionsOf } from "../options.ts";
import { whyUnfired } from "./warnings.ts";

/** A result's `drawn` keeps the reason under this path, so that its failure file has it too. */
export const UNREACHED = "unreached";

/** Returns why a trial did not reach the overlap of its cell, or undefined. */
export function whyUnreached(drawn: readonly Drawn[]): string | undefined {
  return drawn.find(({ path }) => path === UNREACHED)?.value as string | undefined;
}

/** One observation can be several of these. The cue comes last, because it announces the next round. */
const EVENTS = ["begins", "ends", "effect", "cue"] as const;

/** The observations that show a fault's effect on its target. A partition has none of its own. */
function signsOf(fault: Fault): readonly ObservationKind[] {
  const { node, disk } = effectsOf(fault);
  if (disk?.rejectsWrites) return ["LogDirectoryFailed", "NodeExited"];
  if (node?.shutdown === "graceful") return ["NodeStopping"];
  if (node?.stalls === "threads" && !disk) return ["ThreadStalled"];
  return node?.stopsAs ?? [];
}

type Parts = Scene & { readonly options: OptionsOf<never>; readonly injector: FaultInjector };

export class OverlapProof {
  readonly #overlap: Overlap;
  readonly #fault: Fault;
  readonly #injector: FaultInjector;
  /** The events since the fault was armed, in order. */
  readonly #events: ((typeof EVENTS)[number] | "fault" | "sign")[] = [];
  #isClosed = false;

  /** Returns null unless the trial is a cell. A replay's faults no longer wait for their triggers. */
  static of(parts: Parts): OverlapProof | null {
    const { scenario, drawn } = parts.options.scenario;
    const overlap = drawn.find(({ path }) => path === "overlap")?.value as Overlap | undefined;
    const fault = scenario.faults.at(-1);
    if (overlap === undefined || fault === undefined || parts.options.plan != null) return null;
    return new OverlapProof(overlap, fault, parts);
  }

  private constructor(overlap: Overlap, fault: Fault, parts: Parts) {
    const { world, injector } = parts;
    this.#overlap = overlap;
    this.#fault = fault;
    this.#injector = injector;
    const armedAt = (): Micros => injector.progressOf(fault)?.fault.at ?? Infinity;
    const counts = (): boolean => !this.#isClosed && world.now >= armedAt();
    for (const event of EVENTS) {
      const trigger = overlap[event];
      if (trigger === null) continue;
      watchTrigger(trigger, parts, () => {
        if (counts()) this.#events.push(event);
      });
    }
    let target = -1;
    world.observers.on("FaultStarted", ({ fault: { kind, duration } }, node) => {
      if (!counts() || kind !== fault.kind || duration !== fault.duration) return;
      target = node;
      this.#events.push("fault");
    });
    for (const kind of signsOf(fault)) {
      world.observers.on(kind, (_, node) => {
        if (counts() && node === target) this.#events.push("sign");
      });
    }
  }

  /** Later events are those of the trial's ending. */
  close(): void {
    this.#isClosed = true;
  }

  /** Returns null if the overlap was reached. */
  whyMissed(): string | null {
    const events = this.#events;
    const miss = whyUnfired(this.#fault, this.#injector);
    if (miss !== null) return `the fault ${miss.outcome}: ${miss.reason}`;
    if (signsOf(this.#fault).length > 0 && !events.includes("sign"))
      return "the fault had no effect on its target";
    if (!events.includes("effect")) return "the operation did not take effect";
    const struck = events.indexOf(effectsOf(this.#fault).node?.diesAtDiskStep ? "sign" : "fault");
    const last = (event: (typeof EVENTS)[number]): number => events.lastIndexOf(event, struck);
    switch (this.#overlap.timing) {
      case "before":
        if (last("begins") > last("cue")) return "the operation had begun before the fault";
        return events.includes("effect", struck) ? null : "the operation did not follow the fault";
      case "during":
        return last("begins") > last("ends") && !(this.#overlap.isOnce && last("ends") >= 0)
          ? null
          : "the operation had ended before the fault";
      case "after":
        return last("begins") >= 0 && last("ends") >= 0
          ? null
          : "the operation's start was not seen before the fault";
    }
  }
}
