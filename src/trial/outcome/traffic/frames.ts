/** Reads from Kafka's frames what a request was about, and how it ended. */
import type { RequestFrame, ResponseFrame } from "../../../model/protocol/frame.ts";
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../../model/protocol/internal-topics.ts";
import { TRANSACTION_COORDINATOR } from "../../../protocol/constants.ts";
import { ErrorCode } from "../../../protocol/errors.ts";

export interface ResponseError {
  readonly code: number;
  /** A partition's name, a topic's name, or null if the error is that of the whole request. */
  readonly place: string | null;
}

/** The fields under which Kafka's messages name topics, partitions and errors. */
interface Part {
  readonly name?: string;
  readonly topic?: string;
  readonly index?: number;
  readonly partition?: number;
  readonly partitionIndex?: number;
  readonly partitionIndexes?: readonly number[];
  readonly errorCode?: number;
  readonly partitionErrorCode?: number;
}

type Visitor = (part: Part, topic: string | null) => void;

function visit(part: Part, outerTopic: string | null, visitor: Visitor): void {
  const topic = part.topic ?? part.name ?? outerTopic;
  visitor(part, topic);
  for (const field of Object.keys(part)) {
    const value: unknown = part[field as keyof Part];
    if (!Array.isArray(value) || field === "records") continue;
    for (const item of value)
      if (typeof item === "object" && item !== null) visit(item, topic, visitor);
  }
}

function indexOf(part: Part): number | undefined {
  return part.partitionIndex ?? part.index ?? part.partition;
}

export function errorsIn({ body }: ResponseFrame): ResponseError[] {
  const errors: ResponseError[] = [];
  visit(body as Part, null, (part, topic) => {
    const code = part.errorCode ?? part.partitionErrorCode ?? ErrorCode.NONE;
    if (code === ErrorCode.NONE) return;
    const index = indexOf(part);
    errors.push({ code, place: index === undefined ? topic : `${topic}-${index}` });
  });
  return errors;
}

/** This runs for every response to a client, so the frequent ones are read directly. */
export function firstError(frame: ResponseFrame): number {
  switch (frame.api) {
    case "Produce":
      for (const { partitionResponses } of frame.body.responses)
        for (const { errorCode } of partitionResponses)
          if (errorCode !== ErrorCode.NONE) return errorCode;
      return ErrorCode.NONE;
    case "Fetch":
      for (const { partitions } of frame.body.responses)
        for (const { errorCode } of partitions) if (errorCode !== ErrorCode.NONE) return errorCode;
      return frame.body.errorCode;
    case "Metadata":
      for (const topic of frame.body.topics) {
        if (topic.errorCode !== ErrorCode.NONE) return topic.errorCode;
        for (const { errorCode } of topic.partitions)
          if (errorCode !== ErrorCode.NONE) return errorCode;
      }
      return ErrorCode.NONE;
    case "Heartbeat":
    case "FindCoordinator":
      return frame.body.errorCode;
    default:
      return errorsIn(frame)[0]?.code ?? ErrorCode.NONE;
  }
}

/** The outage of each partition asks about the same requests. */
const PARTITIONS = new WeakMap<object, readonly string[]>();

/** Returns the names of the partitions that a request lists. */
export function partitionsIn({ body }: RequestFrame): readonly string[] {
  const known = PARTITIONS.get(body);
  if (known !== undefined) return known;
  const names: string[] = [];
  PARTITIONS.set(body, names);
  visit(body as Part, null, (part, topic) => {
    for (const index of part.partitionIndexes ?? [indexOf(part)])
      if (index !== undefined) names.push(`${topic}-${index}`);
  });
  return names;
}

/** A group or a transactional ID, with the internal topic that stores it. */
export interface CoordinatorKey {
  readonly topic: string;
  readonly key: string;
}

/** Returns null unless the request needs a coordinator. */
export function coordinatorKeyOf({ api, body }: RequestFrame): CoordinatorKey | null {
  const keyIn = (topic: string, key: string | null | undefined): CoordinatorKey | null =>
    key == null ? null : { topic, key };
  switch (api) {
    case "FindCoordinator":
      return keyIn(
        body.keyType === TRANSACTION_COORDINATOR ? TRANSACTIONS_TOPIC : OFFSETS_TOPIC,
        body.key,
      );
    case "AddPartitionsToTxn":
      return keyIn(TRANSACTIONS_TOPIC, body.transactions[0]?.transactionalId);
    case "InitProducerId":
    case "AddOffsetsToTxn":
    case "EndTxn":
      return keyIn(TRANSACTIONS_TOPIC, body.transactionalId);
    default:
      return "groupId" in body ? keyIn(OFFSETS_TOPIC, body.groupId) : null;
  }
}

export function expectsResponse(request: RequestFrame): boolean {
  return request.api !== "Produce" || request.body.acks !== 0;
}
