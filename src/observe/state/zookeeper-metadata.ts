/**
 * Translates committed ZooKeeper transactions into calls to metadata.ts. Callers may implement only
 * the methods they need.
 */
import {
  ALL_BROKERS_NODE,
  BROKER_CONFIGS,
  BROKER_IDS,
  CONFIG_CHANGES,
  CONTROLLER,
  CONTROLLER_EPOCH,
  DELETE_TOPICS,
  TOPIC_CONFIGS,
  TOPICS,
} from "../../model/kafka/zookeeper/paths.ts";
import {
  decodeConfig,
  decodeConfigChange,
  decodeController,
  decodePartitionState,
  decodeTopic,
} from "../../model/kafka/zookeeper/znodes.ts";
import type { Txn } from "../../model/zookeeper/txn.ts";
import type { Micros } from "../../sim/index.ts";
import type { Commit, Metadata } from "./metadata.ts";
import type { RestoredZnode } from "./restored-znodes.ts";
import { checkedVersion, eachZnodeWrite } from "./znodes.ts";

interface Content {
  readonly data: string;
  readonly version: number;
}

export function readTxn(txn: Txn, at: Micros, metadata: Partial<Metadata>): void {
  const commit = { at, fenced: checkedVersion(txn) !== null, restored: false };
  eachZnodeWrite(txn, (write) => {
    read(write.path, write.op === "delete" ? null : write, commit, metadata);
  });
}

/** Visits each write of a topic's config znode, and each notification about one. */
export function eachConfigWrite(
  txn: Txn,
  visit: (topic: string, isUpdate: boolean, isNotification: boolean) => void,
): void {
  eachZnodeWrite(txn, (write) => {
    const isNotification = write.op === "create" && write.path.startsWith(`${CONFIG_CHANGES}/`);
    const topic = isNotification ? notifiedTopic(write) : configuredTopic(write.path);
    if (topic !== null) visit(topic, write.op === "setData", isNotification);
  });
}

/** Returns the topic whose settings a znode holds, if any. */
export function configuredTopic(path: string): string | null {
  return path.startsWith(`${TOPIC_CONFIGS}/`) ? path.slice(TOPIC_CONFIGS.length + 1) : null;
}

/** Returns the settings in the data of a config znode. */
export const overridesIn: typeof decodeConfig = decodeConfig;

/** Returns the topic for which a znode is a change notification, if any. */
export function notifiedTopic({
  path,
  data,
}: {
  readonly path: string;
  readonly data: string;
}): string | null {
  if (!path.startsWith(`${CONFIG_CHANGES}/`) || data === "") return null;
  return configuredTopic(`/config/${decodeConfigChange(data)}`);
}

/** Reports assignments first, because partition states are checked against them. */
export function readRestored(
  restored: readonly RestoredZnode[],
  at: Micros,
  metadata: Partial<Metadata>,
): void {
  const commit = { at, fenced: false, restored: true };
  for (const states of [false, true]) {
    for (const { path, znode } of restored) {
      if (path.endsWith("/state") === states) read(path, znode, commit, metadata);
    }
  }
}

function read(
  path: string,
  znode: Content | null,
  commit: Commit,
  metadata: Partial<Metadata>,
): void {
  const [, root, kind, name, , partition, leaf, ...more] = path.split("/");
  const parent = `/${root}/${kind}`;
  if (path === CONTROLLER) {
    metadata.controller?.(znode === null ? null : decodeController(znode.data), commit);
  } else if (path === CONTROLLER_EPOCH) {
    metadata.controllerEpoch?.(znode === null ? null : Number(znode.data), commit);
  } else if (name === undefined || more.length > 0) return;
  else if (parent === BROKER_IDS) metadata.broker?.(Number(name), znode !== null, commit);
  else if (parent === DELETE_TOPICS) metadata.deletion?.(name, znode !== null);
  else if (parent === TOPIC_CONFIGS || parent === BROKER_CONFIGS) {
    const type = parent === TOPIC_CONFIGS ? "topic" : "broker";
    const overrides = znode?.data ? decodeConfig(znode.data) : null;
    metadata.settings?.({ type, name: name === ALL_BROKERS_NODE ? "" : name }, overrides);
  } else if (parent !== TOPICS) return;
  else if (partition === undefined) {
    if (path !== `${TOPICS}/${name}`) return;
    metadata.topic?.(name, znode === null ? null : decodeTopic(znode.data), commit);
  } else if (leaf === "state") {
    const state = znode === null ? null : decodePartitionState(znode.data, znode.version);
    metadata.state?.(name, Number(partition), state, commit);
  }
}
