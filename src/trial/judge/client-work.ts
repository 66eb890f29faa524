/** Finds when the writers of a trial had work, which a condition on outages or latency needs. */

import { type Fault, KINDS } from "../../faults/plan.ts";
import { formatFault } from "../../faults/written.ts";
import { clipped, joined, type Span, without } from "../../observe/spans.ts";
import { producerNames } from "../../scenario/facts.ts";
import { plannedActions, plannedFaults } from "../../scenario/written-input.ts";
import { type Micros, parseDuration } from "../../sim/index.ts";
import { getOrCreate } from "../../util/maps.ts";
import type { Assembly } from "../assembly.ts";
import { ZOOKEEPER } from "../outcome/outages/outages.ts";
import { partitionNameOf, topicOfKey } from "../outcome/records/topic-incarnations.ts";
import type { Tally } from "../outcome/tally.ts";
import {
  type ClientWork,
  type FaultInForce,
  SHORTEST_PAUSE,
  type WriterWork,
} from "../outcome/work.ts";
import { compressionOf } from "./limits/compression.ts";
import { unwritableSpans } from "./unwritable-spans.ts";

export function clientWorkOf(parts: Assembly, tally: Tally): ClientWork {
  const { scenario, phases, watch, participants, world } = parts;
  const end = phases.at(-1)?.to ?? world.now;
  const load = phases.find(({ name }) => name === "chaos") ?? { from: 0, to: end };
  const producers = new Map(
    scenario.producers.flatMap((group, i) =>
      producerNames(scenario, i).map((name) => [name, group] as const),
    ),
  );
  const unconfirmed = unconfirmedClients(tally);
  const writer = (
    client: string,
    topic: string,
    spans: readonly Span[],
    partitions: readonly string[] = [],
  ): WriterWork => {
    const stopped = clipped(watch.stoppedSpans(client), { from: 0, to: end });
    const working = spans.flatMap((span) => without(span, stopped));
    const heldUpBytes = watch.traffic.mostHeldUpBytesOf(client);
    const [isProducer, isUnconfirmed] = [producers.has(client), unconfirmed.has(client)];
    return { client, topic, partitions, isProducer, isUnconfirmed, working, stopped, heldUpBytes };
  };
  const ofRecords = [...sendsOf(tally, end)].flatMap(([client, topics]) => {
    const { sends, start = "0s" } = producers.get(client) ?? {};
    // A steady load has no gap before its first record or after its last one.
    const edges = sends ? [] : [load.from + (parseDuration(start) as Micros), load.to];
    const instants = edges.map((at) => ({ from: at, to: at + 1 }));
    return [...topics].map(([topic, own]) =>
      writer(client, topic, joined([...own.spans, ...instants], SHORTEST_PAUSE), [
        ...own.partitions,
      ]),
    );
  });
  const sessions = participants.flatMap(({ sessions = [] }) => sessions);
  const ofZnodes = [...new Set(sessions.map(({ client }) => client))].map((client) =>
    writer(client, ZOOKEEPER, [{ from: load.from, to: load.to }]),
  );
  const silent = [...producers.keys()].filter(
    (name) => !ofRecords.some(({ client }) => client === name),
  );
  const written = writtenFaultsOf(parts);
  const others = (parts.options.plan ?? scenario).faults.filter((one) => !written.includes(one));
  const inForce = (list: readonly Fault[]): FaultInForce[] =>
    faultsInForce(list, parts, load, end, silent);
  const faults = inForce(written);
  const healedAt = Math.max(load.to, ...faults.map(({ to }) => to));
  const healthAtEnd = parts.health.summary({ from: healedAt - 1, to: healedAt });
  const cutBy = parts.progress.atEnd.remaining && parts.options.scenario.written?.duration;
  const compression = compressionOf(parts.options.scenario);
  const { unused } = parts.progress.atEnd;
  return {
    faults,
    otherFaults: inForce(others),
    writers: [...ofRecords, ...ofZnodes],
    idleReaders: tally.readers.flatMap(({ reader, processed }) =>
      processed > 0 ? [] : reader.name,
    ),
    areActionsWritten: areWritten(parts),
    loadEnd: load.to,
    ...(cutBy && { cutBy }),
    ...(compression && { compression }),
    healthAtEnd,
    ...(unused.length > 0 && { unusedPartitions: unused }),
    ...unmeasuredParts(parts, tally, load, ofRecords),
  };
}

