import { describe, expect, test } from "vitest";
import type { Observation, SimNode } from "../../../src/sim/index.ts";
import { World } from "../../../src/sim/index.ts";
import { FailureWatcher } from "./failure-watcher.ts";

const TRACE = [
  "java.lang.RuntimeException: wrapped",
  "\tat kafka.server.Outer.run(Outer.scala:1)",
  "Caused by: java.lang.IllegalStateException: no log",
  "\tat java.base/java.util.Objects.requireNonNull(Objects.java:2)",
  "\tat kafka.cluster.Partition.a(Partition.scala:3)",
  "\tat org.apache.kafka.Log.b(Log.java:4) ~[kafka.jar:?]",
  "\tat kafka.cluster.Partition.c(Partition.scala:5)",
  "\tat kafka.cluster.Partition.d(Partition.scala:6)",
  "\t... 3 more",
];
const CAUSE =
  "java.lang.IllegalStateException: no log at kafka.cluster.Partition.a(Partition.scala:3) " +
  "at org.apache.kafka.Log.b(Log.java:4) at kafka.cluster.Partition.c(Partition.scala:5)";

function cluster(controllers = 3) {
  const world = new World({ seed: "1" });
  const found: string[] = [];
  const watcher = new FailureWatcher(world, ({ observed }) => found.push(observed));
  const add = (name: string, group: SimNode["group"]) =>
    world.addNode({ name, group, factory: () => ({ shutdown() {} }) });
  const [b1, b2, ctl1] = [add("b1", "broker"), add("b2", "broker"), add("ctl1", "controller")];
  for (let i = 2; i <= controllers; i++) add(`ctl${i}`, "controller");
  for (const node of world.nodes) world.start(node);
  const observe = (observation: Observation & Record<string, unknown>, node: SimNode) =>
    world.observe(observation, node.id);
  return {
    ...{ world, watcher, found, b1, b2, ctl1 },
    log(node: SimNode, ...lines: string[]) {
      for (const line of lines) watcher.logged(node, line);
    },
    inject: (kind: string, node: SimNode) =>
      observe({ kind: "FaultStarted", fault: { kind }, targets: [node.name] }, node),
    loseData: (node: SimNode) =>
      observe({ kind: "NodePoweredOff", losses: [{ path: "0.log" }] }, node),
    /** Makes the nodes exit, and returns the names of those that are reported. */
    exit(...nodes: SimNode[]) {
      for (const node of nodes) watcher.exited(node, 1, null);
      return found.splice(0).map((observed) => observed.split(" ")[0]);
    },
  };
}

