/** Relates a client that has not recovered to the open transactions that it may be waiting for. */
import type { Finding } from "../../checks/finding.ts";
import { openBatches } from "../../checks/invariants/transactions/hanging-transactions.ts";
import type { Cluster } from "../../cluster/cluster.ts";
import type { Micros } from "../../sim/index.ts";
import type { StuckClient } from "../outcome/outcome.ts";
import { unfulfilled } from "./recovery-probe.ts";
import type { Unrecovered } from "./stuck.ts";

/** Notes the transactions that are open now, because their waivers close when they end. */
export function withOpenTransactions(
  client: Unrecovered,
  cluster: Pick<Cluster, "invariants" | "waivers" | "world">,
): Unrecovered {
  if (client.reason !== null) return client;
  const transactions = [...(cluster.invariants?.shadow.partitions ?? [])].flatMap((shadow) =>
    [...openBatches(shadow)].map(({ baseOffset: offset }) => {
      const place = { topic: shadow.topic, partition: shadow.partition };
      const stall = stallOf(client, place, cluster.world.now, offset);
      return { ...place, offset, waiver: cluster.waivers?.outside(stall) ?? null };
    }),
  );
  return { ...client, transactions };
}

/** A reader that stopped at the transaction at `openAt` is stuck for the same reason as that transaction. */
export function stallOf(
  { client: who, of: what, error }: Pick<StuckClient, "client" | "of" | "error">,
  place: Unrecovered["place"],
  at: Micros,
  openAt: number | undefined,
): Finding {
  const kind = what === "reads" ? "read" : "write";
  return {
    ...unfulfilled({ kind, who, what, place, error }, at),
    ...(openAt !== undefined && { excusedAs: "NoHangingTransactions", offset: openAt }),
  };
}
