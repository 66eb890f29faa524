/** ControllerFollowsWatches: the ZooKeeper-based controller acts on each change that it is told of. */
import type { Micros } from "../../../sim/index.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { METADATA_KEPT, trackMetadata } from "../steps/partition-states.ts";
import { stepRule } from "../steps/step-rule.ts";
import { Deadlines, UNHINDERED } from "./deadlines.ts";
import { trackBrokers } from "./running-brokers.ts";

export const WATCH_DUTIES = {
  guarantees: {
    ControllerFollowsWatches: stepRule(
      "A ZooKeeper-based controller that gets a watch event for brokers, topics, deletions or notifications reads them again as soon as it is not waiting for ZooKeeper.",
      "[CTL-1], [CTL-10], [ZK-5]",
      `${UNHINDERED}, and ${METADATA_KEPT}`,
    ),
  },
  watch: watchWatches,
} satisfies Invariants;

const WATCHED: ReadonlySet<string> = new Set([
  "/brokers/ids",
  "/brokers/topics",
  "/admin/delete_topics",
  "/isr_change_notification",
  "/log_dir_event_notification",
]);

function watchWatches(context: CheckContext): void {
  const { observers } = context;
  const deadlines = new Deadlines<string>(context, "ControllerFollowsWatches");
  const isMetadataKept = trackMetadata(context);
  const brokers = trackBrokers(context, deadlines, ({ broker: id }) => ({
    id,
    isController: false,
    waits: 0,
    /** The znodes whose children have changed since it last asked for them. */
    owed: new Set<string>(),
  }));

  /** The controller handles one event at a time, and the one before may wait for ZooKeeper [CTL-1]. */
  function review(node: number, since: Micros): void {
    const broker = brokers.get(node);
    if (broker === undefined) return;
    for (const path of broker.owed) {
      const omission = () =>
        `controller ${broker.id} has not read ${path}, which it has known to be changed`;
      if (broker.waits > 0 || !isMetadataKept()) deadlines.end(node, path, since);
      else if (!deadlines.has(node, path))
        deadlines.begin(node, path, { since, within: 0, omission });
    }
  }

  for (const kind of ["ControllerTookOver", "ControllerResigned"] as const) {
    observers.on(kind, (_, node, at) => {
      const broker = brokers.get(node);
      if (broker === undefined) return;
      broker.isController = kind === "ControllerTookOver";
      broker.owed.clear();
      deadlines.endAll(node, at);
    });
  }
  observers.onStep("ChildWatchReceived", ({ path }, node, at) => {
    const broker = brokers.get(node);
    if (broker?.isController !== true || !WATCHED.has(path)) return;
    broker.owed.add(path);
    review(node, at);
  });
  observers.onStep("ZooKeeperAwaited", ({ isDone }, node, at) => {
    const broker = brokers.get(node);
    if (broker !== undefined) broker.waits += isDone ? -1 : 1;
    review(node, at);
  });
  observers.onStep("ZkRequestSent", ({ request }, node) => {
    if (request.op === "getChildren") brokers.get(node)?.owed.delete(request.path);
  });
}
