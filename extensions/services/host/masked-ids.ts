/**
 * Keeps secrets out of the client, group and transactional IDs that the simulated brokers see. Responses give
 * an application its own IDs back.
 */
import type { MessageFilter } from "../../../src/cluster/wire/bridge.ts";
import type { ReversibleMasks } from "./masks.ts";

/** The fields of Kafka's messages whose text a client chooses, apart from the names of topics. */
const CHOSEN =
  /^(\w*(client|group|instance|transactional)Ids?|groups(Names)?|key|coordinatorKeys|committedMetadata)$/i;
const MEMBER = /^(memberId|leader)$/;

function mapTexts(
  value: unknown,
  change: (text: string, field: string) => string,
  field: string = "",
): unknown {
  if (typeof value === "string") return change(value, field);
  if (typeof value !== "object" || value === null) return value;
  if (field === "records" || ArrayBuffer.isView(value)) return value;
  if (Array.isArray(value)) return value.map((one) => mapTexts(one, change, field));
  return Object.fromEntries(
    Object.entries(value).map(([name, one]) => [name, mapTexts(one, change, name)]),
  );
}

export function maskedIds(ids: ReversibleMasks): MessageFilter {
  /** The coordinator's ID of each member, by the ID that the member was told. */
  const members = new Map<string, string>();
  /** A member's ID starts with its client ID or instance ID. */
  const restoreMember = (id: string): string => {
    const start = [...ids.originals.keys()]
      .filter((one) => id.startsWith(`${one}-`))
      .reduce((longest, one) => (one.length > longest.length ? one : longest), "");
    const told = ids.restore(start) + id.slice(start.length);
    members.set(told, id);
    return told;
  };
  const mask = (text: string, field: string): string => {
    if (MEMBER.test(field)) return members.get(text) ?? text;
    return CHOSEN.test(field) ? ids.mask(text) : text;
  };
  const restore = (text: string, field: string): string => {
    if (MEMBER.test(field)) return restoreMember(text);
    return CHOSEN.test(field) || field === "metadata" ? ids.restore(text) : text;
  };
  return {
    request: (message) => mapTexts(message, mask) as typeof message,
    response: (message) => (ids.originals.size === 0 ? message : mapTexts(message, restore)),
  };
}
