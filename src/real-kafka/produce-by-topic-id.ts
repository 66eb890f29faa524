/**
 * The fields of Produce v13 (Kafka 4.1) that the history needs. The model's brokers do not offer
 * this version.
 */
import { api } from "../protocol/api.ts";
import { array, blob, int16, int32, int64, string, struct, uuid } from "../protocol/schema.ts";

const text = string.nullable();
const partitionData = array(struct({ index: int32, records: blob }));
const partitionResponses = array(
  struct({
    index: int32,
    errorCode: int16,
    baseOffset: int64,
    logAppendTimeMs: int64,
    logStartOffset: int64,
    recordErrors: array(struct({ batchIndex: int32, batchIndexErrorMessage: text })),
    errorMessage: text,
  }),
);

export const ProduceByTopicId = api(
  { key: 0, versions: [13, 13], flexible: 9 },
  struct({
    transactionalId: text,
    acks: int16,
    timeoutMs: int32,
    topicData: array(struct({ topicId: uuid, partitionData })),
  }),
  struct({
    responses: array(struct({ topicId: uuid, partitionResponses })),
    throttleTimeMs: int32,
  }),
);
