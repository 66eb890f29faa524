/** Records when brokers were running, but had yet to finish a slow recovery of their logs. */
import type { Micros, World } from "../../../sim/index.ts";

export interface Recovery {
  readonly node: string;
  /** When the process started. */
  readonly from: Micros;
  /** When loading started. */
  readonly loadsFrom: Micros;
  to: Micros;
  /** False if only a fault made it slow. */
  readonly readsDisk: boolean;
}

export function watchRecoveries(world: World): readonly Recovery[] {
  const { observers } = world;
  const recoveries: Recovery[] = [];
  const starts = new Map<number, Micros>();
  observers.on("NodeStarted", (_, id, at) => void starts.set(id, at));
  observers.on("NodeRecovering", ({ bytes = 0 }, id, at) => {
    const from = starts.get(id) ?? at;
    recoveries.push({
      node: world.node(id).name,
      from,
      loadsFrom: at,
      to: Infinity,
      readsDisk: bytes > 0,
    });
  });
  for (const kind of ["NodeRecovered", "NodeKilled", "NodeExited", "NodePoweredOff"] as const) {
    observers.on(kind, (_, id, at) => {
      const last = recoveries.findLast(({ node }) => node === world.node(id).name);
      if (last !== undefined) last.to = Math.min(last.to, at);
    });
  }
  return recoveries;
}
