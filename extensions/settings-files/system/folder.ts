/** Finds one system among the files of a folder, which may hold several environments and much else. */

import { shellWord } from "../../../src/campaign/shell-word.ts";
import { ScenarioError } from "../../../src/scenario/scenario-error.ts";
import { remark, type SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { groupBy } from "../../../src/util/group-by.ts";
import { TRIAL_COMMAND } from "../../../src/util/trial-command.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { SPRING_FILE } from "../clients/profiles.ts";
import { overrideFileOf } from "../containers/compose-file.ts";
import { baseName, folderOf, type NamedText } from "../contents.ts";
import { type Format, formatOf, isYaml } from "../formats.ts";
import { SCRIPT } from "../kubernetes/here-documents.ts";
import { UnrelatedFileError } from "../settings-file.ts";
import { isSnapshot } from "../snapshot/snapshot.ts";
import { type Disk, namedText, readSource, type Source, servicesOf } from "../sources.ts";
import { listed } from "../text/listed.ts";
import { isLogDirsDescription } from "../topics/log-dirs.ts";
import { MORE_PARTS, unknownNote } from "../unknown.ts";
import { ActiveProfiles } from "./active-profiles.ts";
import { chooseCluster, filesOf } from "./choice.ts";
import { copiedChartOf, hasOwnChart, overlaysOn } from "./copied-chart.ts";
import { confirmClient } from "./evidence.ts";
import { withInstalledSources } from "./installed.ts";
import { isKustomization, patchesOf } from "./kustomize.ts";
import { watched } from "./leftovers.ts";
import {
  NO_SETTINGS,
  type Reading,
  type Readings,
  type Skipped,
  UNRELATED_PATCH,
} from "./readings.ts";
import { withStoredIds } from "./stored-ids.ts";
import { failureNotes, KAFKA_SETTING, relevanceIn } from "./unreadable-files.ts";

const SETTINGS_FILE =
  /\.(ya?ml|json|properties|conf|config|cfg|env|ini|tf|txt|sh|bash)$|(^|[/\\])(hosts|inventory)$/i;
const GENERATED_FILE = /[-.]lock\.(json|yaml)$/;
/** A larger JSON file is data, such as a dashboard. */
const JSON_MAX = 100_000;
const ABOUT_KAFKA = /kafka|msk|replica|acks|bootstrap|broker|PartitionCount|group.id/i;
const ZOOKEEPER_SETTING = /^\s*(tickTime|clientPort|syncLimit|server\.\d+)\s*[=:\s]/m;

/** A cluster, a module that may be one, and any other resource of Kafka's. A resource's label says nothing. */
const TERRAFORM_BLOCKS = [
  /^resource +"?\w*((kafka|msk|msk_serverless)_(cluster|instance)|aiven_kafka)\b/m,
  /^module .*(kafka|msk)/m,
  /^resource +"?\w*(kafka|msk)/m,
];

const BASE_VALUES = /^values\.ya?ml$/;
const ENVIRONMENT_FOLDERS =
  /((^|\/)(envs?|environments?|overlays?|values|prod(uction)?|stag(e|ing)|dev|test|qa|uat))+$/;

const UNREAD_CLUSTER = /AWS::MSK::(Serverless)?Cluster\b/;
const NOT_A_CLIENT = "not known to configure a client";

interface FolderReadings extends Readings {
  /** The files that were read on behalf of others. */
  readonly referenced: ReadonlySet<string>;
  /** The error of each file that could not be read. */
  readonly failures: ReadonlyMap<string, Error>;
}

/** `templates` are the files that Terraform fills in, which may have any name. */
export function readFolder(
  paths: readonly string[],
  disk: Disk,
  templates: readonly string[],
): FolderReadings {
  const reasons = new Map<string, string>();
  const notes: SettingNote[] = [];
  const failures = new Map<string, Error>();
  const candidates = paths.filter(
    (path) => templates.includes(path) || (SETTINGS_FILE.test(path) && !GENERATED_FILE.test(path)),
  );
  const mayMatter = relevanceIn(candidates, disk);
  const attempt = <Result>(file: string, read: () => Result[]): Result[] => {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof ScenarioError || error instanceof UsageError)) throw error;
      if (error instanceof UnrelatedFileError || !mayMatter(file)) return [];
      reasons.set(file, "could not be read");
      failures.set(file, error);
      return [];
    }
  };
  for (const path of candidates.filter(isKustomization)) {
    for (const patches of attempt(path, () => [patchesOf(path, disk)])) {
      const reason = patches.notes.length > 0 ? "a patch for Kustomize" : UNRELATED_PATCH;
      for (const file of patches.files) reasons.set(file, reason);
      notes.push(...patches.notes);
    }
  }
  const found = candidates
    .filter((path) => !reasons.has(path))
    .flatMap((path) => attempt(path, () => ifRelevant(namedText(path, disk))));
  const referenced = new Set<string>();
  const profiles = new ActiveProfiles(paths, disk);
  const sources = withInstalledSources(sourcesIn(found, profiles, disk), paths, disk);
  const all = sources.flatMap((source) =>
    attempt(source.files[0].file, () => [
      { ...readSource(source, watched(disk, source, referenced), true), source },
    ]),
  );
  const useful = withStoredIds(all, candidates, disk, referenced)
    .filter((one) => isUseful(one, referenced))
    .flatMap((one) => {
      const { readings: kept, notes: own } = confirmClient(one, paths, disk);
      if (kept.length === 0) reasons.set(one.source.files[0].file, NOT_A_CLIENT);
      notes.push(...own);
      return kept;
    });
  const unread = found.flatMap(({ file, text }) => (UNREAD_CLUSTER.test(text) ? file : []));
  const { readings, others, warnings, notes: doubts, otherQuorums } = chooseCluster(useful, unread);
  const used = new Set(readings.flatMap(filesOf));
  const unused = [...new Set(others.flatMap(filesOf))].filter((file) => !used.has(file));
  for (const file of unused) reasons.set(file, "a sample, or another cluster or environment");
  notes.push(...warnings.map((text) => choiceNote(text, [...used])));
  notes.push(...doubts, ...otherQuorumNotes(otherQuorums));
  const active = new Set(sources.flatMap(({ files }) => files.map(({ file }) => file)));
  const inactive = found.filter(
    ({ file, text, format }) =>
      format === "application" && !active.has(file) && mayConfigureClient(text),
  );
  for (const { file } of inactive) reasons.set(file, "another profile");
  notes.push(...profiles.notesOn(inactive));
  const skipped = candidates
    .filter((file) => !SCRIPT.test(file) || reasons.has(file))
    .filter((file) => !used.has(file) && (!referenced.has(file) || reasons.has(file)))
    .map((file): Skipped => ({ file, reason: reasons.get(file) ?? NO_SETTINGS }));
  return { readings, skipped, notes: [...failureNotes(failures), ...notes], referenced, failures };
}

