/** Groups settings files as their tools would read them, and reads each group. */

import { ScenarioError } from "../../src/scenario/scenario-error.ts";
import { UsageError } from "../../src/util/usage-error.ts";
import { SPRING_FILE } from "./clients/profiles.ts";
import { overrideFileOf } from "./containers/compose-file.ts";
import { withEnvFile } from "./containers/env-file.ts";
import {
  baseName,
  type Context,
  folderOf,
  type NamedText,
  type Neighbors,
  pathFrom,
} from "./contents.ts";
import { type Format, formatOf } from "./formats.ts";
import { resourcesIn, SCRIPT } from "./kubernetes/here-documents.ts";
import {
  readSettingsFile,
  type SettingsFile,
  type SettingsPlace,
  UnrelatedFileError,
} from "./settings-file.ts";
import { at, fieldsOf, yamlTrees } from "./text/tree.ts";
import type { Variables } from "./text/variables.ts";
import { unreadNote } from "./unknown.ts";

/** The user's files and environment. Paths are as the user wrote them. */
export interface Disk {
  /** Throws UsageError if the file cannot be read. */
  read(file: string): string;
  neighborsOf(file: string): Neighbors;
  readonly environment: Variables;
  readonly context?: Context;
}

/** Files that a tool reads as one, such as a Compose project or a chart's values with their overlays. */
export interface Source {
  readonly format: Format;
  /** Later files take precedence. */
  readonly files: readonly [NamedText, ...NamedText[]];
  /** The owner that the user named, as in `producer=client.properties`. */
  readonly owner?: SettingsPlace;
  /** The texts of the `.tfvars` files that go with Terraform. */
  readonly valueFiles?: readonly string[];
}

const OWNERS: readonly SettingsPlace[] = ["broker", "topic", "producer", "consumer"];

export function namedText(file: string, disk: Disk): NamedText {
  const text = disk.read(file).replace(/\r\n?/g, "\n");
  return { file, text: (SCRIPT.test(file) ? resourcesIn(text) : null) ?? text };
}

/** Groups the files that a command line names. Throws UsageError or ScenarioError. */
export function sourcesOf(names: readonly string[], disk: Disk): Source[] {
  const ofValues = names.filter((name) => name.endsWith(".tfvars"));
  if (ofValues.length > 0 && !names.some((name) => name.endsWith(".tf"))) {
    throw new UsageError(`${ofValues[0]}: also list the .tf file that uses these values`);
  }
  const valueFiles = ofValues.map((file) => disk.read(file));
  const sources: Source[] = [];
  for (const name of names.filter((one) => !ofValues.includes(one))) {
    const owner = OWNERS.find((one) => name.startsWith(`${one}=`));
    const file = namedText(owner === undefined ? name : name.slice(owner.length + 1), disk);
    const next: Source = { format: formatOf(file), files: [file], valueFiles };
    const index = owner === undefined ? sources.findIndex((one) => continues(one, next)) : -1;
    const base = sources[index];
    if (base === undefined) sources.push(owner === undefined ? next : { ...next, owner });
    else sources[index] = { ...base, files: [...base.files, file] };
  }
  return sources;
}

/** True if the tool of `base` would read `next` together with it. */
function continues(base: Source, { format, files: [next] }: Source): boolean {
  const [first] = base.files;
  const isBeside = folderOf(first.file) === folderOf(next.file);
  if (base.owner !== undefined) return false;
  switch (base.format) {
    case "compose": {
      // A file in another folder is a project of its own, unless it shares a service.
      const isShared = (name: string): boolean => base.files.flatMap(servicesOf).includes(name);
      return format.startsWith("compose") && (isBeside || servicesOf(next).some(isShared));
    }
    case "helm":
      return format === "helm" || (format === "yaml" && isOnlyOverlay(next));
    case "yaml":
      return format === "helm" && isOnlyOverlay(first);
    case "kubernetes":
      return format === "kubernetes";
    case "terraform":
      return format === "terraform" && isBeside;
    case "application":
      return (
        format === "application" &&
        isBeside &&
        [first, next].every(({ file }) => SPRING_FILE.test(baseName(file)))
      );
    default:
      return false;
  }
}

/** True if a file has no settings of its own, unlike a client's. It may still change a chart's values. */
function isOnlyOverlay({ file, text }: NamedText): boolean {
  try {
    readSettingsFile(text, file, null, {}, { isDeployed: true });
    return false;
  } catch (error) {
    if (error instanceof ScenarioError) return error instanceof UnrelatedFileError;
    throw error;
  }
}

export function servicesOf({ file, text }: NamedText): string[] {
  return yamlTrees(text, file).flatMap((tree) =>
    fieldsOf(at(tree, "services")).map(([name]) => name),
  );
}

/** See `ReadOptions` for `isDeployed`. Throws ScenarioError. */
export function readSource(source: Source, disk: Disk, isDeployed: boolean): SettingsFile {
  const { format, owner, valueFiles = [] } = source;
  // Spring applies a profile's file after the common one, in whichever order they are named.
  const rank = ({ file }: NamedText): number =>
    Number(format === "application" && SPRING_FILE.exec(baseName(file))?.[1] !== undefined);
  const [first, ...companions] = source.files.toSorted((a, b) => rank(a) - rank(b));
  const { file, text } = first as NamedText;
  const neighbors = disk.neighborsOf(file);
  // Like Compose, read `.env` from the file's folder. The process environment takes precedence.
  const variables = withEnvFile(neighbors.read(".env") ?? "", disk.environment);
  const options = { neighbors, companions, valueFiles, isDeployed, context: disk.context ?? {} };
  const read = readSettingsFile(text, file, owner ?? null, variables, options);
  const from = `${owner}=${file}`;
  return {
    ...read,
    overrides:
      owner === undefined ? read.overrides : read.overrides.map((one) => ({ ...one, from })),
    notes: [
      ...read.notes,
      ...unnamedOverride(source, neighbors).map((warning) => ({
        ...unreadNote(file, warning),
        remedy: "Pass the override file with --config too",
      })),
    ],
  };
}

/** As with Compose's `-f`, an override file applies only if it is named, which is easy to forget. */
function unnamedOverride({ format, files }: Source, neighbors: Neighbors): string[] {
  if (format !== "compose") return [];
  const [{ file: main }] = files;
  const name = overrideFileOf(baseName(main), (one) => neighbors.list(".").includes(one));
  if (name === undefined || files.some(({ file }) => baseName(file) === name)) return [];
  return [`${pathFrom(main, name)} is not applied. To apply it, name it after ${main}`];
}
