/** Formats the output of `trial explain --record` and `trial explain --at`. */

import type { InFlight } from "../../../analysis/explain/in-flight.ts";
import type {
  RecordEvent,
  RecordTrace,
  RecordVersion,
} from "../../../analysis/explain/record-trace.ts";
import type { Moment, PartitionMoment } from "../../../analysis/explain/snapshot.ts";
import { groupedOutages, groupLines } from "../../../analysis/summary/format-outages.ts";
import { formatWindow } from "../../../analysis/summary/format-streams.ts";
import { formatTransfer } from "../../../analysis/summary/format-transfers.ts";
import type { RecordEffect } from "../../../checks/stream-account.ts";
import { isInternal } from "../../../model/protocol/internal-topics.ts";
import { formatTime } from "../../../sim/index.ts";
import { describeFault } from "../../../trial/story/format-fault.ts";
import { field, INDENT, timedItem } from "./fields.ts";
import { type Paint, plural, screenWidth, wrap } from "./text.ts";

const IN_FLIGHT_LISTED = 40;
const ORDINALS = ["FIRST", "SECOND", "THIRD", "FOURTH", "FIFTH", "SIXTH", "SEVENTH"];

// --- a record --------------------------------------------------------------------------------------

export function biographyLines(biography: RecordTrace, colors: Paint): string[] {
  const { record, lives: versions } = biography;
  const name = `${record.topic}-${record.partition}@${record.offset}`;
  const lines = wrap(`${name}: ${formatRecords(versions)}`, screenWidth(), 2)
    .split("\n")
    .map((line) => colors.bold(line));
  versions.forEach((version, i) => {
    lines.push(
      "",
      ...versionLines(version, versions.length === 1 ? "" : (ORDINALS[i] ?? `${i + 1}.`), colors),
    );
  });
  const { effect, transfer } = biography;
  if (effect !== undefined) lines.push(...effectLines(effect, colors));
  if (transfer !== undefined) lines.push("", field("result", formatTransfer(transfer)));
  return lines;
}

/** Summarizes what happened to each record that occupied the offset. */
function formatRecords(versions: readonly RecordVersion[]): string {
  const ends = versions.map(({ fate, heldBy, committed, acknowledged }) => {
    if (fate === "lost") return "lost";
    if (fate === "dropped" && (committed || acknowledged))
      return "removed, but no acknowledged record was lost with it";
    return heldBy.length === 0 ? "removed without breaking a guarantee" : `on ${heldBy.join(", ")}`;
  });
  if (ends.length === 1) return ends[0] as string;
  const reported = ends.map((end, i) => `the ${(ORDINALS[i] ?? `${i + 1}.`).toLowerCase()} ${end}`);
  return `${ends.length} records had this offset: ${reported.join(", ")}`;
}

function effectLines(effect: RecordEffect, colors: Paint): string[] {
  const { times, processed, window, description } = effect;
  const where = window === null ? "results" : `the count of ${formatWindow(window)}`;
  const often = times === 0 ? "not at all" : timesWord(times);
  const tries = processed > times ? `, and was processed ${timesWord(processed)}` : "";
  const words = `it is in ${where} ${often}${tries}`;
  if (description === null) return ["", field("result", words)];
  const reported = times === 1 ? words : colors.yellow(words);
  return ["", field("result", `${reported}: ${description}`)];
}

function timesWord(times: number): string {
  return ["never", "once", "twice"][times] ?? `${times} times`;
}

function versionLines(version: RecordVersion, ordinal: string, colors: Paint): string[] {
  const { batch } = version;
  const title = ordinal === "" ? "THE RECORD" : `${ordinal} RECORD`;
  const what = version.isControl ? "a control record" : (version.value ?? "no value");
  const lines = [`${colors.bold(title)}  ${what}`];
  if (!version.isControl) {
    const key = version.key === null ? "no key" : `key ${version.key}`;
    lines.push(field("sent by", `${version.producer ?? "an unknown producer"}, ${key}`));
  }
  const place =
    batch.baseOffset === batch.lastOffset
      ? `offset ${batch.baseOffset}`
      : `offsets ${batch.baseOffset} to ${batch.lastOffset}`;
  const sequence =
    batch.producerId < 0
      ? "no producer id"
      : `producer id ${batch.producerId}, epoch ${batch.producerEpoch}, sequence ${batch.baseSequence}`;
  lines.push(field("batch", `${place}; leader epoch ${version.leaderEpoch}; ${sequence}`));
  for (const event of version.events) lines.push(eventLine(event));
  lines.push(field("fate", formatRecordOutcome(version, colors)));
  return lines;
}

function eventLine(event: RecordEvent): string {
  const time = formatTime(event.at, 6).padStart(14);
  return `${time}  ${`${event.node} `.padEnd(6)}${wrap(formatEvent(event), screenWidth(), 22)}`;
}

function formatEvent({ kind, leaderEpoch, detail }: RecordEvent): string {
  const more = detail === "" ? "" : `: ${detail}`;
  switch (kind) {
    case "sent":
      return "sends it";
    case "resent":
      return `retries it${more}`;
    case "appended":
      return `appends it, as leader in epoch ${leaderEpoch}`;
    case "copied":
      return `replicates it${leaderEpoch < 0 ? "" : `, as follower in epoch ${leaderEpoch}`}`;
    case "committed":
      return `commits it: the high watermark passes it, in leader epoch ${leaderEpoch}`;
    case "acknowledged":
      return `receives the acknowledgment${more}`;
    case "failed":
      return `gives up on it${more}`;
    case "exposed":
      return `serves it to a consumer${more}`;
    case "polled":
      return "polls it";
    case "processed":
      return `processes it${more}`;
    case "counted":
      return detail === "" ? "produces a result from it" : `counts it: ${detail}`;
    case "too-late":
      return `drops it as too late: ${detail}`;
    case "offset-committed":
      return `commits an offset past it${more}`;
    case "truncated":
      return `truncates it, in leader epoch ${leaderEpoch}${more}`;
    case "not-recovered":
      return `restarts without it${more}`;
    case "deleted":
      return `deletes it${more}`;
    default:
      return `appends another copy ${detail}, in leader epoch ${leaderEpoch}`;
  }
}

function formatRecordOutcome(version: RecordVersion, colors: Paint): string {
  const { fate, heldBy, committed, acknowledged } = version;
  const promises = [
    ...(committed ? ["committed"] : []),
    ...(acknowledged ? ["acknowledged"] : []),
  ].join(" and ");
  const where = heldBy.length === 0 ? "on no replica" : `on ${heldBy.join(", ")}`;
  const state = promises === "" ? "never committed, never acknowledged" : promises;
  switch (fate) {
    case "kept":
      return `${state}; finally ${where}`;
    case "deleted":
      return `${state}; deleted from the log; finally ${where}`;
    case "lost":
      return `${colors.red("LOST")}: ${state}, but finally ${where}; the last leader does not have it`;
    default: {
      if (promises === "") return `${state}; finally ${where}, which breaks no guarantee`;
      const reason = version.events.some(({ kind }) => kind === "acknowledged")
        ? "another copy outlived it"
        : "its producer got no acknowledgment";
      return `${state}, but finally ${where}; it does not count as lost, because ${reason}`;
    }
  }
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
