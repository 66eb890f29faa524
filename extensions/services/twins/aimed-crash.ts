/**
 * Aims a crash at a step. A service reacts in the instant that a response arrives, so no trigger can strike
 * just before its next request. But a trial equals its twin without faults up to the first fault, so the
 * twin gives the instance and the microsecond.
 */

import type { FaultInjector } from "../../../src/faults/injector.ts";
import { effectsOf, type Fault } from "../../../src/faults/plan.ts";
import { CRASH, type Crash, crashesOf } from "../../../src/scenario/applications/crashes.ts";
import { applicationNames } from "../../../src/scenario/facts.ts";
import { type Micros, SECOND } from "../../../src/sim/index.ts";
import { whyUnfired } from "../../../src/trial/judge/warnings.ts";
import type { OptionsOf, PlannedTrial } from "../../../src/trial/options.ts";
import type { Applications } from "../host/applications.ts";
import { inputTypesOf, stepKey } from "../host/steps/input-steps.ts";
import type { TakenStep } from "../host/steps/step-log.ts";
import { itemsIn } from "./run-inputs.ts";
import type { RunTwin, ServiceRun } from "./service-run.ts";
import { compareWithTwin, hasHeldSoFar } from "./twin-comparison.ts";

/** By then, connections are open, and a consumer that commits every five seconds has done so. */
const WARM_AFTER = 6 * SECOND;
/** After a session has expired, the group has this long to hand the partition over. */
const HANDOVER = 20 * SECOND;
/** librdkafka has the longest default delivery timeout, at 300 seconds. */
const OUTAGE = 330 * SECOND;
/** Some clients count attempts instead of time. KafkaJS makes six, and kafka-go ten. */
const RESETS = 10;

export class AimedCrash {
  /** Null if the scenario has no such step. */
  readonly twin: ServiceRun | null = null;
  readonly #crash: Crash | undefined;
  readonly #target: TakenStep | undefined;
  readonly #faults: readonly Fault[] = [];
  /** The instances of the application. */
  readonly #instances: readonly string[] = [];

  /** Returns null unless the seed names a crash. A replay has its faults already. */
  static of(options: OptionsOf<never>, runTwin: RunTwin): AimedCrash | null {
    const name = options.scenario.drawn.find(({ path }) => path === CRASH)?.value;
    return name === undefined || options.plan != null
      ? null
      : new AimedCrash(name, options, runTwin);
  }

