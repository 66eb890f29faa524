/**
 * ZooKeeperServersRejoin: a server that is looking for a leader finds the one that the others have. The
 * ensemble works without it, so nothing else would notice before the next failure.
 */
import type { Notification } from "../../../model/zookeeper/election-messages.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { stepRule } from "../steps/step-rule.ts";
import { Deadlines, UNHINDERED } from "./deadlines.ts";

export const ZOOKEEPER_SERVER_DUTIES = {
  guarantees: {
    ZooKeeperServersRejoin: stepRule(
      "A ZooKeeper server ends its election once a majority has named the same leader and that leader has confirmed it.",
      "[FLE-5]",
      UNHINDERED,
    ),
  },
  watch: watchElections,
} satisfies Invariants;

function watchElections(context: CheckContext): void {
  const { observers } = context;
  const deadlines = new Deadlines<null>(context, "ZooKeeperServersRejoin");
  /** By node: each other server's last notification in this election. */
  const heard = new Map<number, Map<number, Notification>>();
  observers.on("ZkStateChanged", (_, node, at) => {
    heard.set(node, new Map());
    deadlines.end(node, null, at);
  });
  observers.onStep("ZkNotified", ({ server, ensembleSize, from, notification }, node, since) => {
    const { leader, peerEpoch } = notification.vote;
    const all = heard.get(node)?.set(from, notification);
    if (all?.get(leader)?.state !== "LEADING" || deadlines.has(node, null)) return;
    const agreeing = [...all.values()].filter(
      ({ state, vote }) =>
        state !== "LOOKING" && vote.leader === leader && vote.peerEpoch === peerEpoch,
    );
    if (notification.state === "LOOKING" || 2 * agreeing.length <= ensembleSize) return;
    const omission = (): string =>
      `zk${server} has not followed zk${leader}, whom a majority follows,`;
    deadlines.begin(node, null, { since, within: 0, omission });
  });
}
