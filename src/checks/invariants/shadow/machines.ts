/** Maps a KRaft controller to the node name that faults use. */
import { brokerName, controllerName } from "../../../observe/state/roles.ts";
import type { KafkaShadow } from "./kafka-shadow.ts";

/** Returns `ctl1`, or `b1` if the controller runs in a broker's process [KRA-35]. */
export function machineOf({ nodes, view }: KafkaShadow, controller: number): string {
  const { node } = view.quorum.voter(controller);
  for (const [broker, of] of nodes) if (of === node) return brokerName(broker);
  return controllerName(controller);
}
