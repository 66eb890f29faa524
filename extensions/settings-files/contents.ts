/** What the readers of the different file formats are given, and what they find. */

import type { Override } from "../../src/scenario/overrides.ts";
import { ScenarioError } from "../../src/scenario/scenario-error.ts";
import {
  type Consequence,
  formatPlace,
  harmless,
  type SettingNote,
  type WhyHarmless,
  warningNote,
} from "../../src/scenario/settings/read-settings.ts";
import {
  type Deployment,
  EPHEMERAL_QUORUM,
  RACKS_NOTE,
  RACKS_WARNING,
  USUAL_ZONES,
} from "./deployment.ts";
import type { Installation } from "./kubernetes/installations.ts";
import type { Placed } from "./names/owners.ts";
import type { Pool } from "./pools.ts";
import type { Entry } from "./text/properties.ts";
import type { Syntaxes } from "./text/syntax.ts";
import type { Tree } from "./text/tree.ts";
import type { Variables } from "./text/variables.ts";
import type { PartitionState } from "./topics/partition-state.ts";
import { MORE_PARTS, type Unknown, unknownSetting } from "./unknown.ts";

/** The files that a settings file may refer to. Paths are relative to its folder. */
export interface Neighbors {
  /** Returns null if there is no such file. */
  read(path: string): string | null;
  list(folder: string): readonly string[];
  /** Takes a path as the user would write it, unlike `read`. Returns null if it cannot be read. */
  bytesOf?(file: string): Uint8Array | null;
  /** The name of the file's own folder, if it is known. */
  readonly folderName?: string;
}

export const NO_NEIGHBORS: Neighbors = { read: () => null, list: () => [] };

/** Returns the path of `path` as seen from `folder`. */
export function pathIn(folder: string, path: string): string {
  return path.startsWith("/") ? path : `${folder}/${path}`;
}

export function folderOf(path: string): string {
  return /[/\\]/.test(path) ? path.replace(/[/\\][^/\\]*$/, "") : ".";
}

export function baseName(path: string): string {
  return path.replace(/.*[/\\]/, "");
}

/** Returns the shortest form of a path that is relative to the folder of `file`. */
export function pathFrom(file: string, path: string): string {
  const parts: string[] = [];
  for (const part of pathIn(folderOf(file), path).split(/[/\\]+/)) {
    if (part === ".." && (parts.at(-1) ?? "..") !== "..") parts.pop();
    else if (part !== ".") parts.push(part);
  }
  return parts.join("/");
}

/** The values that apply if a file does not set them, by scenario path. */
export type Defaults = { readonly [key: string]: string | number | boolean };

export interface NamedText {
  readonly file: string;
  readonly text: string;
}

/** One of the files that are read as one. Its lines are numbered from `before` + 1. */
export interface Part extends NamedText {
  readonly before: number;
}

/** The lines that configure one node. */
export interface NodeOrigins {
  readonly file: string;
  readonly hasBrokers: boolean;
  readonly origins: readonly Override[];
}

/** One of several clients in a file. */
export interface ClientPart {
  /** The first line of its application's settings. */
  readonly line: number;
  readonly role: "producer" | "consumer";
  /** The name of its channel or binding. Empty for those that the file does not name. */
  readonly channel?: string;
}

/** What the command line and a project's other files say about how to read a file. */
export interface Context {
  /** True if a line that Kafka would ignore or reject is an error, also in a file that is in use. */
  readonly isStrict?: boolean;
  readonly installations?: readonly Installation[];
  /** The name of the `Kafka` resource whose topics and node pools are wanted. */
  readonly cluster?: string;
  /** The only client to read. */
  readonly client?: ClientPart;
  /** The real client library that will get the settings. */
  readonly library?: string | undefined;
}

/** A resource or a service in a file, and what became of it. */
export interface AccountedPart {
  readonly name: string;
  readonly status: "read" | "irrelevant" | "unknown";
  readonly file: string;
  readonly line: number;
}