function otherQuorumNotes(files: readonly string[]): SettingNote[] {
  const warning =
    files.length > 1
      ? `${listed(files)} seem to belong to other environments, and are not applied. To apply one, name it`
      : `${files[0]} seems to belong to another environment, and is not applied. To apply it, name it`;
  return files.length > 0 ? [remark("file", warning, "outside")] : [];
}

/** The name of a logger, such as `org.apache.kafka`, configures none. */
function mayConfigureClient(text: string): boolean {
  return /(?<!\b(apache|springframework|level)\.)kafka/i.test(text);
}

function choiceNote(warning: string, chosen: readonly string[]): SettingNote {
  const remedy = `${TRIAL_COMMAND} audit ${chosen.map(shellWord).join(" ")}`;
  return unknownNote({ ...MORE_PARTS, from: "the folder", remedy }, warning);
}

function ifRelevant(named: NamedText): FoundFile[] {
  const { file, text } = named;
  const mayMatter =
    ABOUT_KAFKA.test(text) ||
    KAFKA_SETTING.test(text) ||
    (ZOOKEEPER_SETTING.test(text) && !isYaml(named) && formatOf(named) === "zookeeper") ||
    (/^services:/m.test(text) && /image:.*zookeeper/.test(text)) ||
    /\.tf$|values|override|application/.test(baseName(file));
  const isData =
    file.endsWith(".json") &&
    text.length > JSON_MAX &&
    !isSnapshot(text) &&
    !isLogDirsDescription(text);
  const isPlainScript = SCRIPT.test(file) && !isYaml(named);
  if (!mayMatter || isPlainScript || isData || isChartTemplate(named)) return [];
  return [{ ...named, format: formatOf(named) }];
}

/** A file that another refers to is a part of that one. Terraform only passes on manifests and values. */
function isUseful(
  { source, overrides, pools, notes }: Reading,
  referenced: ReadonlySet<string>,
): boolean {
  const isPassedOn =
    source.format === "kubernetes" ||
    (source.format === "helm" && overrides.some(({ key }) => key.startsWith("cluster.")));
  return (
    (isPassedOn || !source.files.every(({ file }) => referenced.has(file))) &&
    (overrides.length + pools.length > 0 || notes.some(({ warning }) => warning))
  );
}

function isChartTemplate({ file, text }: NamedText): boolean {
  return /(^|[/\\])templates[/\\]/.test(file) && text.includes("{{") && !/kind: *Kafka/.test(text);
}

interface FoundFile extends NamedText {
  readonly format: Format;
}

