/** Describes the system that an audit read from the files. */

import { formatBackend } from "../../../src/analysis/summary/format-cluster.ts";
import type { SummaryRow } from "../../../src/analysis/summary/summary.ts";
import { PRODUCER_DEFAULTS } from "../../../src/model/clients/config.ts";
import type { Override } from "../../../src/scenario/overrides.ts";
import { settingWarnings } from "../../../src/scenario/settings/names/relevance.ts";
import { groupBy } from "../../../src/util/group-by.ts";
import { grouped, plural } from "../../../src/util/numbers.ts";
import type { AccountedPart } from "../../settings-files/contents.ts";
import type { Guess } from "../../settings-files/system/guess.ts";
import { inForce } from "../../settings-files/system/parts.ts";
import {
  NO_SETTINGS,
  type Reading,
  type Readings,
  type Skipped,
  UNRELATED_PATCH,
} from "../../settings-files/system/readings.ts";
import { shortName, UNSAFE_READING } from "../../settings-files/system/unknowns.ts";
import { clientKindsOf } from "../kinds.ts";
import type { Bounds } from "../reading/bounds.ts";
import { settlingSteps } from "../reading/settling.ts";
import { exposuresOf } from "../state/exposure.ts";
import { minIsrOf, placeOf, type System } from "../system.ts";
import { type ExposureReport, exposureReport } from "./audit-exposure.ts";

export interface SystemReport {
  readonly warnings: readonly string[];
  /** The simulated system, the assumptions, and the files that were read and skipped. */
  readonly rows: readonly SummaryRow[];
  readonly skipped: readonly Skipped[];
  /** The values that matter and could not be determined. */
  readonly unknown: readonly Guess[];
  /** The flags and commands that would determine them. */
  readonly settle: readonly string[];
  /** The topics and groups that are broken now, or that cannot spare a broker or a rack. */
  readonly exposed: readonly ExposureReport[];
  /** What became of each resource and service in the files. */
  readonly parts: readonly AccountedPart[];
}

/** What `--dry-run` shows. */
export interface AuditReading extends SystemReport {
  readonly settings: readonly {
    readonly key: string;
    readonly value: string;
    readonly origin: string;
  }[];
}

const NAMES_MAX = 6;
/** The names of files without settings fit on one line. */
const UNRELATED_WIDTH = 60;

export function systemReport(
  system: System,
  files: Readings,
  { safe, unsafe }: Bounds = { safe: system, unsafe: system },
): SystemReport {
  const { readings, skipped } = files;
  // A file may take settings from another, such as a Terraform module or a mounted properties file.
  const filesOf = ({ source, overrides, nodeOrigins }: Reading): string[] => [
    ...source.files.map(({ file }) => file),
    ...[...nodeOrigins.flatMap(({ origins }) => origins), ...overrides].flatMap(({ from, line }) =>
      from && line && !source.owner ? from : [],
    ),
  ];
  const read = [...new Set(readings.flatMap(filesOf))];
  const rows = [
    { label: "Cluster", lines: [formatSystem(system)] },
    { label: "Unknown", lines: guessLines(safe.guesses) },
    { label: "Assumed", lines: [system.assumptions.join("; ")].filter(Boolean) },
    { label: "Files read", lines: read.length + skipped.length > 1 ? [listed(read)] : [] },
    { label: "Left out", lines: leftOutLines(skipped) },
  ];
  return {
    warnings: settingWarnings(system.notes),
    rows: rows.filter(({ lines }) => lines.length > 0),
    skipped,
    unknown: safe.guesses.map(({ onlyRefers, ...guess }) => ({
      ...guess,
      ...(onlyRefers && { onlyWarns: true }),
    })),
    settle: settlingSteps(safe.guesses, files),
    exposed: exposuresOf(safe, unsafe).map(exposureReport),
    parts: readings.flatMap(({ parts = [] }) => parts),
  };
}

/** `given` has the values from the command line. */
export function auditReading(
  system: System,
  readings: Readings,
  given: readonly Override[],
  bounds?: Bounds,
): AuditReading {
  const originOf = ({ from = "the command line", line, name, isDefault }: Override) =>
    isDefault || name === UNSAFE_READING ? (name ?? "assumed") : `${from}${line ? `:${line}` : ""}`;
  const ofAllTopics = readings.readings.flatMap(({ overrides }) =>
    overrides.filter(({ key }) => key.startsWith("topics[*]")),
  );
  const parts = [
    system.origins,
    [...ofAllTopics, ...system.topics.flatMap(({ origins }) => origins)],
    ...[...system.producers, ...system.consumers].map(({ origins }) => origins),
  ];
  const ofFiles = parts.flatMap((own) =>
    inForce([...own, ...given]).filter((one) => !given.includes(one)),
  );
  return {
    ...systemReport(system, readings, bounds),
    settings: [...ofFiles, ...inForce(given)].map((one) => ({
      key: one.key,
      value: one.value,
      origin: originOf(one),
    })),
  };
}

