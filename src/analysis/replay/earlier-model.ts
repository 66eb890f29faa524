/** What the replay of a failure can show if an earlier release's model recorded it. */
import { type CheckName, isCustomCheck } from "../../checks/catalogue.ts";
import { applicationNames } from "../../scenario/facts.ts";
import { conditionKind } from "../../trial/conditions/index.ts";
import { type FailOn, parseFailOn } from "../../trial/failure/conditions.ts";
import { conditionsIn } from "../../trial/failure/requirements.ts";
import type { TrialResult } from "../../trial/result.ts";
import { PROTOCOL_RULES } from "../../trial/variant/promises.ts";
import type { FailureFile } from "./failure-file.ts";

export const OF_EARLIER_MODEL = "the file comes from an earlier model of Kafka";

export const NO_LONGER_OCCURS = {
  reason: `${OF_EARLIER_MODEL}, and its failure does not occur on today's, even with the recorded settings`,
  remedy: "Search for the failure again with trial campaign, and replace or delete the file",
} as const;

/** With the rules of the protocol, these are the checks that look only at the servers. */
const OF_SERVERS: readonly string[] = [
  "Convergence",
  "protocol-assertion",
  "KafkaStaysUp",
  "ReplicaFilesIntact",
  "BackgroundWorkDone",
  "ChangesHaveCauses",
] satisfies CheckName[];

/** A new trial of the file. */
type Rerun = Pick<TrialResult, "dependencies" | "outcome">;

/** True if the user's code may have changed since the recording, and that could have removed the failure. */
export function mayBeFixedByCode(file: FailureFile, now: Rerun): boolean {
  const { scenario, real, patch } = file;
  if (real?.includes("/") === true || patch !== undefined) return true;
  const { module, patch: ofClient } = scenario.clients ?? {};
  const hasOwnClients = (module ?? ofClient) !== undefined;
  if (!hasOwnClients && scenario.apps.length === 0) return false;
  return mayHaveChanged(file, now) && mayBeAboutPrograms(file, now, hasOwnClients);
}

/** A file has digests of what its commands read, but none of a Node module or of a patch. */
function mayHaveChanged({ scenario, dependencies = {} }: FailureFile, now: Rerun): boolean {
  const { apps, clients } = scenario;
  if (clients?.patch !== undefined) return true;
  const programs = [...apps, ...(clients?.module === undefined ? [] : [clients])];
  if (programs.some(({ command }) => command === undefined)) return true;
  const digests = Object.entries(dependencies);
  return digests.length === 0 || digests.some(([name, old]) => now.dependencies?.[name] !== old);
}

/** False if the recorded failure is only about the cluster, or about the model's clients. */
function mayBeAboutPrograms(file: FailureFile, now: Rerun, hasOwnClients: boolean): boolean {
  const { verdict, violations, property, expected, failOn } = file;
  if (verdict === "unknown" || violations.some(isCustomCheck)) return true;
  if (!hasOwnClients && !hasApplicationWork(file, now)) return false;
  if ((property ?? expected) !== undefined) return true;
  const areOfClients = [
    ...violations.map(({ check }) => !PROTOCOL_RULES.has(check) && !OF_SERVERS.includes(check)),
    ...conditionsIn(failOn).map((condition) => mayBeOfPrograms(condition, hasOwnClients)),
  ];
  return areOfClients.length === 0 || areOfClients.includes(true);
}

/** A real client library takes the place of the scenario's producers. */
function mayBeOfPrograms(condition: string, hasOwnClients: boolean): boolean {
  const failOn = parseFailOn(condition) as FailOn;
  const { needs, aspects } = conditionKind(failOn);
  const { sources } = needs(failOn);
  if (sources.length === 0) return aspects.some((aspect) => aspect !== "health");
  return hasOwnClients || sources.includes("apps");
}

/** True if a figure of the outcome can count what an application wrote or read. */
function hasApplicationWork({ scenario }: FailureFile, { outcome }: Rerun): boolean {
  const instances = scenario.apps.flatMap((_, place) => applicationNames(scenario, place));
  const hasReader = (outcome.scopes ?? []).some(({ kind, name, related }) =>
    kind === "group"
      ? !scenario.consumers.some(({ group }) => group === name)
      : related.some((reader) => instances.includes(reader)),
  );
  return hasReader || (outcome.wireOnly ?? scenario.effects) !== undefined;
}
