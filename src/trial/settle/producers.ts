/**
 * Finds out whether the producers whose last sends failed have recovered. Each sends a similar record, which
 * is not part of the history.
 */
import { every } from "../../cluster/convergence.ts";
import type { PartitionView } from "../../observe/state/cluster-view.ts";
import { errorName } from "../../protocol/errors.ts";
import { producerNames } from "../../scenario/facts.ts";
import type { FailedSend } from "../../workloads/final-writes.ts";
import { type RecoveryProbeParts, takesWrites } from "./recovery-probe.ts";
import { NO_PARTITION, producerPatience, type Unrecovered, whyPermanent } from "./stuck.ts";

/** Call it after the history is closed. Returns the producers that still cannot write. */
export function retryFailedProducers(
  { cluster, scenario, facts, words }: RecoveryProbeParts,
  isStopped: () => boolean,
): Unrecovered[] {
  const { world, view } = cluster;
  const hasPartition = ({ place: { topic, partition } }: FailedSend): boolean =>
    view.topics.get(topic)?.[partition] !== undefined;
  const failed = scenario.producers.flatMap(({ config }, i) => {
    const until = world.now + producerPatience(scenario, config);
    return producerNames(scenario, i)
      .filter((client) => !view.lost.has(client))
      .flatMap((client) =>
        [...(words.failed.get(client)?.values() ?? [])].map((send) => ({ client, send, until })),
      );
  });
  const retried = failed.filter(({ send }) => hasPartition(send));
  // A producer that splits a rejected batch, or retries it, reports only that it timed out.
  const rejections = new Map<PartitionView, string>();
  world.observers.on("ProduceAnswered", ({ topic, partition, errorCode }) => {
    const reason = whyPermanent({ code: errorName(errorCode) });
    if (reason !== null) rejections.set(view.partition(topic, partition), reason);
  });
  const whyHopeless = ({ error, place }: FailedSend): string | null =>
    whyPermanent(error) ?? rejections.get(view.partition(place.topic, place.partition)) ?? null;
  for (const { send } of retried) send.retry();
  for (const { send, until } of retried) {
    const isDecided = (): boolean =>
      isStopped() || send.error === null || (send.retries > 0 && whyHopeless(send) !== null);
    world.runUntilCondition(every(5, isDecided), until);
  }
  for (const { send } of retried) send.isAbandoned = true;
  return failed.flatMap(({ client, send }): Unrecovered[] => {
    const { place, error } = send;
    if (error === null) return [];
    const ofTopic = takesWrites(facts, place.topic) ? null : TOO_FEW_REPLICAS;
    const why = hasPartition(send) ? { reason: whyHopeless(send) ?? ofTopic } : NO_PARTITION;
    return [{ client, of: "writes", place, error: error.code, ...why }];
  });
}

const TOO_FEW_REPLICAS = "min.insync.replicas exceeds the replication factor";
