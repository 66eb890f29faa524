/** What the replay of a failure can show if another build's model recorded it. */
import { type CheckName, isCustomCheck } from "../../checks/catalogue.ts";
import { applicationNames } from "../../scenario/facts.ts";
import { JVM_SOURCES, OWN_MODULE } from "../../trial/applications/records.ts";
import { conditionKind } from "../../trial/conditions/index.ts";
import { type FailOn, parseFailOn } from "../../trial/failure/conditions.ts";
import { conditionsIn } from "../../trial/failure/requirements.ts";
import type { ScopeOutcome } from "../../trial/outcome/outcome.ts";
import type { TrialResult } from "../../trial/result.ts";
import { PROTOCOL_RULES } from "../../trial/variant/promises.ts";
import type { FailureFile, ToolVersion } from "./failure-file.ts";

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
type Rerun = Pick<TrialResult, "dependencies" | "outcome" | "executed">;

/** A change of these says nothing about the user's code. */
const OF_HOST = ["the Node.js version", "the JDK", "the PATH", "the CPU model"];
/** A file's date and a folder's names change without an edit. */
const INCIDENTAL = /^(dated|listed) /;
const NODE_MODULE = /\.[cm]?[jt]sx?$/;

/**
 * True if kafka-trial itself may be why the trial with this fingerprint lacks the recorded failure. One build
 * repeats a trial exactly, unless something of the user's has changed.
 */
export function mayDifferByModel(
  file: FailureFile,
  fingerprint: string,
  { version, build }: ToolVersion,
): boolean {
  if (file.isOfEarlierModel === true) return true;
  const isSameBuild = file.tool.version === version && file.tool.build === build;
  return !isSameBuild && fingerprint !== file.fingerprint;
}

/** True if the user's code counts as changed since the recording, and that could have removed the failure. */
export function mayBeFixedByCode(file: FailureFile, now: Rerun): boolean {
  const { scenario, real, patchDigest } = file;
  if (real?.includes("/") === true) return true;
  if (patchDigest && patchDigest !== (now.executed?.code.patchDigest ?? patchDigest)) return true;
  const changed = changedDependencies(file, now);
  if (changed.some(isOwnModule)) return true;
  const { module, patch: ofClient } = scenario.clients ?? {};
  const hasOwnClients = (module ?? ofClient) !== undefined;
  if (!hasOwnClients && scenario.apps.length === 0) return false;
  return (changed.length > 0 || lacksDigest(file)) && mayBeAboutPrograms(file, now, hasOwnClients);
}

function isOwnModule(name: string): boolean {
  return name.startsWith(OWN_MODULE);
}

/** What only one of the two trials has used may just not have been reached in the other. */
function changedDependencies({ dependencies = {} }: FailureFile, now: Rerun): string[] {
  return Object.entries(dependencies)
    .filter(([name, old]) => !OF_HOST.includes(name) && !INCIDENTAL.test(old))
    .flatMap(([name, old]) => ((now.dependencies?.[name] ?? old) === old ? [] : name));
}

/** Files up to 2.0.0 have no digest of a program, and none has one of a `.java` or an `.args` file. */
function lacksDigest({ scenario, dependencies = {}, patchDigest }: FailureFile): boolean {
  const { apps, clients } = scenario;
  const names = Object.keys(dependencies);
  if ((clients?.patch !== undefined && patchDigest === undefined) || names.length === 0)
    return true;
  const hasDigest = (module: string): boolean => {
    if (NODE_MODULE.test(module)) return names.some(isOwnModule);
    if (module.endsWith(".jar")) return names.includes(`the library ${module.split("/").at(-1)}`);
    return !/\.(java|args)$/.test(module) && names.includes(JVM_SOURCES);
  };
  const programs = [...apps, ...(clients?.module === undefined ? [] : [clients])];
  return programs.some(({ command, module = "" }) => command === undefined && !hasDigest(module));
}

/** False if the recorded failure is only about the cluster, or about the model's clients. */
function mayBeAboutPrograms(file: FailureFile, now: Rerun, hasOwnClients: boolean): boolean {
  const { verdict, violations, property, expected, failOn } = file;
  if (verdict === "unknown" || violations.some(isCustomCheck)) return true;
  if (!hasOwnClients && !hasApplicationWork(file, now)) return false;
  const isOwn = (failure: Failure): boolean => hasOwnClients || isOfOwnWork(failure, file, now);
  if ((property ?? expected) !== undefined) return isOwn({});
  const areOfClients = [
    ...violations.map(
      ({ check, topic, group }) =>
        !PROTOCOL_RULES.has(check) &&
        !OF_SERVERS.includes(check) &&
        isOwn({ scope: group ?? topic }),
    ),
    ...conditionsIn(failOn).map((text) => {
      const condition = parseFailOn(text) as FailOn;
      const isOfReaders = conditionKind(condition).needs(condition).records === "read";
      return (
        mayBeOfPrograms(condition, hasOwnClients) && isOwn({ scope: condition.scope, isOfReaders })
      );
    }),
  ];
  return areOfClients.length === 0 ? isOwn({}) : areOfClients.includes(true);
}

/** A real client library takes the place of the scenario's producers. */
function mayBeOfPrograms(failOn: FailOn, hasOwnClients: boolean): boolean {
  const { needs, aspects } = conditionKind(failOn);
  const { sources } = needs(failOn);
  if (sources.length === 0) return aspects.some((aspect) => aspect !== "health");
  return hasOwnClients || sources.includes("apps");
}

/** True if a figure of the outcome can count what an application wrote or read. */
function hasApplicationWork(file: FailureFile, { outcome }: Rerun): boolean {
  const hasReader = (outcome.scopes ?? []).some((scope) => isReadByApplication(scope, file));
  return hasReader || (outcome.wireOnly ?? file.scenario.effects) !== undefined;
}

function isReadByApplication({ kind, name, related }: ScopeOutcome, file: FailureFile): boolean {
  const { apps, consumers } = file.scenario;
  const instances = apps.flatMap((_, place) => applicationNames(file.scenario, place));
  const isOwnGroup = (group: string): boolean => !consumers.some((own) => own.group === group);
  return kind === "group" ? isOwnGroup(name) : related.some((reader) => instances.includes(reader));
}

/** What a file says about the place of a failure. */
interface Failure {
  /** A topic or a group. */
  readonly scope?: string | undefined;
  readonly isOfReaders?: boolean;
}

/** False if only the model's clients work somewhere that the failure may have been. */
function isOfOwnWork(failure: Failure, file: FailureFile, { outcome }: Rerun): boolean {
  const { scopes = [] } = outcome;
  const ownGroups = scopes.filter((one) => one.kind === "group" && isReadByApplication(one, file));
  const isRead = (place: ScopeOutcome): boolean =>
    isReadByApplication(place, file) ||
    ownGroups.some(({ name }) => place.kind === "topic" && place.related.includes(name));
  const places = scopes.filter(({ kind, name }) =>
    failure.scope === undefined ? kind === "topic" : name === failure.scope,
  );
  const hasNoReader = ({ kind, related }: ScopeOutcome): boolean =>
    kind === "topic" && related.length === 0;
  // Only the scenario's producers have a `load`.
  const isOfModel = (place: ScopeOutcome): boolean =>
    !isRead(place) &&
    (place.kind === "group" ||
      (failure.isOfReaders ? !hasNoReader(place) : place.figures.load !== undefined));
  return !places.some(isOfModel);
}
