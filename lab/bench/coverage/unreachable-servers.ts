/** The branches of brokers, controllers, ZooKeeper and the admin client that no generated trial can take. */
import { type Entry, inFile, LIBRARY, OUTSIDE } from "./entry.ts";

/** Matches the first way through an `if` whose line contains one of the texts. */
const ifTrue = (...texts: string[]): RegExp => conditions(texts, true);
const ifFalse = (...texts: string[]): RegExp => conditions(texts, false);

function conditions(texts: readonly string[], way: boolean): RegExp {
  const escaped = texts.map((text) => text.replace(/[.*+?^${}()|[\]\\]/g, "\\$&"));
  return new RegExp(`(${escaped.join("|")}).*\\(never ${way}\\)$`);
}

function because(reason: string, ...places: (readonly [path: string, text: RegExp])[]): Entry[] {
  return places.map(([path, text]) => inFile(path, reason, text));
}

export const OF_SERVERS: readonly Entry[] = [
  ...because(
    "only a variant decides this way",
    ["zookeeper/client-connection.ts", ifTrue("asksForKnownSession")],
    ["zookeeper/follower.ts", ifTrue("appliesProposals")],
    ["zookeeper/follower.ts", ifFalse("isOfHistory")],
    ["zookeeper/database.ts", ifTrue("(!rebuildsTree)")],
    ["zookeeper/database.ts", ifFalse("(replacesLog)")],
    ["kafka/log/log.ts", ifTrue("endsBehindWritten")],
    ["kafka/log/log-manager.ts", ifTrue("(end < log.logEndOffset)")],
    ["kafka/replica/partition.ts", ifTrue("(end < this.log.logEndOffset)")],
    ["kafka/replica/fetch-handler.ts", /^partition\.replica\(replicaId\) :|\(counted !.*true\)$/],
    ["kafka/replica/fetcher-range.ts", ifTrue('=== "never"')],
    ["kafka/replica/replica-manager.ts", ifTrue("stepsDown")],
    ["kafka/broker/alter-partition-manager.ts", ifTrue("repeatsProposals")],
    ["kafka/broker/kraft/metadata-publisher.ts", ifTrue("!removesFirst")],
    ["kafka/controller/controller.ts", /^"put"\]|^if \(clears\).*false\)$/],
    ["kafka/controller/failover.ts", ifFalse("handlesWatch")],
    ["kafka/quorum/replication.ts", ifFalse("flushesFetched")],
    ["kafka/quorum-controller/broker-control.ts", ifFalse("countsHeartbeat")],
  ),
  ...because(
    OUTSIDE,
    ["kafka/broker/admin-apis.ts", /^case "(DescribeTopicP|DescribeQuorum|\w+Voter|Unregister)/],
    ["kafka/broker/admin-apis.ts", ifFalse("(request.timeoutMs > 0)")],
    ["kafka/broker/kraft/kraft-apis.ts", /^\[\.\.\.this\.#image\(\)\.brokers/],
    ["kafka/broker/cluster-descriptions.ts", /^\{ isFenced/],
    ["kafka/broker/transaction-apis.ts", ifTrue('key === ""', "markers.length === 0")],
    ["kafka/broker/group-apis.ts", ifTrue('key === ""')],
    [
      "kafka/quorum-controller/topic-control.ts",
      /^topicId !== topic\?|topicId !== topic\?.*true\)$/,
    ],
    ["kafka/quorum/voter-changes.ts", ifTrue("!quorum.options.voters.some")],
  ),
  ...because("only the wire protocol of a served cluster or an application calls this", [
    "kafka/topic-settings.ts",
    /SETTING_KIND\[|REMOVED_IN_4|1_048_576/,
  ]),
  ...because(OUTSIDE, [
    "kafka/replica/log-dirs.ts",
    /^ErrorCode\.(REPLICA_NOT|(NONE : ErrorCode\.)?UNSUPPORTED)|log === undefined.*false\)$/,
  ]),
  ...because(LIBRARY, ["clients/admin/admin-transport.ts", ifTrue("(this.#closed)")]),
  ...because("a counter would have to pass 2^31", [
    "protocol/fetch-session-handler.ts",
    /^1 : epoch \+ 1/,
  ]),
  ...because("a broker keeps its rack for as long as it is registered", [
    "kafka/controller/broker-changes.ts",
    /=== info\.rack.*false\)$|^if \(changed\).*true\)$/,
  ]),
  ...because(
    "a connection delivers its own messages in order, and none after it was closed",
    ["protocol/broker-connection.ts", ifTrue("connection !== this.#c", "!== frame.correlationId")],
    ["protocol/broker-connection.ts", ifFalse("connection === this.#c")],
    ["kafka/quorum/controller-link.ts", ifTrue("connection !== this.#c")],
    ["kafka/quorum/controller-link.ts", ifFalse("connection === this.#c")],
    ["zookeeper/client.ts", ifTrue("call.cxid !== cxid")],
  ),
  ...because(
    "no node of the model sends such a message",
    ["kafka/broker/client-connection.ts", ifTrue("(frame.response)")],
    ["kafka/quorum/controller-listener.ts", ifTrue("(frame.response)")],
    ["kafka/broker/kraft/kraft-apis.ts", /^default:/],
    ["kafka/quorum/elections.ts", ifTrue("request.clusterId")],
    ["kafka/controller/isr-changes.ts", ifTrue("recoveringMany || relapse")],
    [
      "kafka/controller/isr-changes.ts",
      /^(newIsr\.length > 1|current\.leaderRecoveryState === RECOVERED);/,
    ],
    [
      "kafka/quorum-controller/partition-control.ts",
      /^(newIsr\.length > 1 \|\| )?partition\.leaderRecoveryState === RECOVERED\)\)/,
    ],
    ["zookeeper/client-connection.ts", ifTrue("request.password")],
    ["zookeeper/client-messages.ts", /^case "createSession":$/],
    ["zookeeper/data-tree.ts", /^case "multi"/],
  ),
  ...because(
    "the model writes only well-formed records",
    ["protocol/transaction-marker.ts", /^""\)/],
    ["protocol/consumer-protocol.ts", /^""\)?;/],
    ["kafka/zookeeper/znodes.ts", /^"", partitions/],
  ),
  ...because(
    "the quorum would first have to violate its own safety",
    ["kafka/quorum/quorum-state.ts", ifTrue('"two leaders"')],
    ["kafka/quorum/transitions.ts", ifTrue("own.leaderId !== leaderId")],
    ["kafka/quorum/metadata-log.ts", ifTrue("batch.baseOffset !== this.#endOffset")],
  ),
  ...because(
    "a metadata record refers only to a broker or a topic that exists",
    [
      "kafka/metadata/image.ts",
      ifTrue(
        "(broker === undefined) return;",
        "(topic === undefined) return;",
        "before === undefined) return;",
      ),
    ],
    ["kafka/metadata/image.ts", /^\[\] : \[topicId\]/],
  ),
  ...because(
    "the model has a bug if this is thrown or reached",
    ["kafka/broker/admin-apis.ts", /^default:|instanceof ZooKeeperFailure.*true\)$/],
    ["kafka/broker/topic-creation.ts", ifTrue("instanceof ZooKeeperFailure")],
    ["kafka/controller/controller.ts", ifTrue("!(error instanceof ZooKeeperFailure)")],
    ["kafka/controller/assignment.ts", ifTrue("throw new RangeError")],
    ["kafka/quorum/peers.ts", ifTrue("throw new RangeError")],
    ["kafka/quorum-controller/reassignment-control.ts", ifTrue("instanceof ControllerFault")],
  ),
  ...because(
    "only tests leave this argument out",
    ["kafka/log/leader-epoch-cache.ts", /^(\[\]|\(\) => \{\}),$/],
    ["kafka/log/flusher.ts", /^LOG,/],
    ["kafka/log/log.ts", /^CLIENT\)/],
    ["kafka/broker/client-connection.ts", /^\(\) => \{\},/],
    ["zookeeper/data-tree.ts", /^zxid\): Snapshot/],
  ),
  ...because(
    "the type allows a missing value where there always is one",
    ["kafka/log/loader.ts", /^0, logEndOffset/],
    ["kafka/log/log-manager.ts", /^-1, \.\.\.others/],
    ["kafka/broker/topic-validation.ts", /^0\) \?\? lists/],
    ["kafka/broker/topic-creation.ts", /^(\[\]|0\));$/],
    ["kafka/controller/election.ts", /^current\.version \+ 1/],
    ["kafka/controller/partition-state-machine.ts", /^\{\}\)\["unclean/],
    ["kafka/quorum/positions.ts", /^-1;/],
    ["kafka/quorum-controller/partition-change.ts", /^NO_LEADER;/],
    ["kafka/quorum-controller/partition-control.ts", /^1;/],
    ["kafka/quorum-controller/broker-control.ts", /^(next\) : next|true);/],
    ["kafka/quorum-controller/topic-control.ts", /^(1|\[\]\));/],
    ["kafka/zookeeper/admin-store.ts", /^ZkCode\.NONODE;/],
    ["kafka/zookeeper/store.ts", /^"", version/],
    ["protocol/broker-connection.ts", /^\[\];/],
    ["zookeeper/client-connection.ts", /^\[\];/],
    ["clients/admin/admin-transport.ts", /^\{ errorCode: ErrorCode\.UNKNOWN/],
    ["clients/admin/group-admin.ts", /^\{ errorCode: ErrorCode\.UNKNOWN/],
    ["clients/admin/transaction-admin.ts", /^\[\];/],
    ["clients/admin/admin.ts", /^-1;/],
  ),
];
