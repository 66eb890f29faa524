/** The protocols that can be explored, each with a one-line description. */
import { AS_KAFKA_HAS_IT, MODEL } from "./model-protocols.ts";
import { ABLATIONS, MODULES } from "./module-protocols.ts";
import { type Property, strongIsr, weakIsr } from "./properties.ts";
import type { Protocol } from "./protocol.ts";

export interface ExplorableProtocol {
  readonly name: string;
  readonly description: string;
  /** The decisions as the kafka-trial model makes them, or null if only the module exists. */
  readonly model: Protocol | null;
  /** The decisions as the TLA+ module specifies them, or null if there is no module. */
  readonly module: Protocol | null;
}

const MODULE_DESCRIPTIONS: { readonly [name in keyof typeof MODULES]: string } = {
  KafkaTruncateToHighWatermark:
    "before 0.11: a follower truncates to its own high watermark (C-16)",
  Kip101: "the leader responds with the epoch's end offset (C-18)",
  Kip279: "the leader responds with both epoch and offset",
  Kip320FirstTry: "fetches carry only the last record's epoch",
  Kip320: "fetch, truncation, high watermark and ISR fenced by the leader epoch",
};

const ABLATION_DESCRIPTIONS: { readonly [name in keyof typeof ABLATIONS]: string } = {
  UNCLEAN_ELECTION: "any replica may be elected (C-8)",
  ISR_NO_CAS: "the leader writes its ISR without compare-and-set (KAFKA-428)",
  NO_TRUNCATION: "a follower never truncates",
  TRUNC_TO_HW: "a follower truncates to its own high watermark (KIP-101)",
  EXPAND_WITHOUT_EPOCH: "the ISR expands before the leader's epoch has started (KAFKA-7128)",
  OLD_EXPAND: "the ISR expands without fencing (KAFKA-7128)",
  UNFENCED_HW_INC: "the high watermark advances without fencing (KAFKA-7395)",
  UNFENCED_TRUNC: "truncation consults a leader in a different epoch (KAFKA-7395)",
  KIP101_LOOKUP: "truncation by offset alone (KAFKA-6361)",
  UNFENCED_FETCH: "fetches carry no leader epoch (KAFKA-6880)",
};

const KAFKA_DESCRIPTIONS: { readonly [name in keyof typeof AS_KAFKA_HAS_IT]: string } = {
  Kip279WithCaches: "Kip279 limited to what a leader epoch cache knows",
  Kip279WithFallback: "the same, falling back to the high watermark for an unknown epoch",
  Kip320WithOwnRule: "Kip320 with Kafka's own rule for joining the ISR",
};

export const PROTOCOLS: readonly ExplorableProtocol[] = [
  ...Object.entries(MODULES).map(([name, module]) => ({
    name,
    description: MODULE_DESCRIPTIONS[name as keyof typeof MODULES],
    model: MODEL[name as keyof typeof MODEL],
    module,
  })),
  ...Object.entries(AS_KAFKA_HAS_IT).map(([name, model]) => ({
    name,
    description: KAFKA_DESCRIPTIONS[name as keyof typeof AS_KAFKA_HAS_IT],
    model,
    module: null,
  })),
  ...Object.entries(ABLATIONS).map(([name, module]) => ({
    name,
    description: `Kip320, but ${ABLATION_DESCRIPTIONS[name as keyof typeof ABLATIONS]}`,
    model: null,
    module,
  })),
];

export const PROPERTIES: { readonly [name: string]: Property } = { weakIsr, strongIsr };