/** Returns one line for each reason. Files without settings are named only as far as they fit. */
function leftOutLines(skipped: readonly Skipped[]): string[] {
  const groups = groupBy(skipped, ({ reason }) =>
    reason === UNRELATED_PATCH ? NO_SETTINGS : reason,
  );
  return [...groups].map(([reason, own]) => {
    const files = own.map(({ file }) => file);
    if (reason !== NO_SETTINGS) return `${listed(files)} (${reason})`;
    const fitting = files
      .slice(0, NAMES_MAX)
      .filter((_, i, first) => first.slice(0, i + 1).join(", ").length <= UNRELATED_WIDTH).length;
    return `${fitting > 0 ? listed(files, fitting) : plural(files.length, "file")} (${reason})`;
  });
}

/** Returns one line for each file and kind of guess. */
function guessLines(guesses: readonly Guess[]): string[] {
  const groups = groupBy(
    guesses,
    ({ key, value, isUnsafe, from, readings }) =>
      key && `${!readings} ${from} ${isUnsafe} ${!value}`,
  );
  return [...groups.values()].map((own) => {
    const [{ key, value, isUnsafe, from }] = own;
    const list = (text: (guess: Guess) => string): string => listed([...new Set(own.map(text))]);
    if (key === null) return `what is left open in ${list(placeOf)}`;
    const names = list((one) => shortName(one.key ?? "") + (value ? `=${one.value}` : ""));
    const where = from === undefined ? "not read from any file" : list(placeOf);
    if (own[0].readings !== undefined)
      return `${list((guess) => `${shortName(guess.key ?? "")}=${guess.readings?.safe} or ${guess.readings?.unsafe}`)} (${where})`;
    if (value === undefined) return `${names} (${where})`;
    return `audited with ${isUnsafe ? "the unsafe reading" : "the usual"} ${names} (${where})`;
  });
}

function listed(names: readonly string[], max = NAMES_MAX): string {
  const more = names.length - max;
  return names.slice(0, max).join(", ") + (more > 0 ? ` and ${grouped(more)} more` : "");
}

function formatSystem(system: System): string {
  const { brokers, quorum, isRackAware, deployment } = system;
  const members = plural(
    quorum.size,
    quorum.kind === "zookeeper" ? "ZooKeeper server" : "controller",
  );
  const down = brokers.flatMap(({ id, isDown }) => (isDown ? `${id}` : []));
  const nodes = [
    formatBackend(system, null),
    plural(brokers.length, "broker") + (down.length > 0 ? ` (down: ${listed(down)})` : ""),
    `${members}${quorum.isCombined ? " among them" : ""}`,
    ...(isRackAware ? [plural(new Set(brokers.map(({ zone }) => zone)).size, "rack")] : []),
    ...(deployment.isEphemeral === true ? ["ephemeral storage"] : []),
  ];
  const isFew = system.topics.length <= NAMES_MAX;
  const alike = groupBy(
    system.topics,
    (topic) => `${topic.replicationFactor} ${minIsrOf(topic, system)}`,
  );
  const sizes = [...alike]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([, topics]) =>
      topics.slice(0, isFew ? NAMES_MAX : 1).map((topic) => {
        const { name, partitions, replicationFactor } = topic;
        const others =
          isFew || topics.length === 1 ? "" : ` and ${grouped(topics.length - 1)} like it`;
        return `${name} (${partitions} x RF ${replicationFactor}, min ISR ${minIsrOf(topic, system)})${others}`;
      }),
    );
  const clients = clientKindsOf(system);
  const acks = new Set(
    clients.map(
      ({ producer }) => `acks=${producer.fields.config["acks"] ?? PRODUCER_DEFAULTS.acks}`,
    ),
  );
  const load = `${system.producers[0]?.fields.rate} records a second with ${[...acks].join(" or ")}`;
  const readers = plural(system.consumers[0]?.fields.count ?? 0, "group member");
  const kinds = clients.length > 1 ? `, for each of ${clients.length} kinds of clients` : "";
  return [nodes.join(", "), listed(sizes), `${load}, read by ${readers}${kinds}`].join("; ");
}