describe("a failure", () => {
  test.each([
    ["ProcessTerminatingFaultHandler", "had a fatal fault"],
    ["KafkaScheduler", "had an uncaught exception"],
  ])("is reported with its root cause and first Kafka frames: %s", (logger, what) => {
    const message = "any wording";
    const { watcher, found, log, b1 } = cluster();
    log(b1, `ERROR ${logger} ${message}`, ...TRACE, "WARN other", "java.io.IOException: unrelated");
    watcher.turnEnded(b1);
    watcher.exited(b1, 143, null);
    expect(found[0]).toBe(`b1 ${what}: ${message}: ${CAUSE}`);
  });

  test("is reported for an unopened acceptor, unless the broker has failed to start", () => {
    const { watcher, log, b1, b2 } = cluster();
    const acceptor = [
      'ERROR DataPlaneAcceptor Cannot invoke "close()" because "kafka.network.Acceptor.serverChannel()" is null',
      "java.lang.NullPointerException: Cannot invoke",
    ];
    log(b1, ...acceptor);
    log(b2, "ERROR KafkaServer Fatal error during KafkaServer startup.", ...acceptor);
    expect([watcher.turnEnded(b1), watcher.turnEnded(b2)]).toEqual([true, false]);
    log(b2, "ERROR Other failed", "java.lang.NullPointerException: another one");
    expect(watcher.turnEnded(b2)).toBe(true);
  });

  test("is reported for a directory assignment, unless its move has already ended", () => {
    const { watcher, log, b1, b2 } = cluster();
    const error = "ERROR AssignmentsManager handleResponse: unexpected callback exception";
    const ended =
      '"PromotionState.withAssignment()" because "ConcurrentHashMap.get(Object)" is null';
    log(b1, error, "java.lang.NullPointerException: another one");
    log(b2, error, `java.lang.NullPointerException: Cannot invoke ${ended}`);
    expect([watcher.turnEnded(b1), watcher.turnEnded(b2)]).toEqual([true, false]);
  });

  test("is reported for a broker that gives up on ZooKeeper, except in its first boot", () => {
    const { world, log, exit, b1, b2 } = cluster();
    const failure = (exception: string) => [
      "ERROR KafkaServer Fatal error during KafkaServer startup.",
      `kafka.zookeeper.${exception}`,
    ];
    const timeout = failure("ZooKeeperClientTimeoutException: Timed out waiting for connection");
    log(b1, ...timeout);
    log(b2, ...failure("ZooKeeperClientAuthFailedException: Auth failed"));
    expect(exit(b1, b2)).toEqual(["b2"]);
    world.kill(b1);
    world.start(b1);
    log(b1, ...timeout);
    expect(exit(b1)).toEqual(["b1"]);
  });

  test("is reported for a dead thread, with the exception that is logged in the same turn", () => {
    const { watcher, found, log, b1, b2 } = cluster();
    for (const node of [b1, b2]) watcher.reported(node, { kind: "died", thread: "reaper" });
    log(b1, `Exception in thread "reaper" ${TRACE[0]}`, ...TRACE.slice(1));
    for (const node of [b1, b2]) watcher.turnEnded(node);
    expect(found).toEqual([
      `b1 lost the thread reaper: Exception in thread "reaper": ${CAUSE}`,
      "b2 lost the thread reaper",
    ]);
  });

  test("is reported for an uncleanable partition, which Kafka logs only as a warning", () => {
    const { watcher, found, log, b1 } = cluster();
    watcher.reported(b1, { kind: "uncleanable" });
    log(b1, "WARN LogCleaner gave up", ...TRACE);
    watcher.turnEnded(b1);
    expect(found).toEqual([`b1 marked a partition as uncleanable: gave up: ${CAUSE}`]);
  });

  test.each([
    ["Kafka scheduler is not running.", 0],
    ["no log", 1],
  ])("of the cleaner after a failed start is excused only by the shutdown: %s", (reason, count) => {
    const { watcher, found, log, b1 } = cluster();
    log(b1, "ERROR KafkaServer Fatal error during KafkaServer startup");
    watcher.reported(b1, { kind: "uncleanable" });
    log(b1, "WARN LogCleaner gave up", `java.lang.IllegalStateException: ${reason}`, TRACE[1]);
    watcher.turnEnded(b1);
    expect(found).toHaveLength(count);
  });

  test("is reported for an exception that only a bug throws, except during a shutdown", () => {
    const { world, watcher, found, log, b1, b2 } = cluster();
    world.stop(b2);
    for (const node of [b1, b2]) {
      log(node, "ERROR KafkaApis oops", "java.lang.NullPointerException: no log");
      watcher.turnEnded(node);
    }
    expect(found).toEqual([
      "b1 had an unexpected exception: oops: java.lang.NullPointerException: no log",
    ]);
  });

  test("is reported once if the process halts because of it", () => {
    const { log, exit, ctl1 } = cluster();
    log(ctl1, "ERROR ProcessTerminatingFaultHandler Encountered fatal fault: replay", ...TRACE);
    expect(exit(ctl1)).toEqual(["ctl1"]);
  });

  test("is not an error that Kafka handles", () => {
    const { watcher, found, log, b1 } = cluster();
    log(b1, "ERROR [ReplicaManager broker=1] Error processing append", ...TRACE);
    watcher.turnEnded(b1);
    expect(found).toEqual([]);
  });
});

