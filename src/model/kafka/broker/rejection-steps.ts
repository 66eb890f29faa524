/** Reports the error responses that no observation shows. */
import type { ResponseBody } from "../../../protocol/apis.ts";
import { TRANSACTION_COORDINATOR } from "../../../protocol/constants.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { RequestFrame } from "../../protocol/frame.ts";
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../protocol/internal-topics.ts";

/** A broker responds with an error. */
export interface RequestRejected {
  readonly kind: "RequestRejected";
  readonly api: string;
  /** The sender's node. */
  readonly client: number;
  readonly errorCode: number;
  /** The internal topic whose leader was looked up, or null. */
  readonly topic: string | null;
}

/** A broker responds with an error for one of a request's topics or partitions. */
export interface PartRejected extends Omit<RequestRejected, "kind" | "topic"> {
  readonly kind: "PartRejected";
}

/** A broker cannot create its znode, because an earlier session still owns it [ZK-11]. */
export interface RegistrationRejected {
  readonly kind: "RegistrationRejected";
}

/** A broker is about to exit, because its `meta.properties` has the ID of another cluster than ZooKeeper's. */
export interface ClusterIdMismatch {
  readonly kind: "ClusterIdMismatch";
}

/** These responses have an error code for each partition, but any of them holds up the whole client. */
const NESTED: readonly string[] = ["AddPartitionsToTxn", "TxnOffsetCommit", "OffsetFetch"];

export function rejectionOf(
  frame: RequestFrame,
  response: ResponseBody[keyof ResponseBody],
  client: number,
): RequestRejected | PartRejected | null {
  const { api } = frame;
  if (api === "Produce") return null;
  const errorCode = api === "Fetch" ? ErrorCode.NONE : errorIn(response, NESTED.includes(api));
  if (errorCode === ErrorCode.NONE) {
    const ofPart = errorInPart(api, response);
    return ofPart === ErrorCode.NONE
      ? null
      : { kind: "PartRejected", api, client, errorCode: ofPart };
  }
  return { kind: "RequestRejected", api, client, errorCode, topic: internalTopicOf(frame) };
}

function errorInPart(api: RequestFrame["api"], response: ResponseBody[keyof ResponseBody]): number {
  switch (api) {
    case "Fetch":
      return errorInFetch(response as ResponseBody["Fetch"]);
    case "Metadata":
      // A partition's error describes its state, and rejects nothing.
      return (
        (response as ResponseBody["Metadata"]).topics.find(({ errorCode }) => errorCode)
          ?.errorCode ?? ErrorCode.NONE
      );
    // These errors mark the partition states that the broker already had.
    case "LeaderAndIsr":
      return ErrorCode.NONE;
    // Other observations have the errors of these.
    case "OffsetCommit":
    case "AlterPartition":
      return ErrorCode.NONE;
    default:
      return errorIn(response, true);
  }
}

function errorInFetch(response: ResponseBody["Fetch"]): number {
  for (const { partitions } of response.responses) {
    for (const { errorCode } of partitions) if (errorCode !== ErrorCode.NONE) return errorCode;
  }
  return errorIn(response, false);
}

function errorIn(part: unknown, isNested: boolean): number {
  if (typeof part !== "object" || part === null) return ErrorCode.NONE;
  const { errorCode = ErrorCode.NONE } = part as { readonly errorCode?: number };
  if (errorCode !== ErrorCode.NONE || !isNested) return errorCode;
  return Object.values(part).reduce((found, one) => found || errorIn(one, true), ErrorCode.NONE);
}

function internalTopicOf(frame: RequestFrame): string | null {
  if (frame.api !== "FindCoordinator") return null;
  return frame.body.keyType === TRANSACTION_COORDINATOR ? TRANSACTIONS_TOPIC : OFFSETS_TOPIC;
}
