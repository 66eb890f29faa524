/** An audit's only access to a running cluster. It cannot send a request that changes anything. */
import { ErrorCode, errorName } from "../../../src/protocol/errors.ts";
import type { Unread } from "../../settings-files/snapshot/snapshot.ts";
import {
  type Address,
  BrokerConnection,
  type WireRequest,
  type WireResponse,
} from "../client/connection.ts";
import { check, KafkaError, NetworkError } from "../client/errors.ts";
import type { CommandConfig } from "../client/security/command-config.ts";
import { authenticate } from "../client/security/sasl.ts";

/** These requests never vary. Metadata names no topic, so even the oldest version creates none. */
const REQUESTS = {
  ApiVersions: { clientSoftwareName: "kafka-trial", clientSoftwareVersion: "0" },
  Metadata: { topics: null, allowAutoTopicCreation: false },
  DescribeCluster: { includeFencedBrokers: true },
  DescribeLogDirs: { topics: null },
  DescribeQuorum: {
    topics: [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }],
  },
  ListGroups: {},
  ListPartitionReassignments: { topics: null },
} as const;

/** TOPIC_AUTHORIZATION_FAILED and CLUSTER_AUTHORIZATION_FAILED, which the model never returns. */
const NOT_AUTHORIZED = [29, 31];

export type DescribedConfig = WireResponse<"DescribeConfigs">["results"][number];

/** Sends one request at a time to one broker. Its methods throw KafkaError or NetworkError. */
export class Describer {
  readonly #address: Address;
  readonly #config: CommandConfig;
  #connection: BrokerConnection | undefined;

  constructor({ host, port }: Address, config: CommandConfig) {
    this.#address = { host, port };
    this.#config = config;
  }

  async describe<Api extends keyof typeof REQUESTS>(api: Api): Promise<WireResponse<Api>> {
    const connection = await this.#connected();
    const response = await connection.request(
      api,
      REQUESTS[api] as WireRequest<Api>,
      this.#config.timeoutMs,
    );
    check((response as { errorCode: number }).errorCode);
    return response;
  }

  async configs(
    resourceType: number,
    names: readonly string[],
    includeSynonyms = false,
  ): Promise<readonly DescribedConfig[]> {
    const connection = await this.#connected();
    const resources = names.map((resourceName) => ({
      resourceType,
      resourceName,
      configurationKeys: null,
    }));
    const request = { resources, includeSynonyms };
    return (await connection.request("DescribeConfigs", request, this.#config.timeoutMs)).results;
  }

  close(): void {
    this.#connection?.close();
    this.#connection = undefined;
  }

  async #connected(): Promise<BrokerConnection> {
    if (this.#connection?.isOpen) return this.#connection;
    const { clientId, timeoutMs, tls, login } = this.#config;
    const connection = await BrokerConnection.open(this.#address, clientId, timeoutMs, tls);
    try {
      if (login !== undefined) await authenticate(connection, login, timeoutMs);
    } catch (error) {
      connection.close();
      throw error;
    }
    this.#connection = connection;
    return connection;
  }
}

/** Turns a failed request into an unknown value. The reason has no address, because it is saved. */
export function unread(error: unknown): Unread {
  if (error instanceof NetworkError) return { unknown: "no response" };
  if (!(error instanceof KafkaError)) throw error;
  if (error.code === ErrorCode.UNSUPPORTED_VERSION) return { unknown: "not supported" };
  return {
    unknown: NOT_AUTHORIZED.includes(error.code) ? "not authorized" : errorName(error.code),
  };
}
