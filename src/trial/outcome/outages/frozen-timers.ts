/** Records when a node's KRaft timers may have stood still, because its clock was set back [KRA-8]. */
import { MILLISECOND, type Micros, type World } from "../../../sim/index.ts";

export interface Freeze {
  readonly node: string;
  readonly from: Micros;
  to: Micros;
}

/** The returned list grows during the trial. Correcting the clock does not wake a sleeping timer. */
export function watchFrozenTimers(world: World): readonly Freeze[] {
  const freezes: Freeze[] = [];
  world.observers.on("QuorumClockSetBack", ({ by }, node, at) => {
    freezes.push({ node: world.node(node).name, from: at, to: at + by * MILLISECOND });
  });
  world.observers.on("NodeStarted", (_, node, at) => {
    for (const one of freezes)
      if (one.node === world.node(node).name) one.to = Math.min(one.to, at);
  });
  return freezes;
}
