/** Emits what the known bugs of a rollout need to know about a real KRaft controller. */
import { ZkCode } from "../../../src/model/zookeeper/txn.ts";
import {
  MIGRATION_ZNODE,
  type MigrationWriteFailed,
  type RolloutEvent,
} from "../../../src/observe/rollout.ts";
import type { ProcessContext } from "../../../src/sim/index.ts";
import type { ZooKeeperListener, ZooKeeperRequest } from "../network/zookeeper-traffic.ts";
import type { Watcher } from "../nodes/real-machine.ts";

/** The request never leaves the process, so only its log shows this. */
const REGISTRATION_TIMED_OUT = /ControllerRegistrationManager .*channel manager timed out/;
const SESSION_EXPIRED = /^WARN ClientCnxn Unable to reconnect .* has expired/;

/** The version of /migration that a request expects, or null unless it writes that znode. */
function versionOfWrite(request: ZooKeeperRequest): number | null {
  return request.path === MIGRATION_ZNODE && "version" in request ? request.version : null;
}

/** Extends a controller's watcher. */
export function withRolloutEvents(
  watcher: Watcher,
  controller: number,
  release: () => string,
): Watcher {
  let process: ProcessContext | null = null;
  const observe = (event: RolloutEvent): void => process?.observeStep(event);
  const failed = (version: number, reason: MigrationWriteFailed["reason"]): void =>
    observe({ kind: "MigrationWriteFailed", controller, version, reason });
  return {
    ...watcher,
    started(context) {
      process = context;
      watcher.started(context);
      observe({ kind: "ControllerDeployed", controller, release: release() });
    },
    logged(line) {
      watcher.logged?.(line);
      if (SESSION_EXPIRED.test(line)) observe({ kind: "MigrationSessionExpired", controller });
      if (REGISTRATION_TIMED_OUT.test(line))
        observe({ kind: "ControllerRegistrationTimedOut", controller });
    },
    zooKeeper(): ZooKeeperListener {
      let last: number | null = null;
      return {
        sent(request) {
          last = versionOfWrite(request) ?? last;
        },
        completed(request, code) {
          if (request.op === "getData" && request.path === MIGRATION_ZNODE)
            observe({ kind: "MigrationStateRead" });
          const version = versionOfWrite(request);
          if (version !== null && code === ZkCode.BADVERSION) failed(version, "bad-version");
        },
        // The client can give up on a connection without reading a response that has just arrived.
        disconnected() {
          if (last !== null) failed(last, "connection-loss");
        },
      };
    },
  };
}
