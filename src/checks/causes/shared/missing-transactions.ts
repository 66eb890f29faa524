/**
 * The reach of a ZooKeeper server that starts without transactions that it had stored.
 *
 * Kafka is affected only if the ensemble loses committed transactions, or if the server serves with a gap.
 */

import type { MissingTxns } from "../../../observe/state/ensemble.ts";
import {
  ENSEMBLE,
  type Micros,
  STALLED,
  type Subject,
  UNFOUNDED,
  type Waiver,
  type Watch,
} from "../cause.ts";
import { UnstartableServers } from "./unstartable-servers.ts";

const OF_SERVERS = [
  ...ENSEMBLE,
  "ZabStateRestored",
  "ZnodeWritesSerialize",
  "WatchesFireBeforeReads",
] as const;
export const MISSING_TRANSACTIONS = {
  reach:
    "the ensemble until a leader has repaired that server; the cluster for good if the server serves with a gap, or a leader lacks committed transactions",
  waives: [...OF_SERVERS, ...UNFOUNDED, "ZabFollowerKeepsUp"],
} as const;

interface Unrepaired {
  readonly missing: MissingTxns;
  readonly because: string;
  readonly waivers: readonly Waiver[];
  hasReachedKafka: boolean;
}

export function watchMissingTransactions(
  { observers, shadow, waive, use }: Watch,
  interrupted: MissingTxns["interrupted"],
  explain: (server: number, at: Micros) => string,
): void {
  const open = new Set<Unrepaired>();
  const of = (server: number): Unrepaired[] =>
    [...open].filter(({ missing }) => missing.server === server);
  const repaired = (loss: Unrepaired, at: Micros): void => {
    for (const waiver of loss.waivers) waiver.close(at);
    open.delete(loss);
  };
  const reachKafka = (loss: Unrepaired, at: Micros): void => {
    if (!loss.hasReachedKafka) waive({ at, because: loss.because, checks: UNFOUNDED });
    loss.hasReachedKafka = true;
  };
  /** A leader passes its state on, so repairing that server no longer helps. */
  const spread = (loss: Unrepaired, at: Micros): void => {
    reachKafka(loss, at);
    open.delete(loss);
  };
  observers.on("ZkTransactionsMissing", (missing, _node, at) => {
    if (missing.interrupted !== interrupted) return;
    const because = explain(missing.server, at);
    // Kafka's checks see a rollback before the listener below does.
    const { forgotten } = shadow.zooKeeper;
    const earlier = forgotten.length;
    const isReached = (): boolean => forgotten.length > earlier;
    open.add({
      missing,
      because,
      waivers: [
        waive({ at, because, checks: OF_SERVERS }),
        waive({ at, because, checks: UNFOUNDED, isReached }),
      ],
      hasReachedKafka: false,
    });
  });
  // Since 3.9.4, a server refuses to start with a gap.
  use(UnstartableServers).onFailed(({ server }, at, isReached) => {
    for (const { missing, because } of of(server))
      if (missing.isGap) waive({ at, because, checks: STALLED, isReached });
  });
  shadow.zooKeeper.onForgotten(({ at }) => {
    for (const loss of open) spread(loss, at);
  });
  observers.on("ZkEpochEstablished", ({ server }, _node, at) => {
    for (const loss of of(server).filter(({ missing }) => missing.isGap)) {
      spread(loss, at);
      // The leader sends its followers a log that skips the gap, and so differs from the history it claims.
      const isReached = (_: unknown, finding?: Subject): boolean => finding?.detail === "history";
      waive({ at, because: loss.because, checks: ["ZabFollowerKeepsUp"], isReached });
    }
  });
  shadow.zooKeeper.onGapServed((gap, at) => {
    for (const loss of open) if (loss.missing === gap) reachKafka(loss, at);
  });
  for (const kind of ["ZkApplied", "ZkSnapshotInstalled", "ZkTruncated"] as const) {
    observers.on(kind, ({ server }, _node, at) => {
      if (open.size === 0) return;
      const { missing } = shadow.zooKeeper.server(server);
      for (const loss of of(server)) if (!missing.has(loss.missing)) repaired(loss, at);
    });
  }
}
