/**
 * A broker's connection to another broker or to itself, opened on demand. The caller handles
 * reconnect backoff.
 */

import type { ApiName, RequestBody, ResponseBody } from "../../../protocol/apis.ts";
import type { ProcessContext } from "../../../sim/index.ts";
import {
  BrokerConnection,
  type ConnectionUser,
  type ResponseListener,
} from "../../protocol/broker-connection.ts";
import type { Addresses, BrokerChannel } from "../contracts.ts";

type Respond = (response: ResponseBody[ApiName] | null) => void;

/** The callback travels as the token, so that a request costs no closure. */
const CALLBACK: ResponseListener = {
  completed: (response, token) => (token as Respond)(response),
};

export class InterBrokerChannel implements BrokerChannel, ConnectionUser {
  readonly #context: ProcessContext;
  readonly #addresses: Addresses;
  readonly #broker: number;
  readonly #connection: BrokerConnection;

  constructor(context: ProcessContext, addresses: Addresses, broker: number, clientId: string) {
    this.#context = context;
    this.#addresses = addresses;
    this.#broker = broker;
    this.#connection = new BrokerConnection(context, clientId, this);
  }

  get isConnected(): boolean {
    return this.#connection.exists;
  }

  send<A extends ApiName>(
    api: A,
    body: RequestBody[A],
    timeoutMs: number,
    onResponse: (response: ResponseBody[A] | null) => void,
  ): void {
    if (!this.#connection.exists) {
      const node = this.#addresses.nodeOf(this.#broker);
      if (node === undefined) {
        // An unknown id fails asynchronously, like an unresolvable host name.
        this.#context.after(0, () => onResponse(null));
        return;
      }
      this.#connection.connect(node);
    }
    this.#connection.send(api, body, timeoutMs, CALLBACK, onResponse);
  }

  opened(): void {}

  onResponse(): void {}

  lost(timedOut: boolean): void {
    this.#connection.failAll(timedOut);
  }

  close(): void {
    this.#connection.close();
  }
}
