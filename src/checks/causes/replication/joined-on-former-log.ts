/** An ISR expansion outlives the incarnation that had caught up. Each control plane has its own bug. */
import { type BugEntry, defineCause, LACKS, time, usesZooKeeper } from "../cause.ts";
import { Replicas } from "../shared/replicas.ts";

const FOLLOWER_WITHOUT_BROKER_EPOCH: BugEntry = {
  name: "follower-without-broker-epoch",
  summary:
    "A follower that fetches before it has registered sends no broker epoch, so it can join the ISR after a restart in which it lost records.",
  versions: { from: "3.5", to: "4.4", with: "KRaft" },
  harm: "loses acknowledged records",
  scenario: "scenarios/claims/K-36.yaml",
  evidence: "real",
  command: "trial compare follower-without-broker-epoch --kafka 4.4",
  needs: { features: { kraft: true }, replicas: 2 },
};

export const JOINED_ON_FORMER_LOG = defineCause({
  name: "joined-on-former-log",
  clause: "C-1c",
  reason: "a replica joined the ISR based on records that it had lost",
  fact: "a replica was added to the ISR because of fetches that it made before it lost records",
  reach: "the lost records, until all replicas are in sync again",
  remedies: ["flush", "newer-release"],
  waives: LACKS,
  bug: {
    name: "stale-replica-joins-isr",
    summary: "A delayed ISR expansion can add a replica that has since restarted and lost records.",
    versions: "up to 3.9 with ZooKeeper",
    harm: "loses acknowledged records",
    evidence: "upstream",
    ticket: "KAFKA-14139",
    needs: { features: { kraft: false }, replicas: 2 },
  },
  otherBugs: [FOLLOWER_WITHOUT_BROKER_EPOCH],
  watch({ facts, use, waive }) {
    const replicas = use(Replicas);
    const bug = () => (usesZooKeeper(facts) ? undefined : FOLLOWER_WITHOUT_BROKER_EPOCH);
    replicas.joinedLate.listen((partition, loss, proposed, at) => {
      const because =
        `${loss.cause}; it was proposed for the ISR of ${partition.name} at ${time(proposed)}, before it had ` +
        `registered again, and was added at ${time(at)}`;
      const { from, to, epochs } = loss;
      waive({ at, because, bug: bug(), partition, from, to, epochs, untilInSync: true });
    });
    replicas.onMemberLoss(({ partition, broker: id, isr, extent }) => {
      const write = replicas.trouble(partition).joinedDead.get(id);
      if (isr.length === 1 || write === undefined) return;
      const { state, at } = write;
      const because =
        `broker ${state.leader} added broker ${id} to the ISR of ${partition.name} at ${time(at)}, after its ` +
        `session had ended, and broker ${id} restarted without the records`;
      return waive({ ...extent, because, bug: bug() });
    });
  },
});
