/**
 * The reactive nemesis watches observations and injects faults when a trigger fires.
 *
 * Each trigger has a probability, a minimum time between its faults, and a budget. Its faults are
 * scheduled with the injector at least a microsecond later, because a listener must not change the
 * world. They become part of the recorded plan, so a replay needs no nemesis.
 */

import type { Roles } from "../observe/state/roles.ts";
import type { Micros, RandomStream, World } from "../sim/index.ts";
import type { FaultInjector, FaultLimit } from "./injector.ts";
import type { Fault } from "./plan.ts";
import type { StrikeContext } from "./sampler.ts";
import { sampleFault } from "./strikes.ts";
import { dangerous, type TriggerSetting } from "./trigger-settings.ts";
import type { Danger } from "./triggers/trigger.ts";

/** An enabled trigger. */
interface Armed {
  readonly setting: TriggerSetting;
  readonly danger: Danger<unknown>;
  strikes: number;
  /** No fault is injected before this time. */
  calmUntil: Micros;
  /**
   * The number of events to skip before the next fault, so that frequent events consume no
   * randomness.
   */
  skip: number;
}

export class ReactiveNemesis {
  readonly #settings: readonly TriggerSetting[];
  readonly #strikes: StrikeContext;
  #attached: {
    readonly world: World;
    readonly roles: Roles;
    readonly injector: FaultInjector;
    readonly start: Micros;
    readonly end: Micros;
    readonly limit?: FaultLimit | undefined;
    readonly context: StrikeContext;
  } | null = null;

  constructor(settings: readonly TriggerSetting[], context: StrikeContext) {
    this.#settings = settings;
    this.#strikes = context;
  }

  /** Starts watching. Faults are injected in [start, end), in absolute time. */
  attach(
    world: World,
    roles: Roles,
    injector: FaultInjector,
    window: {
      readonly start: Micros;
      readonly end: Micros;
      readonly limit?: FaultLimit | undefined;
    },
  ): void {
    if (this.#attached !== null) throw new Error("the nemesis is attached already");
    const random = world.random.stream("nemesis/reactive");
    const context = { ...this.#strikes, random };
    this.#attached = { world, roles, injector, ...window, context };
    for (const setting of this.#settings) {
      if (setting.enabled) this.#watch(world, roles, setting, random);
    }
  }

  /** Stops injecting faults. */
  detach(): void {
    this.#attached = null;
  }

  #watch(world: World, roles: Roles, setting: TriggerSetting, random: RandomStream): void {
    const { danger, watch } = dangerous(setting.name);
    const skip = sampleSkip(setting.perMille, random);
    const armed: Armed = { setting, danger, strikes: 0, calmUntil: 0, skip };
    const scene = { world, roles };
    const fire = (event: unknown) => {
      if (danger.rate?.counted) {
        if (armed.skip-- > 0) return;
        // If it is too early for another fault, try again after a few more events.
        armed.skip = 20;
      }
      this.#strike(armed, (at, context) => {
        if (danger.faults !== undefined) return danger.faults(event, at, context);
        const target = danger.targetOf(event, scene, context);
        const span = context.random.pick(danger.spans);
        return [sampleFault(context.random.pick(setting.kinds), at, context, { target, span })];
      });
    };
    watch(scene, fire, []);
  }

  /** Schedules the faults from `sample`, if the trigger's probability and limits allow it. */
  #strike(armed: Armed, sample: (at: Micros, context: StrikeContext) => Fault[]): void {
    const attached = this.#attached;
    if (attached === null) return;
    const { setting, danger } = armed;
    const { world, injector, context, start, end } = attached;
    const { now } = world;
    if (now < start || now < armed.calmUntil || armed.strikes >= setting.budget) return;
    const { random } = context;
    if (danger.rate?.counted) armed.skip = sampleSkip(setting.perMille, random);
    else if (!random.chance(setting.perMille, 1000)) return;
    const at = now + 1 + random.below(danger.within);
    if (at >= end) return;

    const faults = sample(at, context).filter((fault) => fault.at < end);
    armed.strikes++;
    armed.calmUntil = at + setting.stability;
    injector.schedule({ faults }, 0, attached.limit);
  }
}

/** The number of events until the next one that is used, uniform around 1000 / perMille. */
function sampleSkip(perMille: number, random: RandomStream): number {
  return random.below(Math.floor(2000 / perMille));
}