describe("an exit", () => {
  test("is reported with the error that caused it, whatever its code", () => {
    const { watcher, found, log, b1, b2 } = cluster();
    log(b1, "ERROR Kafka$ Exiting Kafka.", ...TRACE, "ERROR BrokerServer Error during shutdown");
    watcher.exited(b1, 1, null);
    watcher.exited(b2, 0, null);
    expect(found).toEqual([
      `b1 exited with code 1; it logged: Exiting Kafka: ${CAUSE}`,
      "b2 exited with code 0; it logged no error",
    ]);
  });

  test("is expected after SIGTERM, but not in the next incarnation", () => {
    const { world, exit, b1 } = cluster();
    world.stop(b1);
    expect(exit(b1)).toEqual([]);
    world.kill(b1);
    world.start(b1);
    expect(exit(b1)).toEqual(["b1"]);
  });

  test("is explained by a full disk only on that node and in that incarnation", () => {
    const { world, log, inject, exit, b1, b2 } = cluster();
    inject("disk-full", b1);
    log(b1, "ERROR Error while appending", "java.io.IOException: No space left on device");
    expect(exit(b1, b2)).toEqual(["b2"]);
    world.kill(b1);
    world.start(b1);
    expect(exit(b1)).toEqual(["b1"]);
  });

  test("is explained by a ZooKeeper session or a failed registration only after a fault", () => {
    const { log, inject, exit, b1, b2, ctl1 } = cluster();
    log(b1, "ERROR Exiting", "org.apache.zookeeper.KeeperException$NodeExistsException: exists");
    log(b2, "ERROR Shutting down because we were unable to register with the controller quorum.");
    expect(exit(b1, b2)).toEqual(["b1", "b2"]);
    inject("kill", b1);
    expect(exit(b1, b2, ctl1)).toEqual(["ctl1"]);
  });

  test("is explained by corruption of the node's own files or of the metadata", () => {
    const { inject, exit, b1, b2, ctl1 } = cluster();
    inject("bit-rot", b1);
    expect(exit(b1, b2, ctl1)).toEqual(["b2", "ctl1"]);
    inject("wipe-disk", b1);
    expect(exit(b1)).toEqual(["b1"]);
    inject("wipe-disk", ctl1);
    expect(exit(b1, b2, ctl1)).toEqual([]);
  });

  test("is explained by power loss only if the disk ignored fsync", () => {
    const { inject, loseData, exit, b1, ctl1 } = cluster();
    inject("power-off", b1);
    for (const node of [b1, ctl1]) loseData(node);
    inject("lying-fsync", b1);
    expect(exit(b1, ctl1)).toEqual(["b1", "ctl1"]);
    loseData(b1);
    expect(exit(b1, ctl1)).toEqual(["ctl1"]);
  });

  test("is explained if the only controller lost unsynced metadata", () => {
    const { inject, loseData, exit, b1, ctl1 } = cluster(1);
    inject("power-off", ctl1);
    loseData(ctl1);
    expect(exit(b1)).toEqual([]);
  });
});

test("a crash of the JVM is not blamed on Kafka, but an earlier failure is", () => {
  const { watcher, found, log, b1, b2 } = cluster();
  log(b2, "ERROR ProcessTerminatingFaultHandler Encountered fatal fault: replay");
  for (const node of [b1, b2]) watcher.exited(node, 134, "the JVM crashed: SIGSEGV");
  expect(found).toEqual(["b2 had a fatal fault: Encountered fatal fault: replay"]);
});

test("UNKNOWN_SERVER_ERROR is reported unless a disk fault or a shutdown explains it", () => {
  const { world, watcher, found, log, inject, b1, b2, ctl1 } = cluster();
  inject("bit-rot", b2);
  world.stop(ctl1);
  log(b1, "ERROR ReplicaManager Error processing append", ...TRACE);
  for (const node of [b1, b2, ctl1]) watcher.sentServerError(node, "Produce");
  expect(found).toEqual([
    `b1 responded to Produce with UNKNOWN_SERVER_ERROR; its last error was: Error processing append: ${CAUSE}`,
  ]);
});

test.each([
  ["CreatePartitions", 0],
  ["DeleteTopics", 1],
])("a failed %s is judged by its own error, although another one follows", (api, count) => {
  const { watcher, found, log, inject, b1 } = cluster();
  inject("pause", b1);
  log(
    b1,
    "ERROR KafkaApis Unexpected error handling request RequestHeader(apiKey=CREATE_PARTITIONS)",
    "org.apache.zookeeper.KeeperException$SessionExpiredException: Session expired",
    "ERROR RequestSendThread Controller 1 fails to send a request",
    "java.lang.InterruptedException",
  );
  watcher.sentServerError(b1, api);
  expect(found).toHaveLength(count);
});

test.each(["WARN", "ERROR"])(
  "a failed assertion is reported once if it is logged as %s",
  (level) => {
    const { watcher, found, log, b1 } = cluster();
    const frame = "at kafka.Log.a(Log.java:1)";
    const wrapper = "java.lang.RuntimeException: java.lang.AssertionError";
    log(b1, `${level} Retrying`, wrapper, "Caused by: java.lang.AssertionError", `\t${frame}`);
    watcher.turnEnded(b1);
    expect(found).toEqual([`b1 failed an assertion: Retrying: java.lang.AssertionError ${frame}`]);
  },
);

test.each([
  ["org.apache.kafka.common.errors.NotControllerException", true, []],
  ["org.apache.kafka.common.errors.NotControllerException", false, ["ctl1"]],
  ["java.lang.IllegalStateException", true, ["ctl1"]],
])("a migration's copy is aborted by %s (after a fault: %s)", (exception, hasFault, reported) => {
  const { ctl1, log, inject, exit } = cluster();
  if (hasFault) inject("pause", ctl1);
  log(ctl1, "ERROR KRaftMigrationDriver Aborting the metadata migration", exception);
  log(
    ctl1,
    "ERROR ProcessTerminatingFaultHandler Encountered fatal fault: Aborting the ZK migration",
  );
  expect(exit(ctl1)).toEqual(reported);
});
