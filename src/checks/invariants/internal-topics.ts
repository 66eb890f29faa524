/** The names of Kafka's internal topics. Checks may import only types from the model. */
import type * as Model from "../../model/protocol/internal-topics.ts";

export const OFFSETS_TOPIC: typeof Model.OFFSETS_TOPIC = "__consumer_offsets";
export const TRANSACTIONS_TOPIC: typeof Model.TRANSACTIONS_TOPIC = "__transaction_state";
