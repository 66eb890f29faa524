/** Finds the known bugs whose own scenarios could refute a question on the user's cluster. */
import { findScenario } from "../../campaign/library.ts";
import type { HarmKind } from "../../checks/bugs/bug-harms.ts";
import { bugsThatDo, knownBug } from "../../checks/bugs/catalog.ts";
import type { BugEntry } from "../../checks/bugs/entry.ts";
import { isSuspicion, onModelOf } from "../../checks/bugs/releases.ts";
import { releaseOfScenario } from "../../scenario/cluster/kafka-release.ts";
import { resolveScenario, type Scenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { getOrCreate } from "../../util/maps.ts";
import { minorOf } from "../../util/versions.ts";
import { isOutage } from "../engine/answer.ts";
import { CLIENT_OUTAGES, meetsPreconditions } from "../engine/bugs-beyond.ts";
import type { Doubt } from "../engine/doubts.ts";
import type { Host } from "../engine/subject.ts";
import { type BugDemand, isTolerated } from "../partition/fail-on.ts";
import { type FaultQuestion, faultsWithin } from "./allowed-faults.ts";
import type { TrialInput } from "./file-runner.ts";
import { type Placement, placementsOf } from "./placed-reproducer.ts";

export interface Reproducers {
  /** The model has these bugs, so a trial decides. */
  readonly trials: readonly (TrialInput & {
    readonly name: string;
    readonly question: FaultQuestion;
  })[];
  /** Only real Kafka has these. */
  readonly doubts: readonly { readonly question: FaultQuestion; readonly doubt: Doubt }[];
}

const REPRODUCERS = new Map<string, TrialInput>();

/** The scenario of a bug that has one, with the seed of the bug's command. */
export function reproducerOf(name: string, { command = "" }: BugEntry): TrialInput {
  return getOrCreate(REPRODUCERS, name, () => {
    const { text, file } = findScenario(name, ".");
    const [, seed = "1"] = /--seed (\d+)/.exec(command) ?? [];
    return { scenario: resolveScenario(parseScenarioFile(text, file), seed).scenario, seed };
  });
}

/** `light` is the scenario of the cover's trials. A bug that could not change the verdict is left out. */
export function reproducersFor(
  request: BugDemand & Pick<Host, "variant"> & { readonly scenario: Scenario },
  light: Scenario,
  questions: readonly FaultQuestion[],
): Reproducers {
  if (request.variant != null) return { trials: [], doubts: [] };
  // What an application does is unknown, so it is no evidence that a reproducer fits.
  const isMet = meetsPreconditions({ ...request.scenario, apps: [] });
  const cases = questions.flatMap((question) =>
    bugsThatDo(kindsOf(question)).flatMap(([name, bug]) => {
      const isExcused = isTolerated({ harm: question.harm, cause: name }, request);
      if (bug.scenario === undefined || isExcused || !isMet(bug)) return [];
      const { scenario, seed } = reproducerOf(name, bug);
      return placementsOf(scenario, light, question.inputs).flatMap((placement) => {
        const faults = faultsWithin(question, placement.scenario.faults);
        return faults === null ? [] : { ...placement, question, name, bug, seed, faults };
      });
    }),
  );
  return {
    trials: cases.flatMap(({ name, bug, scenario, seed, question }) =>
      bug.isOnlyReal ? [] : { name, scenario, seed, question },
    ),
    doubts: cases.flatMap(({ question, name, bug, faults, ...placement }) =>
      bug.isOnlyReal && harmsRealCluster(name, question, placement)
        ? { question, doubt: { kind: "real-bug", name, faults } as const }
        : [],
    ),
  };
}

function kindsOf({ harm, inputs }: FaultQuestion): readonly HarmKind[] {
  if (inputs === null) return [isOutage({ harm }) ? "quorum-outage" : "quorum"];
  if (isOutage({ harm })) return CLIENT_OUTAGES;
  return harm === "property" ? [] : [harm as HarmKind];
}

/** No trial can tell, so this goes by what the reproducer has shown on real Kafka. */
function harmsRealCluster(
  name: string,
  question: FaultQuestion,
  { isAlike, scenario }: Placement,
): boolean {
  // The reproducers of a quorum's outages keep one server down, which stops no quorum by itself.
  if (question.inputs === null && isOutage(question)) return false;
  const release = minorOf(releaseOfScenario(scenario).name);
  return isAlike && !isSuspicion(onModelOf(release, knownBug(name)));
}
