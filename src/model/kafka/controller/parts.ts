/** The dependencies that a controller's state machines share. Types only. */

import type { ProcessContext } from "../../../sim/index.ts";
import type { BrokerConfig } from "../config.ts";
import type { KafkaObservation } from "../observations.ts";
import type { AdminStore } from "../zookeeper/admin-store.ts";
import type { ClusterStore } from "../zookeeper/store.ts";
import type { ControllerContext } from "./context.ts";
import type { ControllerDecisions } from "./decisions.ts";
import type { RequestBatch } from "./request-batch.ts";

export interface ControllerParts {
  readonly process: ProcessContext;
  readonly brokerId: number;
  readonly config: BrokerConfig;
  readonly decisions: ControllerDecisions;
  readonly context: ControllerContext;
  readonly store: ClusterStore;
  readonly adminStore: AdminStore;
  readonly batch: RequestBatch;
  observe(fact: KafkaObservation): void;
}
