/** An audit's recommendation as plain data: what to change and where, what that brings, and what it costs. */

import { MEASURE_NAMES, type Measure } from "../../../src/advice/measures.ts";
import type { Audit, Contribution, Tested } from "../audit.ts";
import { type Edit, MACHINES, PLACEMENT, QUORUM_ZONES, RECOVERY } from "../edits.ts";
import type { Impact } from "../impact.ts";
import type { Incident } from "../incidents.ts";
import type { Place } from "../place.ts";
import { DYNAMIC_SETTINGS } from "../state/tool-commands.ts";
import type { System } from "../system.ts";
import {
  costsOf,
  differenceLines,
  effectsOf,
  formatAmount,
  gainsOf,
  LABELS,
} from "./audit-amounts.ts";

export interface Advice {
  /** One sentence. */
  readonly summary: string;
  /** Empty if no change is recommended. */
  readonly changes: readonly (Edit & { readonly text: string })[];
  /** For a running cluster, the commands of Kafka's tools that make the changes, in order. */
  readonly commands: readonly string[];
  readonly needs: readonly string[];
  /** What gets better, by incident, with the figures before and after. */
  readonly gains: readonly string[];
  /** For each change, the figures of an incident with all the others, and with it too. */
  readonly contributions: readonly string[];
  /** Each measure that the changes make notably better or worse. */
  readonly comparison: readonly ComparisonRow[];
  /** What gets worse, by incident, and then the costs that the incidents may not show. */
  readonly price: readonly string[];
  /** The losses and lasting outages that no setting prevents, and what would. */
  readonly remaining: readonly string[];
  readonly tradeOffs: readonly TradeOffReport[];
}

export interface ComparisonRow {
  /** The incident's name. */
  readonly incident: string;
  readonly title: string;
  readonly measure: Measure;
  readonly label: string;
  readonly before: string;
  readonly after: string;
  readonly isWorse: boolean;
  /** True if the incident could not happen before, so that it is neither better nor worse. */
  readonly isNew: boolean;
}

export interface TradeOffReport {
  readonly settings: string;
  readonly gains: readonly string[];
  readonly price: readonly string[];
}

export function adviceOf(audit: Audit, commands: readonly string[] = []): Advice {
  const { recommended, contributions = [], rejected, tradeOffs } = audit;
  const { system, after } = recommended ?? { system: audit.system, after: audit.impacts };
  const seeds = new Set(
    [...after.values()].flatMap(({ runs }) => runs.map(({ trial }) => trial.seed)),
  );
  return {
    summary:
      recommended === null
        ? whyNoChange(rejected)
        : `Make these changes together. They were run on every incident${seeds.size === 1 ? ", but with one seed, so a difference may be chance" : ""}.`,
    changes: (recommended?.edits ?? []).map((edit) => ({
      ...edit,
      text: formatEdit(edit, system),
    })),
    commands,
    needs: recommended?.needs ?? [],
    gains: recommended === null ? [] : differenceLines(gainsOf(recommended), recommended),
    contributions: contributions.map((one) => formatContribution(one, recommended?.edits ?? [])),
    comparison: recommended === null ? [] : comparisonOf(recommended),
    price: recommended === null ? [] : priceOf(recommended),
    remaining: [
      ...[...after].flatMap(([incident, impact]) => remainderOf(incident, impact, system)),
      ...rejected.flatMap(({ edits, guardsAgainst }) =>
        guardsAgainst === undefined
          ? []
          : `${formatSettings(edits)} did no better in these incidents, but guards against ${guardsAgainst}`,
      ),
    ],
    tradeOffs: tradeOffs.map((one) => ({
      settings: one.edits.map((edit) => formatEdit(edit, system)).join("; "),
      gains: differenceLines(gainsOf(one), one),
      price: priceOf(one),
    })),
  };
}

function whyNoChange(rejected: Audit["rejected"]): string {
  if (rejected.length === 0)
    return "No change is recommended. This cluster already has the replicas, the quorum and the settings that an audit would try first.";
  const tried = formatSettings(rejected.flatMap(({ edits }) => edits));
  return `No change is recommended. The audit tried ${tried}, which prevented no loss and no lasting outage in these incidents.`;
}

function formatContribution(contribution: Contribution, all: readonly Edit[]): string {
  const { change, edits, enables, after } = contribution;
  const { gains, costs } = effectsOf(contribution);
  const [incident] = after.keys();
  const figures = costs === "" ? gains : `${gains || "no gain"}, at the price of ${costs}`;
  const baseline =
    all.length > edits.length + enables.length ? ", on top of the other changes" : "";
  const dependents =
    enables.length > 0 ? ` (with ${formatSettings(enables)}, which it makes possible)` : "";
  return [
    `${formatSettings(edits)}${dependents}${baseline}: ${figures || "no difference"}${incident ? ` (${incident.title})` : ""}`,
    ...(gains === "" && change.guardsAgainst ? [`It guards against ${change.guardsAgainst}`] : []),
  ].join(". ");
}

function priceOf(tested: Tested): string[] {
  const measured = differenceLines(costsOf(tested), tested);
  return [
    ...(measured.length > 0 ? measured : ["none of these incidents gets notably worse"]),
    ...tested.applied.flatMap(({ transition }) => transition?.(tested.system) ?? []),
    ...tested.applied.flatMap(({ risk }) => risk ?? []),
  ];
}

export function formatSettings(edits: readonly Edit[]): string {
  return [...new Set(edits.map(({ setting, value }) => `${setting}=${value}`))].join(", ");
}

