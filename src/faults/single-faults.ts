/** One fault on one server, for every kind of fault. The grids and the small scenarios share this list. */
import { type FaultKind, KINDS, MODEL_FAULT_KINDS } from "./kinds/index.ts";

/** A message that each role receives. Every other target fetches. */
const RECEIVED: { readonly [target: string]: string } = {
  "leader(orders-0)": "Produce.request",
  "coordinator(billing)": "OffsetCommit.request",
  controller: "Fetch.request",
  "zk-leader": "pong",
  "any(zk-followers)": "ping",
  p1: "Produce.response",
};

export interface FaultForm {
  readonly kind: FaultKind;
  readonly fields: object;
}

export function formsOf(kind: FaultKind): FaultForm[] {
  return (KINDS[kind].forms ?? [{}]).map((fields) => ({ kind, fields }));
}

export const FAULT_FORMS: readonly FaultForm[] = MODEL_FAULT_KINDS.flatMap(formsOf);

/** Writes a fault as a scenario file has it. Times are in milliseconds. */
export function written(
  { kind, fields }: FaultForm,
  target: string,
  at: number,
  length: number,
): object {
  const lasts = KINDS[kind].duration.rule !== "instant" && { for: `${length}ms` };
  const hasType = KINDS[kind].fields.some(({ name }) => name === "type");
  const messages = hasType && { type: RECEIVED[target] ?? "Fetch.response" };
  return { [kind]: target, at: `${at}ms`, ...lasts, ...messages, ...fields };
}
