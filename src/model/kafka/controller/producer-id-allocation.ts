/** Handles AllocateProducerIds: gives a broker a block of producer ids [PID-20]. */

import type { RequestBody, ResponseBody } from "../../../protocol/apis.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { Flow } from "../../../sim/index.ts";
import { allocateProducerIdBlock } from "../zookeeper/producer-id-blocks.ts";
import type { ControllerRuntime } from "./runtime.ts";

export function* allocateProducerIds(
  { context, store }: ControllerRuntime,
  { brokerId, brokerEpoch }: RequestBody["AllocateProducerIds"],
): Flow<ResponseBody["AllocateProducerIds"]> {
  if (context.broker(brokerId)?.epoch !== brokerEpoch) {
    const errorCode = ErrorCode.STALE_BROKER_EPOCH;
    return { errorCode, producerIdStart: -1, producerIdLen: 0 };
  }
  const { start, end } = yield* allocateProducerIdBlock(store, brokerId);
  return {
    errorCode: ErrorCode.NONE,
    producerIdStart: start,
    producerIdLen: end - start + 1,
  };
}
