/** An audit's result as plain data, for the terminal, the HTML page and `--json`. */
import type { AuditedIncident, Remedy } from "../../audit/audit.ts";
import {
  type Impact,
  improvements,
  isDuration,
  MEASURE_NAMES,
  type Measure,
  type Measures,
} from "../../audit/impact.ts";
import { inForce, type System } from "../../audit/system.ts";
import { minIsrOf } from "../../audit/topics.ts";
import { CoverageSum } from "../../campaign/coverage-sum.ts";
import { clusterFacts } from "../../scenario/facts.ts";
import { formatKafkaRelease } from "../../scenario/kafka-release.ts";
import type { Override } from "../../scenario/overrides.ts";
import { settingWarnings } from "../../scenario/settings/relevance.ts";
import type { ToolVersion } from "../../trial/failure-file.ts";
import { knownBugsOf, STATUSES, type Status } from "../../trial/status.ts";
import { formatControlPlane } from "../../trial/summary/format-cluster.ts";
import { formatCoverage } from "../../trial/summary/format-coverage.ts";
import { briefly, formatCause, joined, shortened } from "../../trial/summary/format-outcome.ts";
import { formatBug, type SummaryRow } from "../../trial/summary/summary.ts";
import { grouped, plural } from "../../util/numbers.ts";
import { runCommand } from "./terminal/commands.ts";

export interface AuditReport {
  readonly tool: ToolVersion;
  readonly files: readonly string[];
  readonly seeds: string;
  readonly status: Status;
  readonly headline: string;
  readonly warnings: readonly string[];
  /** The simulated system, the assumptions and the checks. */
  readonly rows: readonly SummaryRow[];
  /** The measures that the table shows. */
  readonly columns: readonly { readonly measure: Measure; readonly label: string }[];
  readonly incidents: readonly IncidentReport[];
}

export interface IncidentReport {
  readonly name: string;
  readonly title: string;
  readonly description: string;
  /** Null if the incident cannot happen to this system. */
  readonly result: Result | null;
  /** Why the worst trial went as it did. */
  readonly causes: readonly string[];
  readonly remedies: readonly RemedyReport[];
  /** The settings that were run and did not help. */
  readonly tried: readonly string[];
}

interface Result {
  readonly status: Status;
  /** Counts of records, and durations in microseconds. Each is the worst of any seed. */
  readonly measures: Measures;
  /** The formatted value for each column. */
  readonly cells: readonly string[];
  /** Reproduces the worst trial. */
  readonly command: string;
}

export interface RemedyReport extends Result {
  readonly settings: string;
  /** The measures that got better or worse. */
  readonly effect: string;
}

const LABELS: { readonly [M in Measure]: string } = {
  lost: "lost",
  unreadable: "unreadable",
  skipped: "skipped",
  duplicated: "duplicated",
  outOfOrder: "reordered",
  failedSends: "failed sends",
  noWrites: "no writes",
  noReads: "no reads",
  reprocessed: "reprocessed",
};
/** The other measures get a column only if they occurred. */
const ALWAYS: readonly Measure[] = ["lost", "duplicated", "noWrites", "noReads"];

/** The system and the settings that an audit read from the files. */
export interface AuditReading extends Pick<AuditReport, "warnings" | "rows"> {
  readonly settings: readonly {
    readonly key: string;
    readonly value: string;
    readonly origin: string;
  }[];
}

export function auditReading(system: System, overrides: readonly Override[]): AuditReading {
  const originOf = ({ from = "the command line", line, name, isDefault }: Override) =>
    isDefault ? (name ?? "assumed") : `${from}${line ? `:${line}` : ""}`;
  return {
    warnings: settingWarnings(system.notes),
    rows: systemRows(system),
    settings: inForce(overrides).map((one) => ({
      key: one.key,
      value: one.value,
      origin: originOf(one),
    })),
  };
}

function systemRows(system: System): SummaryRow[] {
  const assumed = system.assumptions.join("; ");
  return [
    { label: "Cluster", lines: [formatSystem(system)] },
    ...(assumed === "" ? [] : [{ label: "Assumed", lines: [assumed] }]),
  ];
}

export function auditReport(
  about: Pick<AuditReport, "tool" | "files" | "seeds">,
  system: System,
  audited: readonly AuditedIncident[],
): AuditReport {
  const impacts = audited.flatMap(({ impact }) => impact ?? []);
  const shown = MEASURE_NAMES.filter(
    (name) => ALWAYS.includes(name) || impacts.some((one) => one[name] > 0),
  );
  const trials = impacts.flatMap((impact) => impact.trials);
  const coverage = new CoverageSum();
  for (const trial of trials) if (trial.coverage !== null) coverage.add(trial.coverage);
  const ofTrials = trials.flatMap(({ warnings }) => warnings);
  return {
    ...about,
    status:
      STATUSES.find((status) => impacts.some((one) => one.status === status)) ?? "inconclusive",
    headline: headlineOf(audited),
    warnings: [...new Set([...settingWarnings(system.notes), ...ofTrials])],
    rows: [
      ...systemRows(system),
      { label: "Checked", lines: [formatCoverage(coverage.coverage())] },
    ],
    columns: shown.map((measure) => ({ measure, label: LABELS[measure] })),
    incidents: audited.map((incident) => incidentReport(incident, shown)),
  };
}

