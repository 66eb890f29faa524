/**
 * A Kafka client for simulated or real clusters. It routes each request to the right broker and
 * retries on transient errors.
 */

import type { WireApiName } from "../../../src/protocol/apis.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import {
  type Address,
  BrokerConnection,
  type WireRequest,
  type WireResponse,
} from "./connection.ts";
import { check, KafkaError, mayRetry, NetworkError } from "./errors.ts";

export interface ClientOptions {
  /** Comma-separated `host:port` pairs. */
  readonly bootstrapServers: string;
  readonly clientId?: string;
  /** Timeout for one response, and for a request including its retries. */
  readonly timeoutMs?: number;
}

export type Metadata = WireResponse<"Metadata">;
export type MetadataTopic = Metadata["topics"][number];

const DEFAULT_PORT = 9092;
const FIRST_BACKOFF_MS = 50;
const LONGEST_BACKOFF_MS = 1_000;
const CONNECT_MS = 10_000;
/** Cached leaders expire after this long, because leadership can move without any request failing. */
const LEADERS_LAST_MS = 1_000;

/** Parses a list of bootstrap servers. Throws RangeError if it is invalid. */
export function readServers(text: string): Address[] {
  return text.split(",").map((one) => {
    const match = /^\s*(?:\[(.+)\]|([^:\s]+))(?::(\d+))?\s*$/.exec(one);
    const port = Number(match?.[3] ?? DEFAULT_PORT);
    if (match === null || port < 1 || port > 65_535) {
      throw new RangeError(`expected host:port, found "${one}"`);
    }
    return { host: (match[1] ?? match[2]) as string, port };
  });
}

export class KafkaClient {
  readonly timeoutMs: number;
  readonly #bootstrap: readonly Address[];
  readonly #clientId: string;
  readonly #connections = new Map<string, Promise<BrokerConnection>>();
  readonly #brokers = new Map<number, Address>();
  readonly #coordinators = new Map<string, number>();
  /** The latest metadata for each topic, and when it was fetched. */
  readonly #topics = new Map<string, { readonly topic: MetadataTopic; readonly at: number }>();
  #controller = -1;
  #closed = false;

  constructor({ bootstrapServers, clientId, timeoutMs }: ClientOptions) {
    this.#bootstrap = readServers(bootstrapServers);
    this.#clientId = clientId ?? "kafka-trial";
    this.timeoutMs = timeoutMs ?? 30_000;
  }