  private constructor(name: unknown, options: OptionsOf<never>, runTwin: RunTwin) {
    const { scenario } = options.scenario;
    const crash = crashesOf(scenario).find(({ seed }) => seed === name);
    if (crash === undefined) return;
    this.#crash = crash;
    this.twin = runTwin({ scenario });
    const [target, last] = targetsOf(crash, this.twin);
    if (target === undefined) return;
    this.#target = target;
    this.#instances = scenario.apps
      .map((_, i) => applicationNames(scenario, i))
      .filter((names) => names.includes(target.instance))
      .flat();
    this.#faults = this.#faultsAt(target, crash, this.twin);
    if (!this.#isHandover || last === undefined || scenario.services.length === 0) return;
    // An instance that waits for the paused one's lock cannot rejoin the group. At the last
    // input it is idle, so the pause moves there, unless the first one already shows a problem.
    const aimed = this.changesTo(options).scenario.scenario;
    const rehearsal = runTwin({ scenario: aimed, plan: { faults: this.#faults } });
    if (!hasHeldSoFar(rehearsal) || this.#wasTakenOver(rehearsal.applications.steps.taken, target))
      return;
    if (aimed.compare && compareWithTwin(rehearsal, runTwin, this.twin).findings.length > 0) return;
    this.#target = last;
    this.#faults = this.#faultsAt(last, crash, this.twin);
  }

  get #isHandover(): boolean {
    return this.#crash?.kind === "paused" && this.#instances.length > 1;
  }

  /** Adds the faults to a trial, and lets them outlast its load. */
  changesTo(options: OptionsOf<never>): NonNullable<PlannedTrial["changes"]> {
    const end = Math.max(0, ...this.#faults.map(({ at, duration }) => at + (duration ?? 0)));
    const excess = this.twin === null ? 0 : end - loadOf(this.twin).to;
    const healAfter = excess > 0 && { healAfter: `${Math.floor(excess / SECOND) + 1}s` };
    const scenario = { ...options.scenario.scenario, ...healAfter };
    return {
      scenario: { ...options.scenario, scenario },
      plan: { faults: this.#faults },
    };
  }

  /** Returns null if the trial's own steps show that the fault struck where its name says. */
  whyMissed(applications: Applications, injector: FaultInjector): string | null {
    const [crash, target, [fault]] = [this.#crash, this.#target, this.#faults];
    if (crash === undefined) return "the applications have no such step";
    if (target === undefined || fault === undefined)
      return "no input of this seed took the step without faults";
    const miss = whyUnfired(fault, injector);
    if (miss !== null) return `the fault ${miss.outcome}: ${miss.reason}`;
    if (effectsOf(fault).node?.rejectsRequests) return null;
    const { taken } = applications.steps;
    const begun = (steps: readonly TakenStep[]): number =>
      steps.filter((step) => stepKey(step) === stepKey(target) && step.began < fault.at).length;
    if (begun(taken) !== begun(this.twin?.applications.steps.taken ?? []))
      return "the step did not begin at the same time as without the fault";
    const isReached = !this.#isHandover || this.#wasTakenOver(taken, target);
    return isReached ? null : "no other instance took over during the pause";
  }

  #wasTakenOver(taken: readonly TakenStep[], target: TakenStep): boolean {
    const fault = this.#faults[0] as Fault;
    const fetches = taken.filter(
      ({ kind, application }) => kind === "fetch" && application === target.application,
    );
    const owned = fetches.filter(
      (step) => step.instance === fault.target && step.began <= target.began,
    );
    const isTakenOver = ({ instance, partition, began }: TakenStep): boolean =>
      instance !== fault.target &&
      began > fault.at &&
      began < fault.at + (fault.duration ?? 0) &&
      [target, ...owned].some((step) => step.partition === partition);
    return fetches.some(isTakenOver);
  }

  #faultsAt(step: TakenStep, { kind }: Crash, twin: ServiceRun): Fault[] {
    const at = kind === "after" ? (step.tookEffect as Micros) : step.began - 1;
    const target = step.instance;
    const { sessionTimeout } = twin.applications.steps;
    if (kind === "paused")
      return [{ kind: "pause", target, at, duration: sessionTimeout + HANDOVER }];
    if (step.server !== undefined && (kind === "error" || kind === "outage"))
      return [rejectionAt(step, step.server, kind === "error", twin)];
    const rule = { type: "Produce.request", perMille: 1000, times: null };
    if (kind === "before" && mayRespondAt(step, twin)) {
      // The instance lives through that instant, so that its response leaves, but the step is lost.
      const route =
        step.server === undefined
          ? { target: "brokers" }
          : { target: step.server, type: "TCP.data" };
      return [
        { kind: "drop-messages", peers: target, at, duration: 2, ...rule, ...route },
        { kind: "kill", target, at: step.began + 1, duration: SECOND },
      ];
    }
    if (kind !== "outage") return [{ kind: "kill", target, at, duration: SECOND }];
    // Only sends fail. An outage that also blocked the offset commit would hide a record that was given up.
    const peers = this.#instances.join(", ");
    const when = { moment: `${target} reports ApplicationSent`, after: 0, repeat: RESETS };
    return [
      { kind: "drop-messages", target: "brokers", peers, at, duration: OUTAGE, ...rule },
      { kind: "reset", target, peers: "brokers", at, duration: 0, when },
      // A connection that has lost a message would stay dead.
      { kind: "reset", target: peers, peers: "brokers", at: at + OUTAGE, duration: 0 },
    ];
  }
}

/** A transaction's step is its commit, so the fault starts when the previous step at that server has ended. */
function rejectionAt(step: TakenStep, server: string, isOnce: boolean, twin: ServiceRun): Fault {
  const previous = twin.applications.steps.taken.findLast(
    (other) =>
      other.server === server &&
      other.instance === step.instance &&
      (other.tookEffect as Micros) < step.began,
  );
  const at = Math.max(previous?.tookEffect ?? 0, loadOf(twin).from);
  return {
    kind: "reject-requests",
    target: server,
    request: step.request ?? step.place,
    at,
    duration: step.began - at + (isOnce ? SECOND : OUTAGE),
    times: isOnce ? 1 : null,
  };
}

/** True if the instance may respond to an HTTP request just as it begins a write, call or send. */
function mayRespondAt({ kind, instance, began }: TakenStep, twin: ServiceRun): boolean {
  if (kind === "fetch" || kind === "commit") return false;
  return twin.applications.requests.some(({ exchanges }) =>
    exchanges.some(({ to, at, ended }) => to === instance && at <= began && began <= (ended ?? -1)),
  );
}

function loadOf({ result }: ServiceRun): { readonly from: Micros; readonly to: Micros } {
  return result.phases.find(({ name }) => name === "chaos") ?? { from: 0, to: 0 };
}

/** Returns the step of the first input that finds the service warm, if any, and then that of the last. */
function targetsOf({ step, kind }: Crash, twin: ServiceRun): TakenStep[] {
  const { from, to } = loadOf(twin);
  const { taken } = twin.applications.steps;
  const rounds = crashesOf(twin.result.scenario).filter(
    (crash) => crash.kind === kind && !crash.step.when && stepKey(crash.step) === stepKey(step),
  ).length;
  const isConsumer = ({ instance, began }: TakenStep): boolean =>
    taken.some(
      (other) => other.kind === "fetch" && other.instance === instance && other.began <= began,
    );
  const candidates = taken
    .filter((one) => stepKey(one) === stepKey(step) && one.began >= from && one.tookEffect !== null)
    .filter(
      (one, i) =>
        (step.when || i % rounds === (step.nth ?? 1) - 1) && (kind !== "paused" || isConsumer(one)),
    )
    .filter(
      (candidate) => !step.when || inputTypesOf(candidate, itemsIn(twin)).includes(step.when),
    );
  const warm = from + Math.min(WARM_AFTER, (to - from) * 0.75);
  const first = candidates.filter(({ began }) => began >= warm).slice(0, 1);
  return [...new Set([...first, ...candidates.slice(-1)])];
}
