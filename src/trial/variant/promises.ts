/**
 * Separates what clients are promised from how Kafka keeps those promises. A variant is judged only by the
 * former, because it changes the protocol on purpose.
 */
import type { CheckName } from "../../checks/catalogue.ts";
import type { Finding } from "../../checks/finding.ts";
import { INVARIANTS } from "../../checks/invariants/index.ts";
import type { WaiverId } from "../../checks/waivers/table.ts";

/** The checks that a counterexample leads with, worst first. */
export const GUARANTEES: readonly string[] = [
  "NoAcknowledgedWriteLost",
  "OffsetImmutability",
  "OrderPerKey",
  "duplicate",
  "CommittedOffsetsKept",
  "AbortedNotRead",
  "OpenTransactionsHidden",
  "SumKept",
  "StreamedOnce",
  "Convergence",
  "EverybodyGoesOn",
] satisfies CheckName[];

/** These checks also fail for a replica's state. Only the listed details mean that a client was harmed. */
const HARMFUL_DETAILS: { readonly [check: string]: readonly string[] } = {
  NoAcknowledgedWriteLost: ["in-history"],
  OffsetImmutability: ["in-history"],
  CommittedOffsetsKept: ["no-offset", "other-offset"],
} satisfies { [Check in CheckName]?: string[] };

/** The checks of Kafka's protocol. `OwedOutcome` is one, because its bounds follow from that protocol. */
export const PROTOCOL_RULES: ReadonlySet<string> = new Set(
  [...Object.keys(INVARIANTS), "OwedOutcome" satisfies CheckName].filter(
    (check) => !GUARANTEES.includes(check),
  ),
);

/** The detail of a quorum's finding that clients can see. */
export const CHANGE_UNDONE = "change-undone";

export function harmsClients({ check, detail = "", isCustom }: Finding): boolean {
  if (isCustom || detail === CHANGE_UNDONE) return true;
  return !PROTOCOL_RULES.has(check) && (HARMFUL_DETAILS[check]?.includes(detail) ?? true);
}

/** With these causes, the user has given up order, uniqueness or complete reads under any protocol. */
const OF_CLIENTS: readonly string[] = [
  "acks-0",
  "acks-1",
  "overtaken-retry",
  "first-copy-removed",
  "abandoned-send",
  "key-moved",
  "sent-again",
  "deleted-unread",
] satisfies WaiverId[];

const GIVEN_UP: readonly string[] = ["OrderPerKey", "duplicate"] satisfies CheckName[];

/** True if the clients' own settings or behavior allow this finding, whatever the protocol is. */
export function isGivenUp(check: string, waiver: string): boolean {
  return (GIVEN_UP.includes(check) || !GUARANTEES.includes(check)) && isOfClients(waiver);
}

export function isOfClients(cause: string): boolean {
  return OF_CLIENTS.includes(cause);
}

/** Sorts findings so that the guarantees come first. */
export function byGuarantee(a: { readonly check: string }, b: { readonly check: string }): number {
  const rank = (check: string): number =>
    GUARANTEES.includes(check) ? GUARANTEES.indexOf(check) : GUARANTEES.length;
  return rank(a.check) - rank(b.check);
}
