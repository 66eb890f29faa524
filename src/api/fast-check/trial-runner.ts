/** Runs the trials of one property. */

import type { FailureFile } from "../../analysis/replay/failure-file.ts";
import { recordedOptions } from "../../analysis/replay/recorded-options.ts";
import { applyTiming, type Timing } from "../../analysis/twins/twin.ts";
import type { SeededTrial } from "../../campaign/trial-request.ts";
import { ZOOKEEPER_ALONE } from "../../cluster/backend.ts";
import type { ReviewOption } from "../../trial/options.ts";
import { watchReach } from "../../trial/outcome/health/reach.ts";
import type { OwnCheck, OwnParts } from "../../trial/own-parts.ts";
import type { TrialResult } from "../../trial/result.ts";
import { Trial, type TrialOptions } from "../../trial/trial.ts";
import { variantName } from "../../trial/variant/names.ts";
import { endingOf, onKafkaInsteadOf } from "../../trial/variant/report.ts";
import { firstLineOf } from "../../util/first-line.ts";
import { noteBlocking } from "../blocked-worker.ts";
import { countTrial } from "../warm-up.ts";
import { type Attempt, watchAttempts } from "./effectiveness.ts";
import { type GeneratedTrial, prepareGenerated } from "./generated-scenario.ts";
import { realKafkaOverrides, withImpliedSettings } from "./implied-settings.ts";
import { ownChecksOf } from "./invariants.ts";
import { isMistake } from "./mistakes.ts";
import { maxDownOf, originOf } from "./origins.ts";
import { ownPartsOf } from "./own-parts.ts";
import type { PropertyHost, TrialPropertyOptions } from "./property-options.ts";
import { type OwnScenario, wholeScenarioText } from "./scenario/own-scenario.ts";
import { watchDown } from "./scenario/watch-down.ts";
import { watchCoordinators } from "./watch-coordinators.ts";
import { type Loss, watchLosses } from "./watch-losses.ts";

export interface Run {
  readonly generated: GeneratedTrial;
  /** The trial as a scenario file. */
  readonly text: string;
  /** What a report shows of that. */
  readonly shown: string;
  readonly trial: Trial;
  readonly result: TrialResult;
  readonly attempts: readonly Attempt[];
  readonly losses: ReadonlySet<Loss>;
  readonly reachOf: ReturnType<typeof watchReach>;
  /** For further events that the trial could observe, whether it had them. */
  readonly events: ReadonlyMap<string, boolean>;
  /** True if more was down at once than `maxDown` allows. */
  readonly exceedsLimit: boolean;
}

export type Shortcuts = Pick<TrialOptions, "stopAt"> & ReviewOption;

export interface RunOptions {
  readonly timing?: Timing | undefined;
  /** True to run without the user's variant. It needs `twinOf`. */
  readonly isOnKafka?: boolean;
  /** The result that this run is compared with, and must end like. */
  readonly twinOf?: TrialResult;
  readonly shortcuts?: Shortcuts;
}

export class TrialRunner {
  /** The kinds of observation to which the property's invariants subscribe. */
  readonly observed = new Set<string>();
  /** The messages of the errors that bugs in those invariants have thrown. */
  readonly mistakes = new Set<string>();
  readonly #options: TrialPropertyOptions;
  readonly #host: PropertyHost;
  readonly #own: OwnScenario | null;
  readonly #checks: readonly OwnCheck[];

  constructor(options: TrialPropertyOptions, host: PropertyHost, own: OwnScenario | null) {
    this.#own = own;
    this.#options = options;
    this.#host = host;
    this.#checks = ownChecksOf(options.invariants ?? [], this.observed, (error) => {
      if (isMistake(error)) this.mistakes.add(firstLineOf(error));
    });
  }

  get hasScenarioFile(): boolean {
    return this.#own !== null;
  }

  run(generated: GeneratedTrial, { timing, isOnKafka, twinOf, shortcuts }: RunOptions = {}): Run {
    const own = this.#own;
    const variant = isOnKafka ? null : (this.#options.variant ?? null);
    const { seeded, textOf } = this.#prepare(generated, variantName(variant));
    const trial = this.#trialOf(
      {
        ...seeded,
        ...shortcuts,
        variant,
        ...(twinOf && (isOnKafka ? onKafkaInsteadOf : endingOf)(twinOf.variantReport)),
      },
      generated.cluster.kafka,
      ownPartsOf(generated),
    );
    applyTiming(trial.world, timing);
    const reachOf = watchReach(trial);
    const losses = watchLosses(trial);
    const attemptsOf = watchAttempts(generated, trial, own?.ownActions ?? 0);
    const ofCoordinators = watchCoordinators(trial);
    const downtime = own && watchDown(trial, maxDownOf(generated.faults));
    const result = trial.run();
    countTrial();
    return {
      generated,
      get text() {
        return textOf(result);
      },
      get shown() {
        return own?.describe(generated) ?? textOf(result);
      },
      events: new Map([...(downtime?.events ?? []), ...ofCoordinators]),
      exceedsLimit: downtime?.exceedsLimit ?? false,
      trial,
      result,
      reachOf,
      losses,
      attempts: attemptsOf(),
    };
  }

  #prepare(
    generated: GeneratedTrial,
    variant: string | null,
  ): { seeded: SeededTrial; textOf: (result: TrialResult) => string } {
    if (this.#own !== null)
      return { seeded: this.#own.trialFor(generated), textOf: wholeScenarioText };
    const { real, clients } = this.#options;
    // Dense faults are short, and rely on slow reconnects to end sessions.
    const isDense = generated.faults.some((fault) => originOf(fault)?.dense);
    const { extensions } = this.#host;
    const overrides = real ? realKafkaOverrides(generated.settings) : [];
    const { trialFor, source } = prepareGenerated(
      withImpliedSettings(generated),
      { clients, scaleTcp: true, scaleReconnects: !real && !isDense },
      { overrides, variant, extensions },
    );
    return { seeded: trialFor(String(generated.seed)), textOf: () => source.text };
  }

  /** Runs a failure file's trial under the property's present variant and invariants. */
  runStored(file: FailureFile): TrialResult {
    const { variant = null } = this.#options;
    return this.#trialOf({ ...recordedOptions(file), variant }, String(file.scenario.kafka)).run();
  }

  #trialOf(options: TrialOptions, kafka: string, own: OwnParts = {}): Trial {
    noteBlocking();
    const { real, zookeeper } = this.#options;
    const release = options.scenario.scenario.cluster.brokers === 0 ? ZOOKEEPER_ALONE : kafka;
    return new Trial({
      ...options,
      allowUnchanged: true,
      extensions: this.#host.extensions,
      ...(real
        ? this.#host.realKafkaFor(real === true ? release : { folder: real }, zookeeper)
        : {}),
      own: { ...own, checks: this.#checks },
    });
  }
}
