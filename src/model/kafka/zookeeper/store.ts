/**
 * Typed reads and writes of Kafka's state in ZooKeeper, including the controller's fenced writes
 * [ZK-4].
 *
 * Every flow throws ZooKeeperFailure on an unexpected code, and fenced writes throw
 * ControllerMoved. Epoch version -1 skips the check, for writes that are not a controller's.
 */

import type { Flow } from "../../../sim/index.ts";
import type { MultiOp } from "../../zookeeper/client-api.ts";
import { ZkCode } from "../../zookeeper/txn.ts";
import type { TopicOverrides } from "../config.ts";
import type { ControllerDecisions } from "../controller/decisions.ts";
import type { ZkRequest, ZkResponse, ZooKeeperAccess } from "./access.ts";
import { ControllerMoved, ZooKeeperFailure } from "./failures.ts";
import * as paths from "./paths.ts";
import {
  decodeBroker,
  decodeConfig,
  decodeController,
  decodePartitionState,
  decodeTopic,
  encodeConfig,
  encodePartitionState,
  encodeTopic,
  type Leadership,
  type TopicNode,
  type TopicPartition,
} from "./znodes.ts";

/** A live broker's registration. `epoch` is the znode's czxid [ZK-10]. */
export interface BrokerInfo {
  readonly id: number;
  readonly epoch: number;
  readonly rack: string | null;
}

/** The result of reading or writing one partition's state. `state` is set only on success [ZK-32]. */
export interface PartitionStateResult {
  readonly code: ZkCode;
  readonly state: Leadership | null;
}

/** Throws unless `code` is OK or one of `others`. */
export function expectCode(code: ZkCode, what: string, ...others: readonly ZkCode[]): void {
  if (code !== ZkCode.OK && !others.includes(code)) throw new ZooKeeperFailure(code, what);
}

/** The config of a topic that is still being created, or that the queried server does not know yet. */
export const UNSET: TopicOverrides = Object.freeze({});

export class ClusterStore {
  readonly access: ZooKeeperAccess;
  readonly #decisions: ControllerDecisions;

  constructor(access: ZooKeeperAccess, decisions: ControllerDecisions) {
    this.access = access;
    this.#decisions = decisions;
    access.carriesOver = !decisions.endsWithSession();
  }

  // --- plumbing ---------------------------------------------------------------------------------

  /** Content and version of a znode; null if there is none. */
  *read(path: string): Flow<{ data: string; version: number; czxid: number } | null> {
    const response = yield* this.access.request({ op: "getData", path });
    expectCode(response.code, `read ${path}`, ZkCode.NONODE);
    if (response.code === ZkCode.NONODE || response.stat === null) return null;
    const { version, czxid } = response.stat;
    return { data: response.data ?? "", version, czxid };
  }

  /** Empty if the node does not exist. */
  *children(path: string): Flow<readonly string[]> {
    const response = yield* this.access.request({ op: "getChildren", path });
    expectCode(response.code, `list ${path}`, ZkCode.NONODE);
    return response.children;
  }

  /**
   * Sends a controller's writes. Each is a `multi` that first checks the version of
   * `/controller_epoch` from the controller's election [ZK-4].
   *
   * Losing the session does not stop a controller, because it finds out late and its client retries
   * in the next session:
   *
   * 1. Broker 1 is the controller in epoch 1. It decides on a write, and is paused.
   * 2. Its session expires. Broker 2 is elected, which sets `/controller_epoch` to 2.
   * 3. Broker 1 resumes, gets a new session, and sends the write. If broker 2 has not changed that
   *    znode, the znode's own version still matches.
   *
   * The check fails in the same transaction as the write, which prevents a deposed controller from
   * changing state behind the cache of its successor. See story `12-zombie-controller` and the
   * variant `unfenced-controller`.
   */
  *fenced(ops: readonly MultiOp[], epochVersion: number): Flow<ZkResponse[]> {
    const unfenced = epochVersion < 0 || !this.#decisions.fencesWrites();
    const requests = ops.map((op): ZkRequest => (unfenced ? op : withCheck(op, epochVersion)));
    const responses = yield* this.access.batch(requests);
    return unfenced ? responses : responses.map(secondResult);
  }

  // --- start ------------------------------------------------------------------------------------

  /** Creates any missing persistent paths that brokers expect [ZK-7]. */
  *createPersistentPaths(): Flow<void> {
    const responses = yield* this.access.batch(
      paths.PERSISTENT_PATHS.map((path): ZkRequest => createPersistent(path, "")),
    );
    for (const { code } of responses) expectCode(code, "persistent paths", ZkCode.NODEEXISTS);
  }

  // --- controller -------------------------------------------------------------------------------

  /**
   * Returns null if there is no controller. Sets a watch on `/controller` if a handler is
   * registered.
   */
  *controllerId(): Flow<number | null> {
    const node = yield* this.read(paths.CONTROLLER);
    return node === null ? null : decodeController(node.data);
  }

