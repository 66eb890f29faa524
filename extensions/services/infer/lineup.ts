/** The applications of a project's trial: those that the user lists, or else those that were found. */
import { posix } from "node:path";
import { nameOfCommand, nameOfModule } from "../../../src/scenario/applications/apps-schema.ts";
import { buildGo } from "./go-modules.ts";
import { nothingToRun } from "./modules.ts";
import { type Json, listOf, objectOf } from "./project-files.ts";
import type { ApplicationEntry, FoundApplication, Survey } from "./survey.ts";

export interface Member {
  readonly entry: ApplicationEntry;
  /** The folder with its build file. */
  readonly folder: string;
  readonly service: FoundApplication["service"];
  /** True if Compose builds it, and it has no Kafka client. */
  readonly isAuxiliary?: boolean;
  readonly origin: string | null;
  /** Why it cannot run, or null. */
  readonly obstacle: string | null;
}

function isSame({ entry }: FoundApplication, { module = ".", command }: ApplicationEntry): boolean {
  const programOf = (words: readonly string[] | undefined): string =>
    posix.normalize(String(words?.[0]));
  return (
    posix.normalize(String(module)) === posix.normalize(entry.module ?? ".") &&
    programOf(command) === programOf(entry.command)
  );
}

/** The user may start a Go program that we build from another folder, or through a shell. */
function runsBinaryOf({ module }: FoundApplication, { command = [] }: ApplicationEntry): boolean {
  const binary = module.command?.[0]?.replace(/^(\.\.\/)*/, "");
  const words = listOf(command).flatMap((word) => String(word).split(/[\s;&|"']+/));
  return module.goPackage !== undefined && words.some((word) => word.endsWith(`${binary}`));
}

function withName(written: unknown): ApplicationEntry {
  const { command, module } = objectOf(written);
  const name = Array.isArray(command)
    ? nameOfCommand(command.map(String))
    : nameOfModule(String(module));
  return { name, ...(Array.isArray(command) && { module: "." }), ...objectOf(written) };
}

/** Builds the Go programs among them. Throws UsageError if there are no applications. */
export function lineupOf(
  { files, applications }: Survey,
  saved: Json,
  progress: (text: string) => void,
): Member[] {
  const isListed = listOf(saved["apps"]).length > 0;
  const entries = isListed
    ? listOf(saved["apps"]).map(withName)
    : applications.map(({ entry }) => entry);
  if (entries.length === 0) throw nothingToRun(files);
  return entries.map((entry) => {
    const found =
      applications.find((one) => one.entry === entry) ??
      applications.find((one) => one.entry.name === entry.name && isSame(one, entry)) ??
      applications.find((one) => isSame(one, entry)) ??
      applications.find((one) => runsBinaryOf(one, entry));
    if (found === undefined)
      return { entry, folder: ".", service: undefined, origin: null, obstacle: null };
    const { module, origin, service } = found;
    const announce = (): void => progress(`building ${entry.name} with go build`);
    const obstacle = module.obstacle ?? buildGo(files.root, module, announce);
    const isAuxiliary = Boolean(service?.build) && !module.usesKafka;
    return {
      entry,
      folder: module.folder,
      service,
      isAuxiliary,
      origin: isListed ? null : origin,
      obstacle,
    };
  });
}