function incidentReport(incident: AuditedIncident, shown: readonly Measure[]): IncidentReport {
  const { name, title, description, source, impact, remedies, tried } = incident;
  if (impact === null || source === null) {
    return { name, title, description, result: null, causes: [], remedies: [], tried: [] };
  }
  const resultOf = (own: Impact, overrides: readonly Override[]): Result => ({
    status: own.status,
    measures: Object.fromEntries(MEASURE_NAMES.map((one) => [one, own[one]])) as Measures,
    // A trial that could not be checked must not show a reassuring zero.
    cells: shown.map((one) =>
      own.status === "inconclusive" && own[one] === 0 ? "?" : formatAmount(one, own),
    ),
    command: runCommand({
      scenario: source.argument,
      seed: own.worst.seed,
      variant: null,
      overrides,
      fingerprint: own.worst.fingerprint,
    }),
  });
  return {
    name,
    title,
    description,
    result: resultOf(impact, []),
    causes: causesOf(impact),
    remedies: remedies.map((remedy) => ({
      ...resultOf(remedy.impact, remedy.settings),
      settings: formatSettings(remedy),
      effect: formatEffect(impact, remedy.impact),
    })),
    tried: tried.map(formatSettings),
  };
}

function formatAmount(measure: Measure, measures: Measures): string {
  const amount = measures[measure];
  return isDuration(measure) && amount > 0 ? briefly(amount) : grouped(amount);
}

/** Uses Kafka's names, so that a setting for both clients appears once. */
function formatSettings({ settings }: Remedy): string {
  const named = settings.map(({ key, value }) => `${key.replace(/^.*\.config\./, "")}=${value}`);
  return [...new Set(named)].join(", ");
}

/** For example `lost 120 -> 0, but no writes 9.1s -> 30.0s`. */
function formatEffect(before: Measures, after: Measures): string {
  const changes = (names: readonly Measure[]) =>
    names
      .map((one) => `${LABELS[one]} ${formatAmount(one, before)} -> ${formatAmount(one, after)}`)
      .join(", ");
  const worse = changes(improvements(after, before));
  return `${changes(improvements(before, after))}${worse === "" ? "" : `, but ${worse}`}`;
}

function causesOf({ worst }: Impact): string[] {
  const { violations, why, outside, losses, outcome } = worst;
  const [violation] = violations;
  const reasonOf = (cause: string) => outside.find(({ waiver }) => waiver === cause)?.reason;
  const [longest] = (outcome?.outages[0]?.causes ?? []).toSorted(
    (a, b) => b.to - b.from - (a.to - a.from),
  );
  return [
    ...(violation === undefined
      ? []
      : [`${violation.check} failed: ${shortened(violation.observed)}`]),
    ...(why === null ? [] : [shortened(why)]),
    ...knownBugsOf(worst).map((bug) => `known Kafka bug ${formatBug(bug)}`),
    ...losses.flatMap(({ cause }) =>
      reasonOf(cause) === undefined ? [] : `lost because ${reasonOf(cause)}`,
    ),
    ...(longest === undefined ? [] : [formatCause(longest)]),
  ];
}

function headlineOf(audited: readonly AuditedIncident[]): string {
  const ran = audited.flatMap(({ title, impact }) => (impact === null ? [] : [{ title, impact }]));
  const where = (test: (impact: Impact) => boolean, phrase: string) => {
    const titles = ran.filter(({ impact }) => test(impact)).map(({ title }) => title);
    if (titles.length === 0) return "";
    const which = titles.length > 2 ? "" : ` (${titles.join(", ")})`;
    return `${phrase} in ${titles.length} of ${plural(ran.length, "incident")}${which}`;
  };
  const failed = [
    where(({ status }) => status === "violated", "a guarantee was violated"),
    where(({ status }) => status === "inconclusive", "nothing could be proven"),
    where(({ status }) => status === "known-bug", "a known bug was hit"),
  ];
  const loss = where(
    ({ lost, unreadable }) => lost + unreadable > 0,
    "acknowledged records were lost",
  );
  const isChecked = failed[0] === "" && failed[1] === "";
  const [slowest] = ran.toSorted((a, b) => b.impact.noWrites - a.impact.noWrites);
  const { noWrites = 0 } = slowest?.impact ?? {};
  return joined([
    ...failed,
    loss === "" && isChecked
      ? `no acknowledged record was lost in ${plural(ran.length, "incident")}`
      : loss,
    noWrites === 0 ? "" : `no writes for up to ${briefly(noWrites)} (${slowest?.title})`,
  ]);
}

function formatSystem({ scenario, deployment }: System): string {
  const { kafka, cluster, topics, consumers } = scenario;
  const [producer] = clusterFacts(scenario).producers;
  const nodes = [
    `${formatKafkaRelease(kafka)} (model)`,
    plural(cluster.brokers, "broker"),
    `${formatControlPlane(cluster)}${cluster.combined === true ? " among them" : ""}`,
    ...(cluster.racks === undefined ? [] : [plural(new Set(cluster.racks).size, "rack")]),
    ...(deployment.isEphemeral === true ? ["ephemeral storage"] : []),
  ];
  const sizes = topics.map((topic) => {
    const { name, partitions, replicationFactor } = topic;
    return `${name} (${partitions} x RF ${replicationFactor}, min ISR ${minIsrOf(topic, scenario)})`;
  });
  const acks = `acks=${producer?.acks === -1 ? "all" : producer?.acks}`;
  const load = `${scenario.producers[0]?.rate} records a second with ${acks}`;
  return [
    nodes.join(", "),
    sizes.join(", "),
    `${load}, read by ${plural(consumers[0]?.count ?? 0, "group member")}`,
  ].join("; ");
}