  /** Value and znode version; null before the first controller. */
  *controllerEpoch(): Flow<{ epoch: number; version: number } | null> {
    const node = yield* this.read(paths.CONTROLLER_EPOCH);
    return node === null ? null : { epoch: Number(node.data), version: node.version };
  }

  /** Creates the feature znode, with versioning enabled and no features [CTL-10.1]. */
  *createFeatures(): Flow<void> {
    if ((yield* this.read(paths.FEATURE)) !== null) return;
    const features = '{"features":{},"version":2,"status":1}';
    const created = yield* this.access.request(createPersistent(paths.FEATURE, features));
    expectCode(created.code, "features", ZkCode.NODEEXISTS);
  }

  /** Removes `/controller` unless another controller was elected since [CTL-3.6]. */
  *deleteController(epochVersion: number): Flow<void> {
    yield* this.fenced([{ op: "delete", path: paths.CONTROLLER, version: -1 }], epochVersion);
  }

  // --- brokers and topics -----------------------------------------------------------------------

  /** Registered brokers, ascending by id. */
  *brokers(): Flow<BrokerInfo[]> {
    const names = yield* this.children(paths.BROKER_IDS);
    // "| 0" keeps the ids as small integers in V8. An optimized map(Number) returns doubles, which
    // would deoptimize all code that holds a broker id and cost a third of a short trial.
    const ids = names.map((name) => Number(name) | 0).sort((a, b) => a - b);
    const responses = yield* this.access.batch(
      ids.map((id): ZkRequest => ({ op: "getData", path: paths.brokerPath(id) })),
    );
    const brokers: BrokerInfo[] = [];
    for (const [index, response] of responses.entries()) {
      expectCode(response.code, "read brokers", ZkCode.NONODE);
      if (response.stat === null || response.data === null) continue;
      const { rack } = decodeBroker(response.data);
      brokers.push({ id: ids[index] as number, epoch: response.stat.czxid, rack });
    }
    return brokers;
  }

  /** The contents of the topic znodes that exist, in the requested order. */
  *topicNodes(topics: readonly string[]): Flow<Map<string, TopicNode>> {
    const responses = yield* this.access.batch(
      topics.map((topic): ZkRequest => ({ op: "getData", path: paths.topicPath(topic) })),
    );
    const nodes = new Map<string, TopicNode>();
    for (const [index, response] of responses.entries()) {
      expectCode(response.code, "read topics", ZkCode.NONODE);
      if (response.data === null) continue;
      nodes.set(topics[index] as string, decodeTopic(response.data));
    }
    return nodes;
  }

  /** Creates the topic znode. Returns false if it already exists. */
  *createTopic(topic: string, node: TopicNode): Flow<boolean> {
    const response = yield* this.access.request(
      createPersistent(paths.topicPath(topic), encodeTopic(node)),
    );
    expectCode(response.code, `create topic ${topic}`, ZkCode.NODEEXISTS);
    return response.code === ZkCode.OK;
  }

  // --- partition states -------------------------------------------------------------------------

  *partitionStates(partitions: readonly TopicPartition[]): Flow<PartitionStateResult[]> {
    const responses = yield* this.access.batch(
      partitions.map(
        ({ topic, partition }): ZkRequest => ({
          op: "getData",
          path: paths.partitionStatePath(topic, partition),
        }),
      ),
    );
    return responses.map(({ code, data, stat }) => {
      expectCode(code, "read partition states", ZkCode.NONODE);
      if (data === null || stat === null) return { code, state: null };
      return { code, state: decodePartitionState(data, stat.version) };
    });
  }

  /** Creates the three znodes of each new partition with fenced writes [CTL-43]. */
  *createPartitionStates(
    partitions: readonly TopicPartition[],
    states: readonly Leadership[],
    epochVersion: number,
  ): Flow<PartitionStateResult[]> {
    const parents: MultiOp[] = [];
    let last = "";
    for (const { topic } of partitions) {
      if (topic !== last) parents.push(createPersistent(paths.partitionsPath(topic), ""));
      last = topic;
    }
    const nodes = partitions.map(({ topic, partition }) =>
      createPersistent(paths.partitionPath(topic, partition), ""),
    );
    for (const ops of [parents, nodes]) {
      for (const { code } of yield* this.fenced(ops, epochVersion)) {
        // NONODE means that the topic was deleted. Creating the state will report that.
        expectCode(code, "create partitions", ZkCode.NODEEXISTS, ZkCode.NONODE);
      }
    }
    const contents = partitions.map(({ topic, partition }, index) =>
      createPersistent(
        paths.partitionStatePath(topic, partition),
        encodePartitionState(states[index] as Leadership),
      ),
    );
    const responses = yield* this.fenced(contents, epochVersion);
    return responses.map(({ code }, index) => {
      expectCode(code, "create partition states", ZkCode.NODEEXISTS, ZkCode.NONODE);
      return { code, state: code === ZkCode.OK ? (states[index] as Leadership) : null };
    });
  }