/** For example `acks=all for the producer (client.conf:3, request.required.acks)`. */
function formatEdit(edit: Edit, { deployment }: System): string {
  const { setting, value, owner, topics = [], file, isPerBroker, isForControllers } = edit;
  const names = topics.join(", ");
  if (edit.isForZooKeeper)
    return `${formatSettings([edit])} on every ZooKeeper server (${formatPlaces(edit)})`;
  if (setting === MACHINES)
    return `at most one broker and one member of the quorum on ${String(value).replaceAll(",", ", ")}`;
  if (setting === RECOVERY)
    return `bring the replicas on broker${String(value).includes(",") ? "s" : ""} ${String(value).replaceAll(",", ", ")} back in sync`;
  if (setting === PLACEMENT)
    return `a reassignment that spreads each partition of ${names} over the racks (with kafka-reassign-partitions)`;
  if (setting === QUORUM_ZONES)
    return `a quorum whose controllers are in the zones ${String(value).replaceAll(",", ", ")}`;
  const whose = {
    cluster: isForControllers
      ? " on every broker and controller"
      : isPerBroker
        ? " on every broker"
        : "",
    topics: file === null ? " for existing topics" : ` for ${names}`,
    producer: " for the producer",
    consumer: " for the consumer",
  }[owner];
  if (deployment.isLive && (owner === "topics" || (owner === "cluster" && setting.includes(".")))) {
    const needsRestart = owner === "cluster" && !DYNAMIC_SETTINGS.includes(setting);
    return `${formatSettings([edit])}${whose}${needsRestart ? " (in its file, with a restart)" : ""}`;
  }
  if (setting !== "racks") return `${formatSettings([edit])}${whose} (${formatPlaces(edit)})`;
  // Operators and providers set broker.rack themselves.
  if (!/broker[._]rack/i.test(edit.spelling ?? "broker.rack"))
    return `${String(value).split(",").length} zones as racks (${formatPlaces(edit)})`;
  const zones = String(value)
    .split(",")
    .join(", ")
    .replace(/, (?!.*,)/, " or ");
  return `broker.rack=${zones}, by each broker's zone (${formatPlaces(edit)})`;
}

function formatPlaces(edit: Edit): string {
  if (edit.isGuess) return "wherever that client is configured";
  return [edit, ...(edit.alsoIn ?? [])].map(formatPlace).join("; ");
}

function formatPlace({ file, line, spelling, section, ...edit }: Place): string {
  const numbers = (edit.lines ?? [line]).join(", ");
  const parts =
    line === null
      ? [
          file === null ? "not in these files" : `in ${file}`,
          section && `under ${section}`,
          spelling && `as ${spelling}`,
        ]
      : [`${file}:${numbers}`, spelling];
  return parts.filter(Boolean).join(", ");
}

function comparisonOf(tested: Tested): ComparisonRow[] {
  const { before, after } = tested;
  const costs = costsOf(tested);
  const order = [...after.keys()];
  return [...gainsOf(tested), ...costs]
    .sort(
      (a, b) =>
        order.indexOf(a.incident) - order.indexOf(b.incident) ||
        MEASURE_NAMES.indexOf(a.measure) - MEASURE_NAMES.indexOf(b.measure),
    )
    .map((difference) => {
      const { incident, measure } = difference;
      return {
        incident: incident.name,
        title: incident.title,
        measure,
        label: LABELS[measure],
        before: formatAmount(measure, before.get(incident)),
        after: formatAmount(measure, after.get(incident)),
        isWorse: before.has(incident) && costs.includes(difference),
        isNew: !before.has(incident),
      };
    });
}

function remainderOf({ name, title }: Incident, impact: Impact, system: System): string[] {
  const harms = [
    impact.lost + impact.unreadable > 0 && "records are lost",
    impact.skipped > 0 && "the group skips records",
    impact.untilRepair.length > 0 &&
      `${impact.untilRepair.map((one) => LABELS[one]).join(" and ")} until the repair`,
  ].filter(Boolean);
  if (harms.length === 0) return [];
  return [`${title}: ${harms.join(", and ")}. ${wayOut(name, impact, system)}`];
}

/** Says what would help beyond the settings that an audit tries. */
function wayOut(incident: string, impact: Impact, { quorum }: System): string {
  if (incident === "lost-quorum" && quorum.isCombined) {
    return "Controllers on machines of their own would not take replicas with them";
  }
  if (incident === "network-partition" && impact.untilRepair.length > 0) {
    return "The clients stay with a leader that the cluster has replaced. A shorter metadata.max.age.ms makes them look for the new one sooner";
  }
  if (impact.lost + impact.unreadable > 0) {
    return "flush.messages=1 keeps records through a power loss, at a high cost in throughput. So do the eligible leader replicas of Kafka 4.1, if another replica has the records";
  }
  if (incident === "double-failure" && impact.untilRepair.length > 0) {
    return "This is the cost of keeping the records: with too few replicas in sync, Kafka waits for another one";
  }
  if (incident === "hung-volume" && impact.untilRepair.length > 0) {
    return "Kafka does not replace a leader that keeps its session. A liveness probe that writes to the volume would have the broker killed";
  }
  if (incident === "slow-recovery" && impact.untilRepair.length > 0) {
    return "Restart a broker only when no partition is under-replicated";
  }
  if (impact.skipped > 0)
    return "With auto.offset.reset=earliest, it would read records again instead";
  return "No change that was tried helps";
}
