/** Operator actions that write to ZooKeeper directly, as Kafka's tools did before 3.0. */

import type { TopicPartition } from "../model/clients/api.ts";
import {
  CONTROLLER,
  PREFERRED_ELECTION,
  REASSIGN_PARTITIONS,
} from "../model/kafka/zookeeper/paths.ts";
import { ZooKeeperSession } from "../model/zookeeper/client.ts";
import type { ZooKeeperClient } from "../model/zookeeper/client-api.ts";
import { ZkCode } from "../model/zookeeper/txn.ts";
import type { Flow, ProcessContext } from "../sim/index.ts";

export type ZnodeRequest =
  | {
      readonly kind: "reassign-by-znode";
      readonly of: TopicPartition;
      readonly to: readonly number[];
    }
  | { readonly kind: "elect-by-znode"; readonly of: readonly TopicPartition[] }
  | { readonly kind: "depose-by-znode" };

export function codeName(code: number): string {
  return Object.entries(ZkCode).find(([, one]) => one === code)?.[0] ?? `${code}`;
}

/** Runs `use` in a new session. Returns the name of an error, or null. */
export function* withZooKeeper(
  context: ProcessContext,
  servers: readonly number[],
  use: (client: ZooKeeperClient) => Flow<string | null>,
): Flow<string | null> {
  if (servers.length === 0) return "UNIMPLEMENTED";
  const options = { servers, sessionTimeoutMs: 2_000, onStateChange: (): void => {} };
  const client = new ZooKeeperSession(context, options);
  yield* client.whenConnected();
  const error = yield* use(client);
  yield* client.close();
  return error;
}

/** A reassignment or an election fails with NODEEXISTS while an earlier one is in progress [ZK-43]. */
export function requestByZnode(
  context: ProcessContext,
  servers: readonly number[],
  request: ZnodeRequest,
): Flow<string | null> {
  return withZooKeeper(context, servers, function* (client) {
    const { code } = yield* write(client, request);
    return code === ZkCode.OK ? null : codeName(code);
  });
}

function write(client: ZooKeeperClient, request: ZnodeRequest): Flow<{ readonly code: ZkCode }> {
  if (request.kind === "depose-by-znode") return client.delete(CONTROLLER, -1);
  const [path, partitions] =
    request.kind === "elect-by-znode"
      ? [PREFERRED_ELECTION, request.of]
      : [REASSIGN_PARTITIONS, [{ ...request.of, replicas: request.to }]];
  return client.create(path, JSON.stringify({ version: 1, partitions }), "persistent");
}
