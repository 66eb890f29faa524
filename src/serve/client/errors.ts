/** What goes wrong between a client and a cluster. */
import { errorName, isRetriable } from "../../protocol/errors.ts";

/** A broker's answer with an error code. */
export class KafkaError extends Error {
  readonly code: number;

  /** `said`: the broker's own words, if it had some. */
  constructor(code: number, said?: string | null) {
    super(said || errorName(code));
    this.name = "KafkaError";
    this.code = code;
  }

  get retriable(): boolean {
    return isRetriable(this.code);
  }
}

/** No answer: nobody listens, the connection broke, or time was up. */
export class NetworkError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "NetworkError";
  }
}

/** Throws KafkaError unless the code is 0. */
export function check(code: number, said?: string | null): void {
  if (code !== 0) throw new KafkaError(code, said);
}

export function mayRetry(error: unknown): boolean {
  return error instanceof NetworkError || (error instanceof KafkaError && error.retriable);
}
