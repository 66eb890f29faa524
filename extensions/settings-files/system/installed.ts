/** Connects the commands and manifests that install a chart with the files of values that an audit has. */

import type { SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { pathFrom } from "../contents.ts";
import { type Installation, installationsIn } from "../kubernetes/installations.ts";
import { mentionsIn, unknownsOf } from "../mentions.ts";
import { type Disk, namedText, type Source } from "../sources.ts";
import { ANYTHING, unknownNote } from "../unknown.ts";
import { textOf } from "./leftovers.ts";

const MAY_INSTALL = /\.(sh|bash|ya?ml|tf|mk|ps1)$|(Make|Jenkins|just)file$/i;

/** Searches the folders' files, and those beside the named ones. */
export function findInstallations(
  named: readonly string[],
  inFolders: readonly string[],
  disk: Disk,
): Installation[] {
  const beside = named
    .filter((file) => /\.ya?ml$/.test(file))
    .flatMap((file) =>
      disk
        .neighborsOf(file)
        .list(".")
        .map((name) => pathFrom(file, name)),
    );
  const paths = [...new Set([...named, ...inFolders])];
  const resolved = (path: string, from: string): string => {
    const exact = paths.find((one) => pathFrom("", one) === pathFrom(from, path));
    // The path may start with a variable, or be relative to another working directory.
    const tail = path.replace(/^.*(\$\w+|[})]|\.\.)\/|^\.?\//, "");
    const [only, second] = paths.filter(
      (one) => `/${one}`.endsWith(`/${tail}`) || tail.endsWith(`/${one}`),
    );
    const found = exact ?? (second === undefined ? only : undefined);
    if (found !== undefined || !named.includes(from)) return found ?? path;
    const places = [pathFrom(from, path.replace(/^\//, "")), pathFrom(from, tail), tail];
    return places.find((place) => textOf(place, disk) !== "") ?? path;
  };
  return [...new Set([...paths, ...beside])]
    .filter((file) => MAY_INSTALL.test(file))
    .flatMap((file) => installationsIn(file, textOf(file, disk)))
    .map((one) => ({ ...one, valueFiles: one.valueFiles.map((path) => resolved(path, one.file)) }));
}

/** Joins the files of a folder that one installation gives to Kafka's chart, in its order. */
export function withInstalledSources(
  sources: readonly Source[],
  paths: readonly string[],
  disk: Disk,
): Source[] {
  let all = [...sources];
  for (const { product, valueFiles } of disk.context?.installations ?? []) {
    if (product !== "kafka" || !valueFiles.every((file) => paths.includes(file))) continue;
    const namesOf = ({ files }: Source): string[] => files.map(({ file }) => file);
    const isJoined = all.some((source) => namesOf(source).join().endsWith(valueFiles.join()));
    const [first, ...others] = valueFiles.filter((file) => textOf(file, disk) !== "");
    if (first === undefined || others.length === 0 || isJoined) continue;
    const isPart = (source: Source): boolean =>
      namesOf(source).every((file) => valueFiles.includes(file));
    const texts = others.map((file) => namedText(file, disk));
    all = [
      ...all.filter((source) => !isPart(source)),
      { format: "helm", files: [namedText(first, disk), ...texts] },
    ];
  }
  return all;
}

/** Names each installation that gives the chart more values than were read. */
export function installationNotes(
  installations: readonly Installation[],
  read: ReadonlySet<string>,
  inFolders: readonly string[],
): SettingNote[] {
  return installations.flatMap(({ product, file, line, valueFiles, otherValues }) => {
    const unread = valueFiles.filter((one) => !read.has(one));
    const isAudited = read.has(file) || unread.length < valueFiles.length;
    const isComplete = isAudited && unread.length === 0 && otherValues === "";
    if (product !== "kafka" || isComplete || !(isAudited || inFolders.includes(file))) return [];
    const warning = `${file}:${line}: this installs Kafka's chart with values that are not read. Audit the output of helm template`;
    const unknowns = isAudited ? unknownsOf(mentionsIn(otherValues.split("\n"))) : [ANYTHING];
    return unknowns.map((unknown) => unknownNote({ ...unknown, from: file, line }, warning));
  });
}
