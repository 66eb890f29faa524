/** Probes of the requests about log directories, registered brokers and voters. */
import { ErrorCode } from "../../protocol/errors.ts";
import type { Flow } from "../../sim/index.ts";
import { type Case, NO_SUCH_NODE, NO_SUCH_TOPIC, type Prober } from "./prober.ts";

export function* probeCluster(prober: Prober): Flow<void> {
  yield* probeDirectories(prober);
  if (prober.isKRaft) yield* probeMembers(prober);
}

function* probeDirectories(prober: Prober): Flow<void> {
  const { broker, topic } = prober;
  const wanted = prober.context.random.pick([null, [{ topic, partitions: [0] }]]);
  const { results } = yield* prober.send(broker, "DescribeLogDirs", { topics: wanted });
  const cases: Case<[path: string, topic: string]>[] = [
    ["an unknown directory", ["/nowhere", topic], "LOG_DIR_NOT_FOUND"],
  ];
  for (const { logDir, topics } of results) {
    cases.push(["an unknown topic", [logDir, NO_SUCH_TOPIC], "UNKNOWN_TOPIC_OR_PARTITION"]);
    const own = topics.find(({ name }) => name === topic)?.partitions[0];
    if (own !== undefined) prober.expectValue("reading an empty log's size", own.partitionSize, 0);
  }
  for (const [what, [path, name], expected] of cases) {
    const dirs = [{ path, topics: [{ name, partitions: [0] }] }];
    const response = yield* prober.send(broker, "AlterReplicaLogDirs", { dirs });
    const result = response.results[0]?.partitions[0];
    prober.expectError(`AlterReplicaLogDirs with ${what}`, result, expected);
  }
}

function* probeMembers(prober: Prober): Flow<void> {
  const unregistered = yield* prober.send("any", "UnregisterBroker", { brokerId: NO_SUCH_NODE });
  const request = "UnregisterBroker with an unknown broker";
  prober.expectError(request, unregistered, "BROKER_ID_NOT_REGISTERED");
  const quorum = yield* prober.send("any", "DescribeQuorum", {});
  if (quorum.errorCode !== ErrorCode.NONE) return;
  const voter = { voterId: quorum.leaderId, voterDirectoryId: "cHJvYmUtZGlyZWN0b3J5IQ" };
  const removed = yield* prober.send("any", "RemoveRaftVoter", voter);
  // A static quorum supports no change.
  const expected = ["VOTER_NOT_FOUND", "UNSUPPORTED_VERSION"] as const;
  prober.expectError("RemoveRaftVoter with a wrong directory ID", removed, expected);
}
