/** Joins a scenario's applications, databases and client library to its trial. */

import { VARIANT_FILES } from "../../src/campaign/variants/variant-files.ts";
import { type Micros, parseDuration } from "../../src/sim/index.ts";
import type { OptionsOf, PlannedTrial, TrialExtension } from "../../src/trial/options.ts";
import { Trial as CoreTrial } from "../../src/trial/trial.ts";
import type { ApplicationRuntime } from "./host/application-runtime.ts";
import { Applications } from "./host/applications.ts";
import { Drivers } from "./host/drivers/drivers.ts";
import { RecordSchemas } from "./host/schemas/record-schemas.ts";
import { nodeRuntime } from "./node-runtime.ts";
import { ApplicationsParticipant } from "./participant.ts";
import { AimedCrash } from "./twins/aimed-crash.ts";
import { type ServiceChanges, type ServiceRun, twinsOf } from "./twins/service-run.ts";

/** The options of `runTrial` and `Trial`. */
export type TrialOptions = OptionsOf<Trial>;

/** A trial that can run in steps: call `start`, then `advance` any number of times, then `finish`. */
export class Trial extends CoreTrial {
  constructor(options: TrialOptions) {
    // The core passes `this` to the callbacks, so they do get this class.
    super(options as OptionsOf<CoreTrial>, [servicesOn(nodeRuntime()), VARIANT_FILES]);
  }

  /** The scenario's applications, which may be none. */
  get applications(): Applications {
    const own = this.participants.find(
      (participant) => participant instanceof ApplicationsParticipant,
    );
    if (own === undefined) throw new Error("the services extension has not joined this trial");
    return own.applications;
  }
}

export function servicesOn(runtime: ApplicationRuntime): TrialExtension {
  return { planTrial: (options) => planTrial(options, runtime) };
}

function planTrial(
  options: OptionsOf<never> & ServiceChanges,
  runtime: ApplicationRuntime,
): PlannedTrial {
  const crash = AimedCrash.of(options, twinsOf(options, runWithoutReview));
  const hasOwnLoad = options.outside !== undefined || (options.own?.workloads ?? []).length > 0;
  const runTwin = hasOwnLoad ? null : twinsOf(options, runWithoutReview);
  return {
    changes: crash?.changesTo(options),
    join(parts) {
      const { cluster, scenario } = parts;
      const schemas = new RecordSchemas(cluster.world, scenario, runtime.schemas);
      const drivers = scenario.clients && new Drivers(scenario.clients, { ...parts, runtime });
      return {
        clients: drivers,
        encodersOf: (index, topics) => schemas.encodersOf(index, topics),
        participants() {
          const applications = new Applications({ ...parts, runtime, schemas });
          const participant = new ApplicationsParticipant(applications, parts, {
            runTwin,
            crash,
            changes: options,
          });
          return drivers ? [drivers, participant] : [participant];
        },
      };
    },
  };
}

/** Runs a twin, which has no twins of its own. */
function runWithoutReview(options: TrialOptions): ServiceRun {
  const trial = new Trial(options);
  try {
    if (trial.start())
      trial.advance(trial.world.now + (parseDuration(trial.scenario.duration) as Micros));
    return { result: trial.finish(), applications: trial.applications };
  } finally {
    trial.world.close();
  }
}