  /** Conditional on each state's `partitionEpoch`, the version that was read [ZK-31], [ZK-32]. */
  *writePartitionStates(
    partitions: readonly TopicPartition[],
    states: readonly Leadership[],
    epochVersion: number,
  ): Flow<PartitionStateResult[]> {
    const ops = partitions.map(({ topic, partition }, index): MultiOp => {
      const state = states[index] as Leadership;
      return {
        op: "setData",
        path: paths.partitionStatePath(topic, partition),
        data: encodePartitionState(state),
        version: this.#decisions.versionForWrite(state.partitionEpoch),
      };
    });
    const responses = yield* this.fenced(ops, epochVersion);
    return responses.map(({ code, stat }, index) => {
      expectCode(code, "write partition states", ZkCode.BADVERSION, ZkCode.NONODE);
      if (code !== ZkCode.OK) return { code, state: null };
      const written = states[index] as Leadership;
      const partitionEpoch = stat === null ? written.partitionEpoch + 1 : stat.version;
      return { code, state: { ...written, partitionEpoch } };
    });
  }

  // --- topic configuration ----------------------------------------------------------------------

  /** Empty if the topic has no overrides, and `UNSET` if it has no config znode. */
  *topicOverrides(topics: readonly string[]): Flow<TopicOverrides[]> {
    const responses = yield* this.access.batch(
      topics.map((topic): ZkRequest => ({ op: "getData", path: paths.topicConfigPath(topic) })),
    );
    return responses.map(({ code, data }) => {
      expectCode(code, "read topic configuration", ZkCode.NONODE);
      return data === null ? UNSET : data === "" ? {} : decodeConfig(data);
    });
  }

  /** The dynamic config of one broker, or of all brokers. */
  *brokerOverrides(entity: string): Flow<TopicOverrides> {
    const node = yield* this.read(`${paths.BROKER_CONFIGS}/${entity}`);
    return node === null ? {} : decodeConfig(node.data);
  }

  *writeTopicOverrides(topic: string, overrides: TopicOverrides): Flow<void> {
    yield* this.writeOverrides(paths.topicConfigPath(topic), overrides);
  }

  /** Sets or creates a topic's or broker's config znode unconditionally. */
  *writeOverrides(path: string, overrides: TopicOverrides): Flow<void> {
    const data = encodeConfig(overrides);
    const set = yield* this.access.request({ op: "setData", path, data, version: -1 });
    expectCode(set.code, `configure ${path}`, ZkCode.NONODE);
    if (set.code === ZkCode.OK) return;
    const created = yield* this.access.request(createPersistent(path, data));
    expectCode(created.code, `configure ${path}`, ZkCode.NODEEXISTS);
    if (created.code === ZkCode.NODEEXISTS) yield* this.writeOverrides(path, overrides);
  }

  // --- notifications ----------------------------------------------------------------------------

  /** Reads notification znodes, skipping any that no longer exist. */
  *notifications(
    parent: string,
    names: readonly string[],
  ): Flow<{ name: string; data: string; createdMs: number }[]> {
    const responses = yield* this.access.batch(
      names.map((name): ZkRequest => ({ op: "getData", path: `${parent}/${name}` })),
    );
    const found: { name: string; data: string; createdMs: number }[] = [];
    for (const [index, { code, data, stat }] of responses.entries()) {
      expectCode(code, `read ${parent}`, ZkCode.NONODE);
      if (data === null || stat === null) continue;
      found.push({ name: names[index] as string, data, createdMs: stat.ctime });
    }
    return found;
  }

  /** Ignores znodes that are already gone. */
  *deleteChildren(parent: string, names: readonly string[], epochVersion: number): Flow<void> {
    const ops = names.map(
      (name): MultiOp => ({ op: "delete", path: `${parent}/${name}`, version: -1 }),
    );
    for (const { code } of yield* this.fenced(ops, epochVersion)) {
      expectCode(code, `delete below ${parent}`, ZkCode.NONODE);
    }
  }
}

export function createPersistent(path: string, data: string): MultiOp {
  return { op: "create", path, data, mode: "persistent" };
}

function withCheck(op: MultiOp, epochVersion: number): ZkRequest {
  return {
    op: "multi",
    ops: [{ op: "check", path: paths.CONTROLLER_EPOCH, version: epochVersion }, op],
  };
}

/** The result of the write that follows the epoch check. Throws ControllerMoved if the check failed. */
function secondResult(response: ZkResponse): ZkResponse {
  const [check, write] = response.results;
  if (check === undefined || write === undefined) return response;
  if (check.code === ZkCode.BADVERSION || check.code === ZkCode.NONODE) throw new ControllerMoved();
  return { ...response, code: write.code, path: write.path, stat: write.stat };
}
