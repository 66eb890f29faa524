/**
 * Decides what the clients that did not recover mean for a trial. One whose own error or settings explain
 * it is expected damage. So is one whose stall a waiver covers. Any other leaves the trial inconclusive.
 */

import type { Finding } from "../../checks/finding.ts";
import { openBatches } from "../../checks/invariants/transactions/hanging-transactions.ts";
import type { Cluster } from "../../cluster/cluster.ts";
import { listOf } from "../../util/maps.ts";
import { partitionName } from "../../workloads/history-recorder.ts";
import { formatChain, isUnknown } from "../outcome/outages/wait-for.ts";
import type { StuckClient } from "../outcome/outcome.ts";
import { partitionOfKey, topicOfKey } from "../outcome/records/topic-incarnations.ts";
import type { Tally } from "../outcome/tally.ts";
import { formatStuckState } from "../phrases.ts";
import { stallOf } from "../settle/blocking-transactions.ts";
import { type BlockingTransaction, type Unrecovered, type Why, waivedBy } from "../settle/stuck.ts";
import { sumVolumes } from "../volume.ts";
import type { Reporter } from "./reporter.ts";

interface Judging {
  readonly cluster: Pick<Cluster, "world" | "waivers" | "invariants">;
  readonly reporter: Reporter;
}

type Position = Unrecovered["place"] & { readonly offset: number };

const NO_CAUSE = "a client did not recover, and the trial does not show why";
const NO_EXCUSE = "a client did not recover, and neither its settings nor a waiver allow for that";

/** Returns one entry for each stuck client, and why the trial is inconclusive, if it is. */
export function judgeStuckClients(
  unrecovered: readonly Unrecovered[],
  trial: Judging,
  tally: () => Tally,
): { stuck: StuckClient[]; doubt: string | null } {
  const byClient = new Map<string, StuckClient[]>();
  for (const { place, offset = -1, transactions, isCutShort: _, ...state } of unrecovered) {
    const partition = partitionName(place.topic, place.partition);
    const unread = state.of === "reads" ? tally().unreadBy(state.client, partition) : undefined;
    // What it has not reached holds no acknowledged record, such as an open transaction.
    if (unread?.records === 0 && state.error === null) continue;
    const own = {
      ...state,
      partition,
      ...(unread && { unread: unread.records }),
      ...(unread?.volume && { volume: unread.volume }),
    };
    const waived = (where: Position | null): Why | null =>
      where && waivedStall(own, where, transactions ?? [], trial);
    const why =
      own.reason === null &&
      (waived({ ...place, offset }) ??
        waived(awaitedTransaction(own, tally())) ??
        waivedOutput(own, tally(), trial));
    listOf(byClient, `${state.of} ${state.client}`).push({ ...own, ...why });
  }
  const stuck = [...byClient.values()].map((all) => {
    // One partition can block a client's others, so its cause stands for them.
    const main = all.find(({ reason }) => reason !== null) ?? (all[0] as StuckClient);
    const unread = all.reduce((sum, one) => sum + (one.unread ?? 0), 0);
    const volume = sumVolumes(all.map((one) => one.volume));
    return main.unread === undefined ? main : { ...main, unread, ...(volume && { volume }) };
  });
  // That the cluster did not recover says nothing about why.
  for (const client of stuck) if (client.obstacle !== "cluster-down") tally().stuck.push(client);
  const unexcused = stuck.filter(({ reason }) => reason === null);
  const told = stuck.map((client) =>
    client.reason === null ? withLastWait(client, tally()) : client,
  );
  if (unexcused.length === 0) return { stuck, doubt: null };
  return { stuck: told, doubt: told.some(({ reason }) => reason === null) ? NO_CAUSE : NO_EXCUSE };
}

/** What a client waited for says why it is stuck, but does not make that acceptable. */
function withLastWait(stuck: StuckClient, tally: Tally): StuckClient {
  const chain = tally.lastWaitOf(stuck);
  return isUnknown(chain) ? stuck : { ...stuck, reason: formatChain(chain.subject, chain) || null };
}

/**
 * The transaction that a client waits for may be open in another partition, such as that of its offsets, or
 * lack its marker there.
 */
function awaitedTransaction(stuck: StuckClient, tally: Tally): Position | null {
  const { transaction, unmarked } = tally.lastWaitOf(stuck);
  if (transaction !== undefined) return transaction.place;
  return unmarked === undefined ? null : wholePartition(unmarked);
}

function wholePartition(key: string): Position {
  return { topic: topicOfKey(key), partition: partitionOfKey(key), offset: -1 };
}

/** A stream application cannot get through its input while it cannot write one of its results. */
function waivedOutput(stuck: StuckClient, tally: Tally, trial: Judging): Why | null {
  if (stuck.of !== "reads") return null;
  for (const partition of tally.blockedOutputsOf(stuck.client)) {
    const writer: StuckClient = { ...stuck, of: "writes", partition };
    const why = waivedStall(writer, wholePartition(partition), [], trial);
    if (why !== null) return why;
  }
  return null;
}

/** Reports the stall if a waiver covers it, and returns that waiver. */
function waivedStall(
  stuck: StuckClient,
  { offset, ...place }: Position,
  transactions: readonly BlockingTransaction[],
  { cluster, reporter }: Judging,
): Why | null {
  const earlier = transactions.find(
    (one) => one.topic === place.topic && one.partition === place.partition && one.offset <= offset,
  );
  const shadow = cluster.invariants?.shadow.partition(place.topic, place.partition);
  const open = [...(shadow ? openBatches(shadow) : [])].find(
    ({ baseOffset }) => baseOffset <= offset,
  );
  const finding: Finding = {
    ...stallOf(stuck, place, cluster.world.now, open?.baseOffset),
    observed: formatStuckState(stuck),
  };
  const waiver = cluster.waivers?.outside(finding) ?? earlier?.waiver ?? null;
  if (waiver !== null && !reporter.found.has(finding)) reporter.report(finding, waiver);
  return waiver && waivedBy(waiver);
}
