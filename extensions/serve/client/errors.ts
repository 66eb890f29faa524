/** Errors thrown by the client. */
import { errorName, isRetriable } from "../../../src/protocol/errors.ts";

/** A broker response with an error code. */
export class KafkaError extends Error {
  readonly code: number;

  /** `brokerMessage` is the broker's error message, if any. */
  constructor(code: number, brokerMessage?: string | null) {
    super(brokerMessage || errorName(code));
    this.name = "KafkaError";
    this.code = code;
  }

  get retriable(): boolean {
    return isRetriable(this.code);
  }
}

/** No response: the connection was refused, was lost or timed out. */
export class NetworkError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "NetworkError";
  }
}

/** Throws KafkaError unless the code is 0. */
export function check(code: number, brokerMessage?: string | null): void {
  if (code !== 0) throw new KafkaError(code, brokerMessage);
}

export function mayRetry(error: unknown): boolean {
  return error instanceof NetworkError || (error instanceof KafkaError && error.retriable);
}
