/** Adds the clients for `transfers:` (t1, t2, ...). Each uses its name as its transactional id. */

import type { Cluster } from "../../cluster/cluster.ts";
import { onProcessEnd } from "../../cluster/process-ends.ts";
import type { ProducerConfig } from "../../model/clients/config.ts";
import { clientDefaults, withClientDefaults } from "../../scenario/cluster/kafka-release.ts";
import { TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import { transferNames } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Micros, SimNode } from "../../sim/index.ts";
import type { ClientLibrary } from "../../workloads/client-factory.ts";
import { type TransferOptions, transferWorkload } from "../../workloads/transfers.ts";
import { addClientNode } from "./client-node.ts";

export interface TransferParts
  extends Pick<TransferOptions, "replaced" | "recorder" | "control" | "words"> {
  readonly cluster: Cluster;
  readonly drivers?: ClientLibrary | undefined;
  /** Set if the scenario has transfers. */
  readonly lastTransfers?:
    | { owes(client: string): boolean; crashed(client: string): void }
    | undefined;
  readonly scenario: Scenario;
  readonly load: readonly TransferOptions["topic"][];
}

/** Logical process ids, between those of the consumers and the final reader. */
const FIRST_PROCESS = 500_000;
const PROCESSES_PER_CLIENT = 1_000;

export function addTransfers(parts: TransferParts): readonly SimNode[] {
  const { cluster, scenario, replaced, recorder, control, words, load, lastTransfers } = parts;
  const { transfers } = scenario;
  const topic = load.find(({ name }) => name === (transfers?.topic ?? load[0]?.name));
  if (transfers === undefined || topic === undefined) return [];
  return transferNames(scenario).map((name, i) => {
    const first = FIRST_PROCESS + i * PROCESSES_PER_CLIENT;
    recorder.clients.push({ name, first, count: PROCESSES_PER_CLIENT });
    const open: TransferOptions["open"] = { transfer: null };
    const node = addClientNode(
      parts,
      name,
      transferWorkload({
        clients: parts.drivers,
        name,
        transactionalId: name,
        firstProcess: first,
        topic: { name: topic.name, partitions: topic.partitions },
        accounts: transfers.accounts,
        rate: transfers.rate,
        aborts: transfers.aborts,
        config: withClientDefaults(
          // A real client library has its own defaults.
          (parts.drivers === undefined
            ? clientDefaults(scenario, true)
            : TIMEOUTS[scenario.timeouts]
          ).producer,
          transfers.config,
        ) as Partial<ProducerConfig>,
        addresses: cluster.addresses,
        replaced,
        recorder,
        control,
        owesTransfer: lastTransfers && (() => lastTransfers.owes(name)),
        words,
        counter: { next: 0 },
        open,
      }),
    );
    const abandon = (at: Micros, error: string): void => {
      if (open.transfer === null) return;
      const { process, value } = open.transfer;
      recorder.record(process, "info", "txn", at, value, { error });
      open.transfer = null;
    };
    onProcessEnd(cluster.world, node, (at) => {
      abandon(at, "CLIENT_CRASHED");
      lastTransfers?.crashed(name);
    });
    if (parts.drivers !== undefined) recorder.onEnd((at) => abandon(at, "NO_RESULT"));
    return node;
  });
}
