/**
 * The controller election protocol over `/controller` and `/controller_epoch` [CTL-3]. What the
 * winner does next is in failover.ts.
 */
import type { Flow } from "../../../sim/index.ts";

import { ZkCode } from "../../zookeeper/txn.ts";
import { multiCode } from "../zookeeper/access.ts";
import { ControllerMoved, ZooKeeperFailure } from "../zookeeper/failures.ts";
import { CONTROLLER, CONTROLLER_EPOCH } from "../zookeeper/paths.ts";
import { type ClusterStore, createPersistent, expectCode } from "../zookeeper/store.ts";
import { encodeController } from "../zookeeper/znodes.ts";
import type { ControllerDecisions } from "./decisions.ts";

/** The epoch won, and the znode version that fences the winner's writes [ZK-4]. */
export interface ControllerEpoch {
  readonly epoch: number;
  readonly epochVersion: number;
}

/**
 * Tries to become the controller. Throws ControllerMoved if another broker won, and
 * ZooKeeperFailure on any other error.
 */
export function* runForController(
  store: ClusterStore,
  brokerId: number,
  timestampMs: number,
  decisions: ControllerDecisions,
): Flow<ControllerEpoch> {
  const current = yield* epochNode(store);
  const raised = decisions.nextControllerEpoch(current.epoch);
  const response = yield* store.access.request({
    op: "multi",
    ops: [
      {
        op: "create",
        path: CONTROLLER,
        data: encodeController(brokerId, timestampMs),
        mode: "ephemeral",
      },
      { op: "setData", path: CONTROLLER_EPOCH, data: String(raised), version: current.version },
    ],
  });
  const code = multiCode(response);
  if (code === ZkCode.OK) {
    const version = response.results[1]?.stat?.version ?? current.version + 1;
    return { epoch: raised, epochVersion: version };
  }
  if (code !== ZkCode.NODEEXISTS && code !== ZkCode.BADVERSION) {
    throw new ZooKeeperFailure(code, "controller election");
  }
  // This broker may have won with a write whose response was lost.
  if (decisions.noticesElection() && (yield* store.controllerId()) === brokerId) {
    const stored = yield* store.controllerEpoch();
    if (stored !== null && stored.epoch === raised) {
      return { epoch: raised, epochVersion: stored.version };
    }
  }
  throw new ControllerMoved();
}

/** Reads the value and version of `/controller_epoch`, creating it with value 0 if absent. */
function* epochNode(store: ClusterStore): Flow<{ epoch: number; version: number }> {
  for (;;) {
    const node = yield* store.controllerEpoch();
    if (node !== null) return node;
    const { code } = yield* store.access.request(createPersistent(CONTROLLER_EPOCH, "0"));
    expectCode(code, "create /controller_epoch", ZkCode.NODEEXISTS);
    if (code === ZkCode.OK) return { epoch: 0, version: 0 };
  }
}
