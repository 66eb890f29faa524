/** Creates a topic for the duration of a probe. */
import { AdminTransport, only } from "../../model/clients/admin/admin-transport.ts";
import { type ClusterAddresses, KafkaClientError } from "../../model/clients/api.ts";
import { PROBE_TOPIC_PREFIX, type ProbeAnswered } from "../../observe/probes.ts";
import { errorName } from "../../protocol/errors.ts";
import { type Flow, MILLISECOND, type ProcessContext } from "../../sim/index.ts";
import { TIMEOUT_MS } from "./prober.ts";
import { newTopic } from "./topics.ts";

/** On a slow network, the request can time out or be repeated. */
const CREATED = ["NONE", "REQUEST_TIMED_OUT", "TOPIC_ALREADY_EXISTS", "NOT_CONTROLLER"];

export interface Layout {
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly settings: { readonly [key: string]: string };
}

export interface TemporaryTopic {
  readonly topic: string;
  /** All partitions have these replicas. */
  readonly replicas: readonly number[];
  readonly brokers: readonly number[];
  /** It has its own connections, so that the operator's other requests do not wait for the probes. */
  readonly transport: AdminTransport;
}

/** The topic is left behind if `use` throws. */
export function* withTemporaryTopic(
  context: ProcessContext,
  addresses: ClusterAddresses,
  { partitions, replicationFactor, settings }: Layout,
  use: (created: TemporaryTopic) => Flow<void>,
): Flow<void> {
  const config = { "request.timeout.ms": 2_000, "default.api.timeout.ms": 5_000 };
  const transport = new AdminTransport({ context, addresses, config, clientId: "prober" });
  try {
    const brokers = yield* transport.brokers();
    if (brokers.length < replicationFactor)
      throw new KafkaClientError("BROKER_NOT_AVAILABLE", "too few brokers", true);
    const first = context.random.below(brokers.length);
    const replicas = [...brokers, ...brokers].slice(first, first + replicationFactor);
    const topic = `${PROBE_TOPIC_PREFIX}${context.random.below(1_000_000_000)}`;
    const configs = Object.entries(settings).map(([name, value]) => ({ name, value }));
    const topics = [
      { ...newTopic(topic, ...Array.from({ length: partitions }, () => replicas)), configs },
    ];
    const creation = { topics, timeoutMs: TIMEOUT_MS, validateOnly: false };
    yield* transport.perform("controller", "CreateTopics", creation, (response) => {
      const result = only(response.topics);
      const step = {
        request: "creating a probe's topic",
        outcome: errorName(result.errorCode),
        expected: CREATED,
        needsCalm: true,
      } as const;
      context.observeStep<ProbeAnswered>({ kind: "ProbeAnswered", ...step });
      return result;
    });
    // KRaft responds before the broker has created the log.
    yield* context.sleep(50 * MILLISECOND);
    yield* use({ topic, replicas, brokers, transport });
    const deletion = { topics: [{ name: topic }], timeoutMs: TIMEOUT_MS };
    yield* transport.perform("controller", "DeleteTopics", deletion, (one) => only(one.responses));
  } finally {
    transport.close();
  }
}
