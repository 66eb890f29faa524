/** All decision points of brokers and controllers, with their default behavior. */
import { CONTROLLER } from "./controller/decisions.ts";
import { GROUPS } from "./coordinator/decisions.ts";
import { TRANSACTIONS } from "./coordinator/transaction/decisions.ts";
import { LOG } from "./log/decisions.ts";
import { QUORUM } from "./quorum/decisions.ts";
import { QUORUM_CONTROLLER } from "./quorum-controller/decisions.ts";
import { REPLICA } from "./replica/decisions.ts";

export const KAFKA = {
  log: LOG,
  replica: REPLICA,
  groups: GROUPS,
  transactions: TRANSACTIONS,
  /** With ZooKeeper. */
  controller: CONTROLLER,
  /** With KRaft. */
  quorum: QUORUM,
  quorumController: QUORUM_CONTROLLER,
};

export type KafkaDecisions = typeof KAFKA;
