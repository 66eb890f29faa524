/**
 * The two errors that can abort a flow that uses ZooKeeper.
 *
 * Like Kafka's exceptions, they end a whole controller event or startup attempt. The caller of
 * every such flow catches them.
 */
import type { ZkCode } from "../../zookeeper/txn.ts";

/** A request returned a code that its caller cannot handle, usually SESSIONEXPIRED [ZK-3]. */
export class ZooKeeperFailure extends Error {
  readonly code: ZkCode;
  constructor(code: ZkCode, what: string) {
    super(`${what}: ZooKeeper answered ${code}`);
    this.name = "ZooKeeperFailure";
    this.code = code;
  }
}

/** The epoch check of a fenced write failed: another controller was elected [ZK-4]. */
export class ControllerMoved extends Error {
  constructor() {
    super("another controller was elected");
    this.name = "ControllerMoved";
  }
}
