/**
 * Finds out why a real server's files no longer yield transactions that it had. A loss that fits none of
 * ZooKeeper's known bugs gets no explanation, so its findings stay violations.
 */
import type { ObservationOf } from "../../../src/sim/index.ts";
import type { DataFolder } from "./data-folder.ts";
import { commonPrefix, type Entry, entriesAfter, type Histories } from "./histories.ts";

export type Loss = Omit<ObservationOf<"ZkTransactionsMissing">, "kind" | "server">;

/** The gap, if a server has removed only the first of the transactions that it was truncating. */
export function gapAfterTruncation(before: Entry | null, stored: Entry | null): Loss | null {
  const same = commonPrefix(before, stored);
  if (same === null) return null;
  const from = same.zxid;
  const [next] = entriesAfter(same.index, stored);
  const former = entriesAfter(same.index, before).find(({ zxid }) => zxid === next?.zxid);
  const upTo = former?.previous?.zxid ?? from;
  return from < upTo ? { interrupted: "truncation", from, upTo, isGap: true } : null;
}

export class Losses {
  readonly #folder: DataFolder;
  readonly #histories: Histories;
  /** The zxids that were not synced when the server last started. */
  #recovered: readonly number[] = [];

  constructor(folder: DataFolder, histories: Histories) {
    this.#folder = folder;
    this.#histories = histories;
  }

  /** Call this at each start. */
  atStart(before: Entry | null, stored: Entry | null): Loss | null {
    const recovered = this.#recovered;
    this.#recovered = this.#folder.unsyncedZxids();
    const same = commonPrefix(before, stored);
    const from = same?.zxid ?? 0;
    const added = entriesAfter(same?.index ?? 0, stored);
    const next = added[0]?.zxid ?? Infinity;
    const lost = entriesAfter(same?.index ?? 0, before)
      .map(({ zxid }) => zxid)
      .filter((zxid) => zxid < next);
    const [first] = lost;
    if (first === undefined) return this.#gapAtRoll(added);
    const isGap = added.length > 0;
    const upTo = lost.at(-1) ?? first;
    if (this.#folder.hasOverwrittenSnapshot(first, next))
      return { interrupted: "snapshot", from, upTo, isGap };
    if (recovered.includes(first)) return { interrupted: "sync", from, upTo, isGap };
    return this.#gapAtRoll(added);
  }

  /** ZooKeeper syncs the older log first, so this explains only a gap before a log that was never synced. */
  #gapAtRoll(added: readonly Entry[]): Loss | null {
    return this.#firstGap(added, "roll", (_from, next) => this.#folder.startsUnsyncedLog(next));
  }

  /** The gap among the newly logged transactions, if a SNAP has left the same one in a leader's logs. */
  gapFromLeader(added: readonly Entry[], leaders: readonly DataFolder[]): Loss | null {
    return this.#firstGap(added, "diff", (from, next) =>
      leaders.some((folder) => folder.jumpsOverSnapshot(from, next)),
    );
  }

  #firstGap(
    added: readonly Entry[],
    interrupted: Loss["interrupted"],
    isExplained: (from: number, next: number) => boolean,
  ): Loss | null {
    for (const { zxid, previous } of added) {
      const from = previous?.zxid ?? 0;
      const upTo = this.#histories.original(zxid)?.previous?.zxid ?? 0;
      if (from < upTo)
        return isExplained(from, zxid) ? { interrupted, from, upTo, isGap: true } : null;
    }
    return null;
  }
}
