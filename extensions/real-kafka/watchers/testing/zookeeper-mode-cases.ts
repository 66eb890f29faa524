/** Wrong writes of a controller in ZooKeeper mode. See `wrong-data.ts`. */

import { ErrorCode } from "../../../../src/protocol/errors.ts";
import { replicaDeletion, updateMetadata } from "./encodings.ts";
import { create, fenced, ScriptedEnsemble, setData } from "./scripted-ensemble.ts";
import { Replica } from "./scripted-servers.ts";

const scenario = { kafka: "3.9", cluster: { zookeeper: 1 } };
const STATE = "/brokers/topics/orders/partitions/0/state";

/** Makes the only server lead. The result commits a write of a znode, which version 0 creates. */
function serve(kafka) {
  const ensemble = new ScriptedEnsemble(kafka);
  return (path, data, version) =>
    ensemble.commit(
      version === 0
        ? create(path, JSON.stringify(data))
        : setData(path, JSON.stringify(data), version),
    );
}

function stateOf(controllerEpoch, leader, leaderEpoch, isr) {
  return { controller_epoch: controllerEpoch, leader, version: 1, leader_epoch: leaderEpoch, isr };
}

export const ZOOKEEPER_MODE_CASES = [
  ...[
    ["adds a dead broker to the ISR", [1], stateOf(1, 1, 0, [1, 2])],
    ["elects a dead broker", [1, 2], stateOf(1, 2, 1, [2])],
  ].map(([flaw, isr, next]) => ({
    checks: ["ControllerTracksLiveBrokers"],
    flaw: `the controller ${flaw}`,
    scenario,
    play(kafka, isWrong) {
      const ensemble = new ScriptedEnsemble(kafka);
      const [{ watcher, node }] = kafka.brokers;
      ensemble.commit(create(STATE, JSON.stringify(stateOf(1, 1, 0, isr))));
      watcher.heard(updateMetadata(isWrong ? [1, 3] : [1, 2]), { node: node.id });
      ensemble.commit(fenced(setData(STATE, JSON.stringify(next), 1)));
    },
  })),
  ...[
    ["keeps a replica that is deleted in its leader epoch", 3, ErrorCode.FENCED_LEADER_EPOCH],
    ["deletes a replica for an older leader epoch", 2, ErrorCode.NONE],
  ].map(([flaw, leaderEpoch, errorCode]) => ({
    checks: ["ControlRequestsFenced"],
    flaw: `a broker ${flaw}`,
    scenario,
    play({ brokers: [, broker] }, isWrong) {
      const fitting = errorCode === ErrorCode.NONE ? leaderEpoch : leaderEpoch + 1;
      new Replica(broker, "orders").set({ leaderEpoch: isWrong ? 3 : fitting });
      const { request, response } = replicaDeletion("orders", leaderEpoch, errorCode);
      broker.watcher.served(request);
      broker.watcher.served(response, request);
    },
  })),
  {
    checks: ["ControllerFencing"],
    flaw: "a deposed controller writes a partition's state",
    scenario,
    play(kafka, isWrong) {
      const write = serve(kafka);
      write("/controller_epoch", 1, 0);
      write("/controller_epoch", 2, 1);
      write(STATE, stateOf(isWrong ? 1 : 2, 1, 0, [1, 2]), 0);
    },
  },
  {
    checks: ["LeaderFromIsr", "LeaderInIsr"],
    flaw: "a state znode names a leader outside the ISR",
    scenario,
    play(kafka, isWrong) {
      const write = serve(kafka);
      write(STATE, stateOf(1, 1, 0, [1, 2]), 0);
      write(STATE, stateOf(1, isWrong ? 3 : 2, 1, [1, 2]), 1);
    },
  },
  {
    checks: ["ControllerEpochMonotonic"],
    flaw: "two brokers are the controller in one epoch",
    scenario,
    play({ brokers }, isWrong) {
      brokers[0].turn("controller 1 1");
      brokers[1].turn(`controller 2 ${isWrong ? 1 : 2}`);
    },
  },
];
