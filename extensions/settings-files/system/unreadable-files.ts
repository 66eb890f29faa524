/** Reports the files of a folder that could not be read, unless they cannot be about Kafka. */

import { ScenarioError } from "../../../src/scenario/scenario-error.ts";
import { anyOf } from "../../../src/scenario/settings/names/patterns.ts";
import type { SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { MalformedYaml } from "../../../src/scenario/validation/yaml-errors.ts";
import { groupBy } from "../../../src/util/group-by.ts";
import { baseName, folderOf } from "../contents.ts";
import { mentionsIn } from "../mentions.ts";
import { DISTINCTIVE } from "../mixed-files.ts";
import type { Disk } from "../sources.ts";
import { unreadNote } from "../unknown.ts";
import { textOf } from "./leftovers.ts";

/** Settings that only Kafka has. The file of a controller or a client may not mention Kafka itself. */
export const KAFKA_SETTING = new RegExp(
  `process.roles controller.quorum zookeeper.connect unclean.leader log.flush log.retention enable.idempotence
  linger.ms max.in.flight transactional.id enable.auto.commit auto.offset.reset max.poll`.replace(
    /\s+/g,
    "|",
  ),
  "i",
);
const NAMES_KAFKA = anyOf(
  `kafka msk strimzi zookeeper kraft topic PartitionCount num.partitions group.id tickTime
  broker[._:] controller:`,
  "i",
);
const VALUES = /values|^Chart\.yaml$/;
/** A tool merges the files of each kind, so one of them can change Kafka without naming it. */
const FAMILIES = [/\.tf$/, VALUES, /compose/];
const MALFORMED_MAX = 3;

/** Returns a test for the files that may configure Kafka. `paths` are the folder's settings files. */
export function relevanceIn(paths: readonly string[], disk: Disk): (file: string) => boolean {
  const known = new Map<string, boolean>();
  const isAboutKafka = (file: string): boolean => {
    if (!known.has(file)) known.set(file, mentionsKafka(file, disk));
    return known.get(file) === true;
  };
  return (file) => {
    const family = FAMILIES.find((pattern) => pattern.test(baseName(file)));
    // The overlays of a chart's values may be in folders below it.
    const isRelative = (other: string): boolean =>
      family?.test(baseName(other)) === true &&
      (folderOf(other) === folderOf(file) ||
        (family === VALUES && (folderOf(other) === "." || file.startsWith(`${folderOf(other)}/`))));
    return isAboutKafka(file) || paths.filter(isRelative).some(isAboutKafka);
  };
}

/** The names can be found in any encoding. A file that cannot be opened may contain anything. */
function mentionsKafka(file: string, disk: Disk): boolean {
  const bytes = disk.neighborsOf(file).bytesOf?.(file);
  if (bytes === null) return true;
  const text = bytes ? new TextDecoder().decode(bytes).replaceAll("\0", "") : textOf(file, disk);
  return (
    /kafka/i.test(baseName(file)) ||
    [NAMES_KAFKA, KAFKA_SETTING, DISTINCTIVE].some((pattern) => pattern.test(text)) ||
    mentionsIn(text.split("\n")).length > 0
  );
}

/** Many malformed files are usually templates or notes, so they share a warning for each kind. */
export function failureNotes(failures: ReadonlyMap<string, Error>): SettingNote[] {
  const warnings = [...groupBy([...failures.values()], kindOf)].flatMap(([kind, errors]) => {
    const texts = errors.map(({ message }) => message.split("\n")[0]);
    return kind === null || texts.length <= MALFORMED_MAX
      ? texts.map((text) => `a file is not read: ${text}`)
      : `${texts.length} files ${kind} are not read, and --json lists them. The first is ${texts[0]}`;
  });
  return warnings.map((text) => unreadNote("unreadable files", text));
}

function kindOf(error: Error): string | null {
  if (error instanceof MalformedYaml) return "with malformed YAML";
  return error instanceof ScenarioError ? null : "that are not UTF-8 text or cannot be opened";
}
