/** What the controller's event handlers share: its parts and state machines. Types only. */
import type { Flow } from "../../../sim/index.ts";
import type { ControllerChannelManager } from "./channel-manager.ts";
import type { PartitionStateMachine } from "./partition-state-machine.ts";
import type { ControllerParts } from "./parts.ts";
import type { ReplicaStateMachine } from "./replica-state-machine.ts";

export interface ControllerRuntime extends ControllerParts {
  readonly channels: ControllerChannelManager;
  readonly partitions: PartitionStateMachine;
  readonly replicas: ReplicaStateMachine;
  /**
   * Queues an event that is skipped unless this broker is still the active controller when it runs
   * [CTL-1].
   */
  enqueue(name: string, run: () => Flow<void>): void;
}