/** One of several clusters in the files. */
export interface DefinedCluster {
  readonly label: string;
  /** The lines that define it. A file that is only consulted has the line 0. */
  readonly lines: readonly number[];
}

/** Collects what a reader finds in one file, or in several that a tool reads as one. */
export class FileContents {
  /** See `ReadOptions`. */
  rejectsMistakes = true;
  /** True if the file is a plain list of properties. */
  hasProperties = false;
  readonly entries: Placed[] = [];
  /** Overrides for the node and partition counts that the resources specify. */
  readonly shape: Override[] = [];
  /** The values that an image, a chart or a provider supplies. */
  readonly defaults: Override[] = [];
  /** Notes on the parts of the file that are not settings. */
  readonly notes: SettingNote[] = [];
  /** The nodes, which add up over several files. */
  readonly pools: Pool[] = [];
  /** The partitions that a running cluster has described, by topic. */
  readonly assignments = new Map<string, readonly PartitionState[]>();
  /** Each node's own settings, if the file configures its nodes one by one. */
  readonly nodeOrigins: NodeOrigins[] = [];
  /** The output of the templates that the file renders, by path. */
  readonly rendered = new Map<string, string>();
  /** Every value in the file by path, so that values can refer to each other. */
  readonly values: { [path: string]: string } = {};
  /** The line of each of the `values`. */
  readonly lines: Map<string, number> = new Map();
  /** The Kafka version that the file names. */
  version: string | undefined;
  deployment: Deployment = {};
  /** True if the file defines topics, but creates none with the current variables. */
  hasOnlyDisabledTopics = false;
  readonly syntax: Syntaxes = {};
  readonly file: string;
  readonly variables: Variables;
  readonly neighbors: Neighbors;
  readonly context: Context;
  readonly clients: ClientPart[] = [];
  /** The keys of the client settings that depend on an application's profile. */
  readonly profileKeys = new Set<string>();
  /** The lines that are not applied for a known reason. */
  readonly accounted = new Set<number>();
  /** Every resource and service, with its line in the merged files. An irrelevant one has its values. */
  readonly parts: (Omit<AccountedPart, "file"> & { readonly values?: readonly Entry[] })[] = [];
  /** The replication factor of each topic, by file and name. */
  readonly #factors = new Map<string, string | undefined>();
  /** Merged files share one sequence of line numbers. Each has the lines after `before`. */
  readonly #files: { readonly file: string; readonly before: number }[] = [];
  readonly #rows: string[] = [];

  constructor(file: string, variables: Variables, neighbors: Neighbors, context: Context = {}) {
    this.context = context;
    this.file = file;
    this.variables = variables;
    this.neighbors = neighbors;
  }

  get files(): string[] {
    return this.#files.map(({ file }) => file);
  }

  get rows(): readonly string[] {
    return this.#rows;
  }

  /** Records the clients of one application. Returns false if only another application's client is wanted. */
  admits(clients: readonly ClientPart[]): boolean {
    this.clients.push(...clients);
    const { client } = this.context;
    return client === undefined || clients.some(({ line }) => line === client.line);
  }

  /** Records the release that a chart or an operator ships, unless the file names one. */
  setDefaultRelease(source: string, version: string | undefined): void {
    if (this.version !== undefined || version === undefined) return;
    this.version = version;
    this.deployment = {
      ...this.deployment,
      releaseSource: `Kafka ${version}, which ${source} ships`,
    };
  }

  /** Numbers the lines of a merged file. Returns the number of lines before it. */
  append(file: string, text: string): number {
    const before = this.#rows.length;
    this.#files.push({ file, before });
    for (const row of text.split("\n")) this.#rows.push(row);
    return before;
  }

  /** Like `append`, for a neighbor that the file refers to. */
  include(path: string, text: string): number {
    const file = pathFrom(this.file, path);
    return this.#files.find((one) => one.file === file)?.before ?? this.append(file, text);
  }

