/** Which machine a controller of KRaft runs on, by the name that faults call it by. */
import { brokerName, controllerName } from "../../observe/state/roles.ts";
import type { KafkaGhost } from "./kafka-ghost.ts";

/** `ctl1`; or `b1`, where the controller is in the process of a broker [KRA-35]. */
export function machineOf({ nodes, view }: KafkaGhost, controller: number): string {
  const { node } = view.quorum.voter(controller);
  for (const [broker, of] of nodes) if (of === node) return brokerName(broker);
  return controllerName(controller);
}
