/** Moves the replicas of a partition between their brokers' log directories (KIP-113). */
import { AdminTransport, only } from "../model/clients/admin/admin-transport.ts";
import type { ClusterAddresses, TopicPartition } from "../model/clients/api.ts";
import { ErrorCode } from "../protocol/errors.ts";
import { type Flow, MILLISECOND, type ProcessContext } from "../sim/index.ts";
import { report } from "./probes/prober.ts";

const POLL_EVERY = 250 * MILLISECOND;
const POLLS = 80;

/** Moves each replica to its broker's next working directory, and waits. Returns an error name or null. */
export function* moveLogs(
  context: ProcessContext,
  addresses: ClusterAddresses,
  of: TopicPartition,
): Flow<string | null> {
  const config = { "request.timeout.ms": 2_000, "default.api.timeout.ms": 5_000 };
  const transport = new AdminTransport({ context, addresses, config, clientId: "mover" });
  try {
    const moves = new Map<number, string>();
    for (const broker of yield* transport.brokers()) {
      const { paths, current } = yield* locate(transport, broker, of);
      if (current === undefined) continue;
      const path = paths[(paths.indexOf(current) + 1) % paths.length] as string;
      const dirs = [{ path, topics: [{ name: of.topic, partitions: [of.partition] }] }];
      yield* transport.perform(broker, "AlterReplicaLogDirs", { dirs }, (one) =>
        only(one.results[0]?.partitions),
      );
      moves.set(broker, path);
    }
    for (const [broker, path] of moves) {
      let place = yield* locate(transport, broker, of);
      for (let poll = 0; poll < POLLS && place.isMoving; poll++) {
        yield* context.sleep(POLL_EVERY);
        place = yield* locate(transport, broker, of);
      }
      // The replica may have been deleted since.
      const error = (place.current ?? path) === path ? null : "REQUEST_TIMED_OUT";
      report(
        context,
        `moving ${of.topic}-${of.partition} within broker ${broker}`,
        error ?? "NONE",
        ["NONE"],
      );
      if (error !== null) return error;
    }
    return null;
  } finally {
    transport.close();
  }
}

function* locate(
  transport: AdminTransport,
  broker: number,
  { topic, partition }: TopicPartition,
): Flow<{ paths: string[]; current: string | undefined; isMoving: boolean }> {
  const body = { topics: [{ topic, partitions: [partition] }] };
  const { results } = yield* transport.perform(broker, "DescribeLogDirs", body, (one) => one);
  const online = results.filter(({ errorCode }) => errorCode === ErrorCode.NONE);
  const holding = (isFuture: boolean): string | undefined =>
    online.find(({ topics }) =>
      topics.some(({ partitions }) => partitions[0]?.isFutureKey === isFuture),
    )?.logDir;
  return {
    paths: online.map(({ logDir }) => logDir).sort(),
    current: holding(false),
    isMoving: holding(true) !== undefined,
  };
}
