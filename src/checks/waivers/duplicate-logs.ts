/**
 * A broker that runs without one of its log directories can create a replica again in another. Once the
 * directory is back, Kafka refuses to start until an operator has deleted one copy.
 */
import { formatTime, type Observers } from "../../sim/index.ts";
import type { Disks } from "./disks.ts";
import type { Waiver, WaiverRegistry } from "./registry.ts";

export function watchDuplicateLogs(
  observers: Observers,
  registry: WaiverRegistry,
  disks: Disks,
): void {
  /** By node: how it lost a directory. */
  const causes = new Map<number, string>();
  const open = new Map<number, Waiver>();
  observers.on("LogDirectoryFailed", ({ broker, directory }, node, at) => {
    causes.set(
      node,
      `the log directory ${directory} of broker ${broker} failed at ${formatTime(at)}`,
    );
  });
  observers.on("BrokerStarting", ({ broker }, node) => {
    const removal = disks.removalOf(broker, 0);
    if (removal !== null) causes.set(node, removal);
  });
  observers.on("QuorumNodeHalted", ({ reason }, node, at) => {
    const [, partition] = /Duplicate log directories for (\S+)/.exec(reason) ?? [];
    if (partition === undefined || !causes.has(node) || open.has(node)) return;
    const because = `${causes.get(node)}; at ${formatTime(at)} the broker found ${partition} in two directories and refused to start`;
    open.set(node, registry.open("duplicate-log", { at, because }));
  });
  for (const kind of ["BecameLeader", "BecameFollower"] as const) {
    observers.on(kind, (_, node, at) => {
      open.get(node)?.close(at);
      open.delete(node);
    });
  }
}