  /** Accounts for all lines of an included file that is also read on its own. */
  accountFor(file: string): void {
    for (let line = 1; line <= this.#rows.length; line++)
      if (this.locate(line).file === pathFrom("", file)) this.accounted.add(line);
  }

  /** Returns the text of a line. */
  row(line: number): string {
    return this.#rows[line - 1] ?? "";
  }

  /**
   * Finds where a part of a script or of a computed text was written: the next line from `start` on that
   * matches and is not a comment. The search wraps around.
   */
  lineWith(isMatch: (row: string) => boolean, start: number): number | undefined {
    const { length } = this.#rows;
    for (let i = 0; i < length && start > 0; i++) {
      const line = ((start - 1 + i) % length) + 1;
      if (isMatch(this.row(line)) && !/^\s*(#|\/\/)/.test(this.row(line))) return line;
    }
    return undefined;
  }

  /** Returns the file that a line is in, and its number there. */
  locate(line: number): { readonly file: string; readonly line: number } {
    const { file = this.file, before = 0 } = this.#files.findLast((one) => one.before < line) ?? {};
    return { file, line: line - before };
  }

  /** Records how a trial differs from the file. By default, that can change any answer. */
  warn(line: number | null, text: string, name = "file", consequence?: Consequence): void {
    this.unknown(undefined, line, text, name, consequence);
  }

  /** Records what Kafka does in the same way, or what cannot change the answer of a scenario. */
  remark(line: number | null, text: string, why: WhyHarmless, name = "file"): void {
    this.warn(line, text, name, harmless(why));
  }

  /** Throws ScenarioError, or reports the line if the file's mistakes are not rejected. */
  reject(line: number, text: string, name = "file", values?: Unknown): void {
    const place = this.locate(line);
    if (this.rejectsMistakes) throw new ScenarioError(place.file, place.line, "", text);
    this.unknown(values, line, text, name);
  }

  /** Like `warn`, for something that leaves `values` undetermined. */
  unknown(
    values: Unknown | undefined,
    line: number | null,
    text: string,
    name = "file",
    consequence?: Consequence,
  ): void {
    const place = this.locate(line ?? 0);
    this.accounted.add(line ?? 0);
    const where = formatPlace(place.file, line && place.line);
    const note = warningNote(name, `${where}: ${text}`, { place: where, ...consequence });
    const origin = { from: place.file, line: line ? place.line : undefined };
    this.notes.push(values ? { ...note, unknown: { ...values, ...origin } } : note);
  }

  set(key: string, value: unknown, name: string, line?: number): void {
    this.shape.push({ key, value: String(value), from: this.file, line, name });
  }

  /** Returns a value that should be a count. If it is something else, `key` becomes unknown. */
  count(tree: Tree | undefined, name: string, key = "cluster.brokers"): number | undefined {
    if (tree === undefined || (tree.text ?? tree.fields ?? tree.items) === undefined)
      return undefined;
    if (/^\d+$/.test(tree.text ?? "")) return Number(tree.text);
    // Kafka takes -1 as the broker's default.
    if (tree.text !== "-1") this.warnComputed(tree.line, name, { keys: [key] });
    return undefined;
  }

  setCount(key: string, tree: Tree | undefined, name: string): void {
    const count = this.count(tree, name, key);
    if (count !== undefined) this.set(key, count, name, tree?.line);
  }

  /** By default, `name` is a broker setting. */
  warnComputed(
    line: number,
    name: string,
    values: Unknown | undefined = unknownSetting(name),
  ): void {
    this.unknown(values, line, `${name} is an expression, so it is not applied`, name);
  }

  addValues(entries: readonly { name: string; value: string; line: number }[]): void {
    for (const { name, value, line } of entries) {
      this.values[name] = value;
      this.lines.set(name, line);
    }
  }

  setDefaults(owner: string, defaults: Defaults, prefix = "cluster.config."): void {
    this.defaults.push(...defaultsOf(owner, defaults, prefix, this.file));
  }

  /** Records a topic. A missing replication factor is the brokers' default. */
  addTopic(topic: string, line: number, partitions?: Tree, factor?: Tree): void {
    const before = this.shape.length;
    const definition = `${this.locate(line).file} ${topic}`;
    if (this.#factors.has(definition) && this.#factors.get(definition) !== factor?.text)
      this.unknown(
        { keys: [`topics[${topic}].replicationFactor`] },
        line,
        `${topic} is defined with different replication factors`,
      );
    this.#factors.set(definition, factor?.text);
    this.setCount(`topics[${topic}].partitions`, partitions, "partitions");
    this.setCount(`topics[${topic}].replicationFactor`, factor, "replicationFactor");
    if (this.shape.length === before) this.set(`topics[${topic}].name`, topic, "name", line);
  }

  setEphemeral(line: number): void {
    const files = new Set(this.deployment.ephemeralIn).add(this.locate(line).file);
    this.deployment = { ...this.deployment, isEphemeral: true, ephemeralIn: [...files] };
    this.accounted.add(line);
  }

  setPersistent(): void {
    this.deployment = { ...this.deployment, hasPersistentLogs: true };
  }

  /** Records that the logs are written to `folder`, and not to the volume at `volume`. */
  setMissedVolume(line: number, folder: string, volume: string): void {
    if (this.deployment.missedVolume !== undefined) return;
    this.setEphemeral(line);
    this.deployment = { ...this.deployment, missedVolume: volume };
    this.remark(
      line,
      `Kafka writes its logs to ${folder}, which is outside the volume at ${volume}`,
      "applied",
    );
  }

  /** Records a doubt about storage that is taken as persistent. */
  doubtStorage(line: number, text: string): void {
    const place = this.locate(line);
    this.deployment = { storageDoubt: `${place.file}:${place.line}: ${text}`, ...this.deployment };
  }

  /** A scenario gets the storage too, but an audit's incidents keep the quorum's disks. */
  setEphemeralQuorum(line: number): void {
    this.deployment = { ...this.deployment, isQuorumEphemeral: true };
    this.unknown(
      { ...MORE_PARTS, remedy: "give the quorum persistent storage" },
      line,
      EPHEMERAL_QUORUM,
      "file",
      harmless("required-elsewhere"),
    );
  }

  /** Records that the platform assigns the racks. */
  setRackAware(line: number, nodeLabel?: string): void {
    if (nodeLabel === "kubernetes.io/hostname") {
      this.remark(
        line,
        "each machine is a rack of its own, so Kafka does not know the zones",
        "applied",
      );
      return;
    }
    this.deployment = { ...this.deployment, zones: USUAL_ZONES };
    this.remark(line, RACKS_WARNING, "not-stated", RACKS_NOTE);
  }

  setGrace(seconds: string | undefined): void {
    if (/^\d+$/.test(seconds ?? ""))
      this.deployment = { ...this.deployment, graceSeconds: Number(seconds) };
  }

  /** The first of `clusters` is the one that is simulated. */
  warnOtherClusters(clusters: readonly DefinedCluster[]): void {
    const [chosen, ...others] = clusters.map(({ label }) => label);
    if (others.length === 0) return;
    const files = clusters.flatMap(({ lines }) => [
      ...new Set(lines.filter((line) => line > 0).map((line) => this.locate(line).file)),
    ]);
    const remedy =
      new Set(files).size < files.length
        ? "put each cluster in a file of its own, and audit each"
        : "name the files of one cluster at a time";
    this.unknown(
      { ...MORE_PARTS, remedy },
      null,
      `only the cluster ${chosen} is simulated, and not ${others.join(" or ")}`,
    );
  }
}

/** Returns the overrides for the values that `owner` supplies. `from` is the file that implies them. */
export function defaultsOf(
  owner: string,
  defaults: Defaults,
  prefix: string,
  from: string,
): Override[] {
  const name = `${owner}'s default`;
  return Object.entries(defaults).map(([key, value]) => {
    return { key: prefix + key, value: `${value}`, from, name, isDefault: true };
  });
}

export const TOPIC_NAME = /^[\w.-]+$/;