/** Groups the files of each folder as their tools do when they are run there. */
function sourcesIn(found: readonly FoundFile[], profiles: ActiveProfiles, disk: Disk): Source[] {
  const familyOf = ({ file, format }: FoundFile): Format => {
    if (format === "yaml" && baseName(file).includes("values")) return "helm";
    return format === "compose override" ? "compose" : format;
  };
  const charts = new Set(
    found.flatMap(({ file, format }) =>
      format === "helm" && BASE_VALUES.test(baseName(file)) ? folderOf(file) : [],
    ),
  );
  const copy = copiedChartOf([...charts], disk);
  // Values in a folder such as `envs/prod` are an overlay for the chart above it.
  const homeOf = (one: FoundFile): string => {
    const folder = folderOf(one.file);
    if (copy !== undefined && one.format === "helm" && !hasOwnChart(one.file, disk)) return copy;
    const above = folder.replace(ENVIRONMENT_FOLDERS, "") || ".";
    const isOverlay = familyOf(one) === "helm" && above !== folder && charts.has(above);
    return isOverlay && !disk.neighborsOf(one.file).list(".").includes("Chart.yaml")
      ? above
      : folder;
  };
  const families = groupBy(found, (one) => `${homeOf(one)} ${familyOf(one)}`);
  return [...families.values()].flatMap((files) => {
    const format = familyOf(files[0]);
    const isOfCopy = format === "helm" && homeOf(files[0]) === copy;
    const groups = isOfCopy ? overlaysOn(copy, files) : groupsOf(files, format, profiles);
    return groups.flatMap(([first, ...others]): Source[] =>
      first === undefined ? [] : [{ format, files: [first, ...others] }],
    );
  });
}

/** `files` are in one folder. A file may be part of several alternatives. */
function groupsOf(
  files: readonly NamedText[],
  format: Format,
  profiles: ActiveProfiles,
): NamedText[][] {
  const named = (test: (name: string) => boolean) =>
    files.filter(({ file }) => test(baseName(file)));
  const besides = (some: readonly NamedText[]) => files.filter((one) => !some.includes(one));
  switch (format) {
    case "terraform": {
      // Warnings about the whole module name its first file.
      const ranked = TERRAFORM_BLOCKS.flatMap((block) =>
        files.filter(({ text }) => block.test(text)),
      );
      return [[...new Set([...ranked, ...files])]];
    }
    case "kubernetes": {
      const clusters = files.filter(({ text }) => /^kind: *"?Kafka"?\s*$/m.test(text));
      // Warnings about the whole cluster name its first file.
      const workloads = files.filter(
        ({ text }) => /^kind: *(StatefulSet|Deployment)/m.test(text) && /image:.*kafka/.test(text),
      );
      return clusters.length === 0
        ? [[...workloads, ...besides(workloads)]]
        : clusters.map((one) => [one, ...besides(clusters)]);
    }
    case "application":
      return [
        profiles.activeAmong(files),
        ...named((name) => !SPRING_FILE.test(name)).map((one) => [one]),
      ];
    case "helm": {
      const base = named((name) => BASE_VALUES.test(name))
        .sort((a, b) => a.file.length - b.file.length)
        .slice(0, 1);
      return [base, ...besides(base).map((overlay) => [...base, overlay])];
    }
    case "compose":
      return withTheirQuorums(
        named((name) => !name.includes(".override.")).map((main) => {
          const override = overrideFileOf(
            baseName(main.file),
            (name) => named((one) => one === name).length > 0,
          );
          return [main, ...named((name) => name === override)];
        }),
      );
    default:
      return files.map((one) => [one]);
  }
}

/** Joins each Compose project with those that have the only service of a name that its nodes connect to. */
function withTheirQuorums(projects: readonly NamedText[][]): NamedText[][] {
  if (projects.length < 2) return [...projects];
  const services = new Map(projects.map((files) => [files, files.flatMap(servicesOf)]));
  const joined = projects.map((files) => {
    const lists = files.flatMap(
      ({ text }) => text.match(/(ZOOKEEPER_CONNECT|QUORUM_\w+)\b.*/g) ?? [],
    );
    const apart = projects.filter(
      (other) => !services.get(other)?.some((name) => services.get(files)?.includes(name)),
    );
    const providers = (lists.join().match(/[\w.-]+(?=:\d)/g) ?? []).flatMap((host) => {
      const having = apart.filter((other) => services.get(other)?.includes(host));
      return having.length === 1 ? having : [];
    });
    return [...new Set([files, ...providers].flat())];
  });
  const covers = (all: NamedText[], some: NamedText[]): boolean =>
    some.every((file) => all.includes(file));
  return joined.filter(
    (files, i) =>
      !joined.some((other, j) => covers(other, files) && (other.length > files.length || j < i)),
  );
}
