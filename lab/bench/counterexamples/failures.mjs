/** Ten false claims. They use only what 1.0.0 exports, so that every release runs the same program. */

const commitsOnMajority = {
  name: "commit-on-majority",
  highWatermark({ replicas }) {
    const ends = replicas.map((replica) => replica.logEndOffset).sort((a, b) => b - a);
    return ends[Math.floor(ends.length / 2)];
  },
};

const cleanElections = {
  name: "only-clean-elections",
  attach(observers, fail) {
    observers.on("PartitionLeaderElected", ({ strategy }) => {
      if (strategy === "unclean") fail("a replica outside the ISR was elected");
    });
  },
};

const sessionsSurvive = {
  name: "sessions-survive",
  attach(observers, fail) {
    observers.on("ZkSessionExpiring", () => fail("ZooKeeper expired a session"));
  },
};

const losesNothing = ({ outcome }) => outcome.lost === 0;

/** Returns the arguments of `trialProperty` for each claim, given a release's exports. */
export function failuresOf({ clusters, faultPlans, settings, workloads }) {
  const dense = faultPlans({ dense: true });
  const unclean = settings({ "unclean.leader.election.enable": true, "min.insync.replicas": 1 });
  return {
    majority: [
      { settings: settings({ acks: "all", "min.insync.replicas": 1 }), faults: dense },
      losesNothing,
      { variant: commitsOnMajority },
    ],
    acks1: [
      { settings: settings({ acks: 1, "min.insync.replicas": 2 }), faults: dense },
      losesNothing,
    ],
    duplicate: [
      { settings: settings({ "enable.idempotence": false }), faults: dense },
      ({ outcome }) => outcome.duplicated === 0,
    ],
    planted: [{ faults: dense }, () => true, { variant: "no-truncation" }],
    session: [
      { cluster: clusters({ mode: "zookeeper" }), faults: dense },
      () => true,
      { invariants: [sessionsSurvive] },
    ],
    reprocessed: [
      { workload: workloads({ kind: "group" }), faults: dense },
      ({ outcome }) => outcome.reprocessed === 0,
    ],
    unclean: [{ settings: unclean }, losesNothing],
    election: [{ settings: unclean }, () => true, { invariants: [cleanElections] }],
    outage: [{}, ({ outcome }) => outcome.longestOutage < 5_000_000],
    transaction: [
      { workload: workloads({ kind: "transactions" }) },
      ({ transfers }) => (transfers?.never ?? 0) <= (transfers?.givenUp ?? 0),
    ],
  };
}