  /** Retries on transient errors. Throws the last error on timeout. */
  async retrying<T>(attempt: () => Promise<T>, timeoutMs = this.timeoutMs): Promise<T> {
    const end = Date.now() + timeoutMs;
    for (let wait = FIRST_BACKOFF_MS; ; wait = Math.min(wait * 2, LONGEST_BACKOFF_MS)) {
      try {
        return await attempt();
      } catch (error) {
        this.forgetLeaders();
        if (this.#closed || !mayRetry(error) || Date.now() + wait > end) throw error;
        await new Promise((done) => setTimeout(done, wait));
      }
    }
  }

  /** Sends a request to any reachable broker. */
  async any<W extends WireApiName>(api: W, body: WireRequest<W>): Promise<WireResponse<W>> {
    const known = [...this.#brokers.values(), ...this.#bootstrap];
    let last: unknown = new NetworkError("no brokers are known");
    for (const address of known) {
      try {
        const connection = await this.#connect(address);
        return await connection.request(api, body, this.timeoutMs);
      } catch (error) {
        if (!(error instanceof NetworkError)) throw error;
        last = error;
      }
    }
    throw last;
  }

  async broker<W extends WireApiName>(
    id: number,
    api: W,
    body: WireRequest<W>,
    timeoutMs = this.timeoutMs,
  ): Promise<WireResponse<W>> {
    return (await this.connection(id)).request(api, body, timeoutMs);
  }

  async connection(id: number): Promise<BrokerConnection> {
    if (!this.#brokers.has(id)) await this.metadata([]);
    const address = this.#brokers.get(id);
    if (address === undefined) throw new NetworkError(`broker ${id} is not available`);
    return this.#connect(address);
  }

  async controller<W extends WireApiName>(api: W, body: WireRequest<W>): Promise<WireResponse<W>> {
    if (this.#controller < 0) await this.metadata([]);
    if (this.#controller < 0) throw new NetworkError("the cluster has no controller");
    try {
      return await this.broker(this.#controller, api, body);
    } finally {
      // The controller may change before the next request.
      this.#controller = -1;
    }
  }

  /** Sends a request to a group's coordinator. */
  async coordinator<W extends WireApiName>(
    group: string,
    api: W,
    body: WireRequest<W>,
    timeoutMs = this.timeoutMs,
  ): Promise<WireResponse<W>> {
    const id = this.#coordinators.get(group) ?? (await this.findCoordinator(group));
    try {
      return await this.broker(id, api, body, timeoutMs);
    } catch (error) {
      this.forgetCoordinator(group);
      throw error;
    }
  }

  async findCoordinator(group: string): Promise<number> {
    const found = await this.any("FindCoordinator", { key: group, coordinatorKeys: [group] });
    const { errorCode, errorMessage, nodeId, host, port } = found.coordinators[0] ?? found;
    check(errorCode, errorMessage);
    this.#brokers.set(nodeId, { host, port });
    this.#coordinators.set(group, nodeId);
    return nodeId;
  }

  /** Call after a NOT_COORDINATOR response. */
  forgetCoordinator(group: string): void {
    this.#coordinators.delete(group);
  }

  /** Fetches metadata for the given topics, or for all if null. */
  async metadata(
    topics: readonly string[] | null,
    allowAutoTopicCreation = false,
  ): Promise<Metadata> {
    const response = await this.any("Metadata", {
      topics: topics?.map((name) => ({ name })) ?? null,
      allowAutoTopicCreation,
    });
    this.#brokers.clear();
    for (const { nodeId, host, port } of response.brokers)
      this.#brokers.set(nodeId, { host, port });
    this.#controller = response.controllerId;
    const at = Date.now();
    for (const topic of response.topics) this.#topics.set(topic.name ?? "", { topic, at });
    return response;
  }

  /** Returns topic metadata at most one second old. Producers and consumers call this constantly. */
  async recentTopics(names: readonly string[]): Promise<readonly MetadataTopic[]> {
    const since = Date.now() - LEADERS_LAST_MS;
    const known = names.flatMap((name) => {
      const last = this.#topics.get(name);
      return last !== undefined && last.at > since && isLed(last.topic) ? [last.topic] : [];
    });
    return known.length === names.length ? known : (await this.metadata(names)).topics;
  }

  /** Call after a request failed to reach the leader or was rejected by it. */
  forgetLeaders(): void {
    this.#topics.clear();
  }

  #connect(address: Address): Promise<BrokerConnection> {
    if (this.#closed) throw new NetworkError("the client is closed");
    const key = `${address.host}:${address.port}`;
    const open = async (): Promise<BrokerConnection> => {
      const before = await this.#connections.get(key)?.catch(() => undefined);
      if (before?.isOpen) return before;
      return BrokerConnection.open(address, this.#clientId, Math.min(CONNECT_MS, this.timeoutMs));
    };
    const connection = open();
    this.#connections.set(key, connection);
    connection.catch(() => {
      if (this.#connections.get(key) === connection) this.#connections.delete(key);
    });
    return connection;
  }

  async close(): Promise<void> {
    this.#closed = true;
    const open = await Promise.allSettled(this.#connections.values());
    for (const one of open) if (one.status === "fulfilled") one.value.close();
  }
}

function isLed({ partitions }: MetadataTopic): boolean {
  return partitions.length > 0 && partitions.every(({ leaderId }) => leaderId >= 0);
}

const MOVED: readonly number[] = [
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
];

/** Whether an error means that the group's coordinator has moved. */
export function isMoved(error: unknown): boolean {
  return error instanceof KafkaError && MOVED.includes(error.code);
}
