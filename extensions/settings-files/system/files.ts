/** Reads the files and folders that a command is given, and lists the files that are left out. */

import type { Override } from "../../../src/scenario/overrides.ts";
import { ScenarioError } from "../../../src/scenario/scenario-error.ts";
import { remark, type SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { distinctBy } from "../../../src/util/group-by.ts";
import { DEPLOYMENT_FORMATS } from "../formats.ts";
import type { Installation } from "../kubernetes/installations.ts";
import { isOfQuorum } from "../other-plane.ts";
import { UnrelatedFileError } from "../settings-file.ts";
import { type Disk, readSource, sourcesOf } from "../sources.ts";
import { listed } from "../text/listed.ts";
import { ONLY_PARTITIONS } from "../topics/topic-description.ts";
import { MORE_PARTS, unknownNote } from "../unknown.ts";
import { channelNotes, profileNotes, withOutsideSettings } from "./applications.ts";
import { filesOf, isCluster, standsForCluster } from "./choice.ts";
import { splitClients } from "./clients.ts";
import { withEnsemble } from "./ensemble.ts";
import { readFolder } from "./folder.ts";
import { findInstallations, installationNotes } from "./installed.ts";
import { connectorNotes, leftoverNotes, watched } from "./leftovers.ts";
import { withFilesOfFolders, withInstalledValues } from "./named-files.ts";
import { NO_SETTINGS, type Reading, type Readings, type Skipped } from "./readings.ts";
import { withSummedReferences } from "./references.ts";
import { releaseNotes } from "./releases.ts";
import { preferSnapshot, unlessDescribed } from "./snapshots.ts";
import { readTemplate } from "./templates.ts";
import { TerraformTemplates } from "./terraform-templates.ts";

const NO_BROKERS =
  "no file that is read describes the brokers, so the results hold only for the assumed cluster";

export interface SystemDisk extends Disk {
  /** Returns the files below a folder, or null if `path` is not a folder. */
  filesIn(path: string): readonly string[] | null;
}

export interface ReadingOptions {
  /** The values of `--config`. A mistake in a file that they name is an error, and not only reported. */
  readonly strict?: readonly string[];
  /** The overrides of the other flags. */
  readonly flags?: readonly Override[];
}

/** Throws UsageError or ScenarioError if a named file is malformed, or if no file is about Kafka. */
export function readFiles(
  paths: readonly string[],
  written: SystemDisk,
  { strict = [], flags = [] }: ReadingOptions = {},
): Readings {
  const { named, inFolders, templates, installations, disk } = locateFiles(paths, written);
  const found = readFolder(
    inFolders.filter((file) => !named.includes(file)),
    disk,
    templates.files,
  );
  const { referenced, unrelated, ...ofNamed } = readNamed(named, strict, disk);
  const whole = [...found.readings, ...ofNamed.readings];
  requireWholeTopics(whole);
  const ensemble = withEnsemble(whole, named, flags.findLast(({ key }) => key === "mode")?.value);
  const split = ofOneCluster(ensemble.readings, disk).flatMap((one) => splitClients(one, disk));
  const readings = withOutsideSettings(split, [...named, ...inFolders], disk);
  const hasCluster = readings.some(isCluster);
  const template = hasCluster ? null : readTemplate(inFolders, disk);
  if (template !== null) readings.push(template);
  const used = readings.flatMap(filesOf);
  const modules = templates.modulesOf(used);
  const installers = installersOf(used, installations);
  const { skipped, notes: ofConnectors } = withConnectors(
    [
      ...found.skipped.filter(({ file }) => file !== template?.source.files[0].file),
      ...ensemble.skipped,
      ...[...unrelated.keys()].flatMap((file) =>
        referenced.has(file.replace(/^\.\//, "")) ? [] : { file, reason: NO_SETTINGS },
      ),
    ].filter(({ file, reason }) => reason !== NO_SETTINGS || !modules.includes(file)),
    disk,
  );
  for (const { file, reason } of skipped.filter(({ file }) => !installers.includes(file)))
    if (reason === NO_SETTINGS && strict.includes(file) && unrelated.has(file))
      throw unrelated.get(file);
  // A file that another refers to was of no use if they gave no cluster.
  const read = new Set([
    ...used,
    ...modules,
    ...(hasCluster ? [...found.referenced, ...referenced] : []),
  ]);
  const ofReleases = releaseNotes([...named, ...inFolders], read, disk);
  const notes = [
    ...found.notes,
    ...ensemble.notes,
    ...mergedNotes(whole),
    ...ofConnectors,
    ...installationNotes(installations, read, inFolders),
    ...ofReleases,
    ...channelNotes(inFolders, disk),
    ...profileNotes(whole, [...named, ...inFolders], disk),
    ...leftoverNotes(inFolders, read, skipped, disk),
  ];
  if (readings.length > 0 && inFolders.length > 0 && !readings.some(isCluster))
    notes.push(remark("file", NO_BROKERS, "not-stated"));
  if (readings.length > 0)
    return withSummedReferences({
      readings: preferSnapshot(readings).map((reading) => withoutReplacedNotes(reading, flags)),
      skipped: withReason(skipped, ofReleases, "a Helm release that is not read"),
      notes: unlessDescribed(notes, readings),
      consulted: consultedFiles(read, used, named, installations),
    });
  throw noSettingsError(paths, notes, [...found.failures.values()][0], [...unrelated.values()][0]);
}

/** Expands the folders, and adds the files that the named ones need. */
function locateFiles(paths: readonly string[], written: SystemDisk) {
  const listings = paths.map((path) => ({ path, files: written.filesIn(path) }));
  const single = listings.flatMap(({ path, files }) => (files === null ? path : []));
  // The named values of a module rule out those of its other environments.
  const hasValues = single.some((file) => file.endsWith(".tfvars"));
  const inFolders = listings
    .flatMap(({ files }) => files ?? [])
    .filter((file) => !(hasValues && file.endsWith(".tfvars")));
  const own = [...new Set(withFilesOfFolders(single, inFolders))];
  const templates = new TerraformTemplates(own, inFolders, written);
  const listedFiles = [...new Set([...own, ...templates.ofNamedModules])];
  const given = templates.disk;
  const installations = findInstallations(listedFiles, inFolders, given);
  const named = withInstalledValues(listedFiles, installations, given);
  const disk = { ...given, context: { ...given.context, installations } };
  return { named, inFolders, templates, installations, disk };
}

function installersOf(used: readonly string[], installations: readonly Installation[]): string[] {
  return installations.flatMap(({ file, valueFiles }) =>
    valueFiles.some((one) => used.includes(one)) ? file : [],
  );
}

function consultedFiles(
  read: ReadonlySet<string>,
  used: readonly string[],
  named: readonly string[],
  installations: readonly Installation[],
): string[] {
  return [
    ...[...read].filter((file) => !used.includes(file)),
    ...named.filter((file) => file.endsWith(".tfvars")),
    ...installersOf(used, installations),
    ...installations.flatMap(({ file, product }) => (product === "strimzi" ? file : [])),
  ];
}

function withoutReplacedNotes(reading: Reading, flags: readonly Override[]): Reading {
  const notes = reading.notes.filter(
    ({ settledBy }) => !flags.some(({ key }) => key === settledBy),
  );
  return { ...reading, notes };
}

/** `referenced` are the files that were read on behalf of others. */
function readNamed(
  named: readonly string[],
  strict: readonly string[],
  disk: Disk,
): { readings: Reading[]; referenced: Set<string>; unrelated: Map<string, ScenarioError> } {
  const referenced = new Set<string>();
  const unrelated = new Map<string, ScenarioError>();
  const readings = sourcesOf(named, disk).flatMap((source) => {
    const files = source.files.map(({ file }) => file);
    const isStrict = files.some((file) =>
      strict.includes(source.owner ? `${source.owner}=${file}` : file),
    );
    const own = watched({ ...disk, context: { ...disk.context, isStrict } }, source, referenced);
    // `--config` also takes the Kafka settings in the file of another server, such as a Connect worker.
    for (const isDeployed of isStrict && source.format === "properties" ? [true, false] : [true]) {
      try {
        const reading = { ...readSource(source, own, isDeployed), source };
        for (const file of files) unrelated.delete(file);
        return reading;
      } catch (error) {
        if (!(error instanceof UnrelatedFileError)) throw error;
        for (const file of files) unrelated.set(file, error);
      }
    }
    return [];
  });
  return { readings, referenced, unrelated };
}

/** Named files add up to one system, even if different tools would create a cluster from each. */
function mergedNotes(readings: readonly Reading[]): SettingNote[] {
  const deployments = readings.filter(
    (one) =>
      DEPLOYMENT_FORMATS.includes(one.source.format) && standsForCluster(one) && !isOfQuorum(one),
  );
  // Several files of one tool may each have some of the nodes, but a provider's cluster is whole.
  const separate = distinctBy(deployments, ({ source }) =>
    source.format === "terraform" ? source : source.format,
  );
  const names = listed(separate.map(({ source }) => source.files[0].file));
  const warning = `${names} seem to be separate deployments, but named files are audited as one cluster. Audit each on its own`;
  const from = separate[1]?.source.files[0].file;
  const remedy = "audit each deployment on its own";
  return from === undefined ? [] : [unknownNote({ ...MORE_PARTS, from, remedy }, warning)];
}

/** `failure` is the error of a file in a folder, and `refusal` that of a named file. */
function noSettingsError(
  paths: readonly string[],
  notes: Readings["notes"],
  failure: Error | undefined,
  refusal: ScenarioError | undefined,
): ScenarioError {
  const hints = notes.flatMap(({ warning }) => warning ?? []);
  const [problem] = failure instanceof ScenarioError ? failure.problems : [];
  if (failure instanceof ScenarioError && problem !== undefined) {
    const { file = failure.file, line, field, message } = problem;
    const others = hints.filter((hint) => !hint.includes(message));
    const rest = `nothing else in ${paths.join(", ")} gives Kafka settings`;
    return new ScenarioError(file, line, field, [message, rest, ...others].join("\n"));
  }
  const message = [
    "found no Kafka settings in any file, or none in a form that is read",
    ...hints,
  ].join("\n");
  return refusal ?? new ScenarioError(paths.join(", "), null, "", message);
}

/** A connector's file has Kafka settings, although no reader applies them. */
function withConnectors(all: readonly Skipped[], disk: Disk): Omit<Readings, "readings"> {
  const unrelated = all.flatMap(({ file, reason }) => (reason === NO_SETTINGS ? file : []));
  const notes = connectorNotes(unrelated, disk);
  return { skipped: withReason(all, notes, "a connector, whose effect is unknown"), notes };
}

/** Gives `reason` to the files that seemed to have no settings, but that `notes` are about. */
function withReason(all: readonly Skipped[], notes: Readings["notes"], reason: string): Skipped[] {
  const noted = new Set(notes.map(({ unknown }) => unknown?.from));
  return all.map((one) =>
    one.reason === NO_SETTINGS && noted.has(one.file) ? { ...one, reason } : one,
  );
}

/** Beside other files, a filtered description of topics gets only a warning. */
function requireWholeTopics(readings: readonly Reading[]): void {
  const isFiltered = ({ source, overrides }: Reading): boolean =>
    source.format === "topic description" && overrides.length === 0;
  if (readings.length > 0 && readings.every(isFiltered))
    throw new ScenarioError(readings.flatMap(filesOf).join(", "), null, "", ONLY_PARTITIONS);
}

/** An operator's topics and node pools may be in other folders than the cluster that they name. */
function ofOneCluster(readings: readonly Reading[], disk: Disk): readonly Reading[] {
  const cluster = readings.find(({ deployment }) => deployment.cluster)?.deployment.cluster;
  if (cluster === undefined) return readings;
  return readings.map((reading) => {
    const { source, deployment } = reading;
    const isLabeled =
      source.format === "kubernetes" &&
      source.files.some(({ text }) => text.includes("strimzi.io/cluster"));
    if (deployment.cluster !== undefined || !isLabeled) return reading;
    return {
      ...readSource(source, { ...disk, context: { ...disk.context, cluster } }, true),
      source,
    };
  });
}