/** What the clients' own figures cannot show. */
function unmeasuredParts(
  parts: Assembly,
  tally: Tally,
  load: Span,
  writers: readonly WriterWork[],
): Pick<ClientWork, "unwritable" | "existingReaders" | "sparedReaders"> {
  const { scenario } = parts;
  const withoutMinIsr = scenario.producers.flatMap(({ config: { acks } }, i) =>
    ["0", "1"].includes(String(acks)) ? producerNames(scenario, i) : [],
  );
  const needsMinIsr = ({ client }: WriterWork): boolean => !withoutMinIsr.includes(client);
  const unwritable = unwritableSpans(parts, tally, load, writers, needsMinIsr);
  const { reading, spared } = parts.existingReaders;
  return {
    ...(unwritable.length > 0 && { unwritable }),
    ...(reading.size > 0 && { existingReaders: [...reading] }),
    ...(spared.size > 0 && { sparedReaders: [...spared] }),
  };
}

export function writtenFaultsOf({ options }: Assembly): readonly Fault[] {
  if (options.plan == null) return plannedFaults(options.scenario).map(({ entry }) => entry);
  return options.isPlanWritten ? options.plan.faults : [];
}

export function areWritten({ options, scenario }: Assembly): boolean {
  if (options.plan == null) return plannedActions(options.scenario).length > 0;
  return options.isPlanWritten === true && scenario.admin.length > 0;
}

/** Returns the clients that had a send succeed with `acks=0`, and none that a broker acknowledged. */
function unconfirmedClients({ records, producerNames: names }: Tally): Set<string> {
  const clientsOf = (values: readonly number[]): Set<string> =>
    new Set(values.map((value) => names[records.producer[value] as number] ?? "outside"));
  const unconfirmed = clientsOf(records.where((value) => records.isUnconfirmed(value)));
  if (unconfirmed.size === 0) return unconfirmed;
  const confirmed = clientsOf(
    records.where((value) => records.isAcknowledged(value) && !records.isUnconfirmed(value)),
  );
  return new Set([...unconfirmed].filter((client) => !confirmed.has(client)));
}

/** `silent` has the producers that never sent a record. */
function faultsInForce(
  entries: readonly Fault[],
  { options, injector, world, watch }: Assembly,
  load: Span,
  traceEnd: Micros,
  silent: readonly string[],
): FaultInForce[] {
  // A plan has absolute times.
  const offset = options.plan == null ? 0 : load.from;
  return entries.flatMap((entry) =>
    (injector.progressOf(entry)?.applied ?? []).map(({ fault, at, end, targets }) => {
      // No client has work to show for the time after the load.
      const to = fault.isPermanent ? Math.max(at, load.to) : (end ?? traceEnd);
      const { obstacle } = KINDS[fault.kind];
      const isOnClients = targets.every((name) => world.nodeNamed(name)?.group === "client");
      const isAbsent = (name: string): boolean =>
        silent.includes(name) ||
        watch.stoppedSpans(name).some((down) => down.from < at && down.to >= to);
      const absent = isOnClients ? targets.filter(isAbsent) : [];
      return {
        fault: formatFault({ ...entry, at: Math.max(0, entry.at - offset) }),
        from: at,
        to,
        length: fault.duration,
        ...(fault.isPermanent && { isPermanent: true }),
        isCut: obstacle !== undefined && obstacle.of !== "machine" && !obstacle.isMild,
        targets,
        isOnClients,
        absent,
      };
    }),
  );
}

interface Sends {
  readonly spans: Span[];
  readonly partitions: Set<string>;
}

/** Returns the sends by client and topic. */
function sendsOf(
  { records, producerNames: names, keys }: Tally,
  end: Micros,
): Map<string, Map<string, Sends>> {
  const sends = new Map<string, Map<string, Sends>>();
  for (const [partition, key] of keys.entries()) {
    const [topic, name] = [topicOfKey(key), partitionNameOf(key)];
    for (const value of records.valuesOf(partition)) {
      const [from = -1, to = -1] = [records.sentAt[value], records.endedAt[value]];
      const client = names[records.producer[value] as number] ?? "outside";
      const topics = getOrCreate(sends, client, () => new Map<string, Sends>());
      const own = getOrCreate(topics, topic, (): Sends => ({ spans: [], partitions: new Set() }));
      own.spans.push({ from, to: to < from ? end : Math.max(to, from + 1) });
      own.partitions.add(name);
    }
  }
  return sends;
}
