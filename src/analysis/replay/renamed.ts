/** Gives stored files today's names for the bugs, waivers and shipped scenarios that were renamed. */
import type { Expected } from "../../scenario/scenario.ts";

const RENAMED: ReadonlyMap<string, string> = new Map([
  ["deposed-unheard", "missed-deposition"],
  ["examples/orders/mended.yaml", "examples/orders/fixed.yaml"],
  ["forgotten-proposal", "proposal-forgotten"],
  ["former-leader", "former-leader-not-a-replica"],
  ["former-office", "stale-leadership"],
  ["last-change-only", "missed-deposition"],
  ["last-replica", "only-former-replicas-eligible"],
  ["locked-out-broker", "broker-locked-out"],
  ["log-begun-anew", "restarted-log"],
  ["lost-partition", "former-replica-eligible"],
  ["lost-record", "missed-deposition"],
  ["no-broker-epoch", "follower-without-broker-epoch"],
  ["offline-for-good", "eligible-replicas-cleared"],
  ["offline-partition", "eligible-replicas-cleared"],
  ["one-batch-remembered", "producer-state-lost"],
  ["reduced-and-grown", "former-replica-eligible"],
  ["removed-disk", "removed-disk-eligible"],
  ["truncated-inside-a-batch", "truncated-inside-batch"],
]);

export function currentName(stored: string): string {
  return RENAMED.get(stored) ?? stored;
}

export function withCurrentWaiver<Finding extends { readonly waiver: string }>(
  finding: Finding,
): Finding {
  return { ...finding, waiver: currentName(finding.waiver) };
}

function withCurrentExpectation(expected: Expected): Expected {
  return { ...expected, ...(expected?.outside && { outside: expected.outside.map(currentName) }) };
}

interface JournalNames {
  readonly arguments?: readonly string[];
  readonly expectations?: readonly Expected[];
}

export function withCurrentHeaderNames<Header extends JournalNames>(header: Header): Header {
  const { arguments: scenarios, expectations } = header;
  return {
    ...header,
    ...(scenarios && { arguments: scenarios.map(currentName) }),
    ...(expectations && { expectations: expectations.map(withCurrentExpectation) }),
  };
}
