/**
 * From messages of the wire to those of the model, and back. Both have the names of Kafka's
 * schemas; what differs by version, what only addresses of machines make whole, and what one
 * request of the wire asks of several of the model, is evened out here.
 */
import type { RequestOf, ResponseOf } from "../../protocol/api.ts";
import type {
  ApiName,
  CLIENT_APIS,
  ClientApi,
  RequestBody,
  ResponseBody,
} from "../../protocol/apis.ts";
import { ErrorCode } from "../../protocol/errors.ts";
import type { Decompress } from "../../protocol/record-batch.ts";
import { type Partly, wholeUuid } from "../../protocol/schema.ts";
import type { Credentials } from "./users.ts";

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** What a bridge knows of the cluster beyond the messages. */
export interface Surroundings {
  readonly clusterId: string;
  /** Whether controllers of KRaft stand behind the brokers, not ZooKeeper. */
  readonly isKRaft: boolean;
  /** By which rules its transactions run; absent: 0. */
  readonly transactionVersion?: number;
  /** Whether partitions have eligible leader replicas (KIP-966); absent: no. */
  readonly hasEligibleLeaders?: boolean;
  readonly decompress: Decompress;
  /** Where clients reach a broker. */
  listener(broker: number): Endpoint;
  /** What clients are told of a controller's own listener, which they do not use. */
  controller(id: number): Endpoint;
  readonly topics: TopicIds;
  readonly credentials: Credentials;
}

/** Names and ids of topics, as clients were told them: later requests may have the id alone. */
export class TopicIds {
  readonly #names = new Map<string, string>();
  readonly #ids = new Map<string, string>();
  /** What the model calls an id: its last character may say more than a uuid can. */
  readonly #own = new Map<string, string>();

  /** `id` as the model has it. */
  learn(name: string, id: string): void {
    const uuid = wholeUuid(id);
    this.#names.set(uuid, name);
    this.#ids.set(name, uuid);
    this.#own.set(uuid, id);
  }

  /** As brokers of the model know it. */
  own(id: string): string {
    return this.#own.get(id) ?? id;
  }

  name(id: string): string | undefined {
    return this.#names.get(id);
  }

  id(name: string): string | undefined {
    return this.#ids.get(name);
  }
}

type Wire<A extends ClientApi> = (typeof CLIENT_APIS)[A];
type Answer<A extends ClientApi> = Partly<ResponseOf<Wire<A>>>;

/** A request of the wire on its way through a broker. */
export interface Exchange {
  /** null: no broker is asked. */
  readonly api: ApiName | null;
  /** Sent one after the other; none: the answer is known already. */
  readonly requests: readonly RequestBody[ApiName][];
  /** False for acks=0: then nothing is sent back. */
  readonly answered: boolean;
  answer(responses: readonly ResponseBody[ApiName][]): unknown;
}

export type Bridge = (request: unknown, version: number, cluster: Surroundings) => Exchange;

interface Plan<A extends ClientApi> {
  readonly requests: readonly RequestBody[A][];
  readonly answered?: boolean;
  answer(responses: readonly ResponseBody[A][]): Answer<A>;
}

/** `plan` turns a request into the model's, and says how the answer follows from the model's. */
export function bridge<A extends ClientApi>(
  api: A,
  plan: (request: RequestOf<Wire<A>>, version: number, cluster: Surroundings) => Plan<A>,
): Bridge {
  return (request, version, cluster) => {
    const planned = plan(request as RequestOf<Wire<A>>, version, cluster);
    const { requests, answered = true, answer } = planned;
    return { api, requests, answered, answer: (all) => answer(all as readonly ResponseBody[A][]) };
  };
}

/** The common case: one request of the model, and the answer that follows from its own. */
export function direct<A extends ClientApi>(
  api: A,
  plan: (
    request: RequestOf<Wire<A>>,
    version: number,
    cluster: Surroundings,
  ) => readonly [RequestBody[A], (response: ResponseBody[A]) => Answer<A>],
): Bridge {
  return bridge(api, (request, version, cluster) => {
    const [body, answer] = plan(request, version, cluster);
    return { requests: [body], answer: ([response]) => answer(response as ResponseBody[A]) };
  });
}

/** The requests that are the same to simulated nodes and to others, and so are their answers. */
export type Unchanged = {
  [A in ClientApi]: RequestOf<Wire<A>> extends RequestBody[A]
    ? ResponseBody[A] extends Answer<A>
      ? A
      : never
    : never;
}[ClientApi];

/** Older clients know no PRODUCER_FENCED, and understand INVALID_PRODUCER_EPOCH. */
export function fencedSince(since: number, version: number, errorCode: number): number {
  const unknown = errorCode === ErrorCode.PRODUCER_FENCED && version < since;
  return unknown ? ErrorCode.INVALID_PRODUCER_EPOCH : errorCode;
}

/** Older clients know no TRANSACTION_ABORTABLE [TXN-51, TXN-67]. */
export function abortableSince(since: number, version: number, errorCode: number): number {
  const unknown = errorCode === ErrorCode.TRANSACTION_ABORTABLE && version < since;
  return unknown ? ErrorCode.INVALID_TXN_STATE : errorCode;
}
