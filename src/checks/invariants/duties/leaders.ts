/** The duties of a partition's leader: to keep looking after its ISR, even if no controller responds. */
import { MILLISECOND, type Micros } from "../../../sim/index.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import type { PartitionShadow } from "../shadow/partition-shadow.ts";
import { stepRule } from "../steps/step-rule.ts";
import { Deadlines, UNHINDERED } from "./deadlines.ts";
import { trackBrokers } from "./running-brokers.ts";

export const LEADER_DUTIES = {
  guarantees: {
    LeadersWatchForLag: stepRule(
      "A leader without a pending ISR proposal looks for lagging followers twice in each replica.lag.time.max.ms.",
      "[REP-52]",
      UNHINDERED,
    ),
    IsrProposalsRepeated: stepRule(
      "A broker whose AlterPartition request has failed as a whole sends its proposals again after 50 ms.",
      "KIP-497, [ISR-6]",
      UNHINDERED,
    ),
  },
  watch(context) {
    watchLagChecks(context);
    watchProposals(context);
  },
} satisfies Invariants;

function watchLagChecks(context: CheckContext): void {
  const { observers, kafka } = context;
  const deadlines = new Deadlines<PartitionShadow>(context, "LeadersWatchForLag");
  const brokers = trackBrokers(context, deadlines, (broker) => broker);

  function begin(partition: PartitionShadow, node: number, since: Micros): void {
    const state = brokers.get(node);
    if (state === undefined) return;
    const { broker, config } = state;
    deadlines.begin(node, partition, {
      since,
      within: (config["replica.lag.time.max.ms"] * MILLISECOND) / 2,
      omission: () => `broker ${broker} has not checked the followers of ${partition.name} for lag`,
      subject: { partition, brokers: [broker] },
    });
  }

  observers.onStep("FollowersReviewed", (step, node, at) => {
    if (step.after === "lag check") begin(kafka.partition(step.topic, step.partition), node, at);
  });
  for (const kind of ["BecameLeader", "IsrCommitted"] as const) {
    observers.on(kind, (o, node, at) => {
      const partition = kafka.partition(o.topic, o.partition);
      if (!deadlines.has(node, partition)) begin(partition, node, at);
    });
  }
  for (const kind of ["IsrProposed", "BecameFollower", "ReplicaStopped"] as const) {
    observers.on(kind, (o, node, at) =>
      deadlines.end(node, kafka.partition(o.topic, o.partition), at),
    );
  }
}

const RETRY_DELAY = 50 * MILLISECOND;

function watchProposals(context: CheckContext): void {
  const deadlines = new Deadlines<null>(context, "IsrProposalsRepeated");
  const brokers = trackBrokers(context, deadlines, ({ broker }) => broker);
  context.observers.onStep("IsrProposalsSent", ({ hasFailed }, node, since) => {
    const broker = brokers.get(node);
    if (!hasFailed || broker === undefined) return deadlines.end(node, null, since);
    const omission = () => `broker ${broker} has not repeated its failed ISR proposals`;
    deadlines.begin(node, null, { since, within: RETRY_DELAY, omission });
  });
}
