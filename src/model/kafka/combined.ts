/**
 * A combined process (`process.roles=broker,controller`) [KRA-35]. Both roles share one Raft node
 * and exit together. In a graceful shutdown the broker stops first.
 */
import { DiskThreads, type ProcessFactory, startingFromDisk } from "../../sim/index.ts";
import { type BrokerOptions, kafkaBroker } from "./broker/broker.ts";
import { type ControllerOptions, QuorumController } from "./quorum-controller/quorum-controller.ts";

export function kafkaCombined(
  controller: ControllerOptions,
  broker: BrokerOptions,
): ProcessFactory {
  return startingFromDisk((context) => {
    const shared = new QuorumController(new DiskThreads(context), controller);
    const { clusterId, voters } = controller;
    return kafkaBroker({
      ...broker,
      quorum: { clusterId, voters, shared },
      stopped: () => shared.shutdown(),
    })(context);
  });
}
