/** Formats the output of `trial explain --record` and `trial explain --at`. */

import type { InFlight } from "../../../analysis/explain/in-flight.ts";
import type {
  RecordEvent,
  RecordTrace,
  RecordVersion,
} from "../../../analysis/explain/record-tracer.ts";
import type { Moment, PartitionMoment } from "../../../analysis/explain/snapshot.ts";
import { groupedOutages, groupLines } from "../../../analysis/summary/format-outages.ts";
import { formatTransfer } from "../../../analysis/summary/format-transfers.ts";
import { isInternal } from "../../../model/protocol/internal-topics.ts";
import { formatTime } from "../../../sim/index.ts";
import { describeFault } from "../../../trial/story/format-fault.ts";
import {
  formatEffect,
  formatFate,
  formatRecord,
  formatRecordEvent,
  formatTraceHeadline,
  ordinalOf,
  recordFields,
} from "../record-text.ts";
import { field, INDENT, timedItem } from "./fields.ts";
import { type Paint, plural, screenWidth, wrap } from "./text.ts";

const IN_FLIGHT_LISTED = 40;

// --- a record --------------------------------------------------------------------------------------

export function biographyLines(biography: RecordTrace, colors: Paint): string[] {
  const { lives: versions, effect, transfer } = biography;
  const lines = wrap(formatTraceHeadline(biography), screenWidth(), 2)
    .split("\n")
    .map((line) => colors.bold(line));
  versions.forEach((version, i) => {
    const ordinal = versions.length === 1 ? "the" : ordinalOf(i);
    lines.push("", ...versionLines(version, `${ordinal.toUpperCase()} RECORD`, colors));
  });
  if (effect !== undefined) lines.push("", field("result", formatEffect(effect, colors.yellow)));
  if (transfer !== undefined) lines.push("", field("result", formatTransfer(transfer)));
  return lines;
}

function versionLines(version: RecordVersion, title: string, colors: Paint): string[] {
  return [
    `${colors.bold(title)}  ${formatRecord(version)}`,
    ...recordFields(version).map(([label, text]) => field(label, text)),
    ...version.events.map(eventLine),
    field("fate", formatFate(version, colors.red)),
  ];
}

function eventLine(event: RecordEvent): string {
  const time = formatTime(event.at, 6).padStart(14);
  return `${time}  ${`${event.node} `.padEnd(6)}${wrap(formatRecordEvent(event), screenWidth(), 22)}`;
}

// --- a moment --------------------------------------------------------------------------------------

export function momentLines(moment: Moment, colors: Paint): string[] {
  const lines = [`${colors.bold(`AT ${formatTime(moment.at, 6)}`)}   ${moment.phase}`];
  lines.push(
    ...moment.partitions.filter(({ topic }) => !isInternal(topic)).flatMap(partitionLines),
  );
  const withState = (name: string | null): string | null => {
    const { state = "running" } = moment.nodes.find((node) => node.name === name) ?? {};
    return state === "running" ? name : `${name} (${state})`;
  };
  lines.push(field("controller", withState(moment.controller) ?? "nobody"));
  if (moment.nodes.some(({ name }) => /^zk\d+$/.test(name))) {
    lines.push(
      field("ZooKeeper", `${withState(moment.zooKeeperLeader) ?? "no server"} is the leader`),
    );
  }
  lines.push(field("nodes", formatNodes(moment)));
  moment.faults.forEach(({ fault, since }, i) => {
    const from = `since ${formatTime(since)}`;
    lines.push(field(i === 0 ? "faults" : "", `${describeFault(fault)}, ${from}`));
  });
  if (moment.faults.length === 0) lines.push(field("faults", "none active"));
  lines.push(...unavailableLines(moment));
  for (const name of new Set(moment.partitions.map(({ topic }) => topic).filter(isInternal)))
    lines.push(
      ...internalTopicLines(
        name,
        moment.partitions.filter(({ topic }) => topic === name),
      ),
    );
  lines.push(...inFlightLines(moment));
  return lines;
}

/** Lists the clients that could not write or read, with the cause. */
function unavailableLines({ unavailable, phase }: Moment): string[] {
  if (unavailable.length === 0) {
    return phase === "chaos" ? [field("clients", "had no outage")] : [];
  }
  // The errors are those of the whole outage, and not of this moment.
  const groups = groupedOutages({
    outages: unavailable.map((outage) => ({ ...outage, rejected: [], reported: [] })),
  });
  return groups.flatMap(groupLines).map((line, i) => timedItem(i === 0 ? "clients" : "", line));
}

function formatNodes({ nodes }: Moment): string {
  const odd = nodes.filter(({ state }) => state !== "running");
  const running = nodes.length - odd.length;
  const words = odd.map(({ name, state }) => `${name} ${state}`);
  return [`${running} of ${nodes.length} running`, ...words].join("; ");
}

/** Shows the partitions that have records, and sums up the others. */
function internalTopicLines(topic: string, partitions: readonly PartitionMoment[]): string[] {
  const idle = partitions.filter(({ replicas }) =>
    replicas.every(({ logEndOffset }) => logEndOffset <= 0),
  );
  const lines = partitions.filter((partition) => !idle.includes(partition)).flatMap(partitionLines);
  if (idle.length === 0) return lines;
  const leaderless = idle.filter(({ leader }) => leader === null).length;
  const underReplicated = idle.filter(({ isr, replicas }) => isr.length < replicas.length).length;
  const counts = [
    plural(idle.length, "empty partition"),
    ...(leaderless > 0 ? [`${leaderless} without a leader`] : []),
    ...(underReplicated > 0 ? [`${underReplicated} under-replicated`] : []),
  ];
  return [...lines, field("idle", `${topic}: ${counts.join(", ")}`)];
}

function partitionLines(partition: PartitionMoment): string[] {
  const { topic, leader, isr, replicas } = partition;
  const led = leader === null ? "no leader" : `led by ${leader}`;
  const lines = [
    field(`${topic}-${partition.partition}`, `${led}; ISR ${isr.join(", ") || "empty"}`),
  ];
  for (const replica of replicas) {
    const sync = replica.inSync ? "in sync" : "out of sync";
    const epoch = replica.leaderEpoch < 0 ? "" : `, epoch ${replica.leaderEpoch}`;
    const role = replica.role === "none" ? "has no role" : `acts as ${replica.role}`;
    lines.push(
      [
        `${" ".repeat(INDENT)}${replica.broker.padEnd(5)}`,
        `LEO ${String(replica.logEndOffset).padEnd(6)} HW ${String(replica.highWatermark).padEnd(6)} `,
        `${sync.padEnd(12)} ${role}${epoch}`,
      ].join(""),
    );
  }
  return lines;
}

function inFlightLines({ inFlight, at }: Moment): string[] {
  if (inFlight.length === 0) return [field("in flight", "nothing")];
  const lines = inFlight.slice(0, IN_FLIGHT_LISTED).map((packet, i) => {
    return field(i === 0 ? "in flight" : "", formatPacket(packet, at));
  });
  const more = inFlight.length - IN_FLIGHT_LISTED;
  if (more > 0) lines.push(field("", `... and ${plural(more, "more packet")}`));
  return lines;
}

function formatPacket({ from, to, type, state, sentAt, arrivesAt }: InFlight, at: number): string {
  const path = `${from} -> ${to}`.padEnd(12);
  if (state === "moving") {
    return `${path} ${type}, in the network, arrives ${formatTime(arrivesAt, 6)}`;
  }
  return `${path} ${type}, no response for ${((at - sentAt) / 1000).toFixed(1)} ms`;
}
