/** What might remove or shorten each blocking state of an outage. */
import type { RemedyName } from "../../../checks/waivers/remedy-names.ts";
import type { BlockingState } from "../outcome.ts";

const FASTER_FAILOVER = ["shorter-session", "granted-session"] as const;
const IMPATIENT_CLIENTS = ["shorter-request-timeout", "shorter-fetch-timeout"] as const;

export const REMEDIES_OF_STATE: { readonly [State in BlockingState]: readonly RemedyName[] } = {
  "no-quorum": [
    "more-voters",
    "shorter-quorum-timeout",
    "longer-quorum-timeout",
    "longer-init-limit",
  ],
  "no-controller": [...FASTER_FAILOVER, "longer-session", "shorter-quorum-timeout"],
  "no-leader": ["three-replicas", "another-replica", "two-in-sync", "longer-session"],
  "leader-stopped": ["three-replicas", ...FASTER_FAILOVER, ...IMPATIENT_CLIENTS],
  "leader-not-ready": ["three-replicas", ...FASTER_FAILOVER, "longer-session"],
  "under-min-isr": [
    "three-replicas",
    "another-replica",
    "two-in-sync",
    "one-in-sync",
    "longer-lag-time",
    "throttle",
    "no-throttle",
    "longer-session",
  ],
  replication: [...FASTER_FAILOVER, "shorter-lag-time", "no-throttle"],
  "follower-backoff": ["shorter-fetch-backoff"],
  network: [...FASTER_FAILOVER, ...IMPATIENT_CLIENTS],
  saturated: ["throttle", "smaller-replica-fetches"],
  disk: ["faster-disks"],
  "read-replica": ["read-from-leader", "fresher-metadata", "shorter-fetch-timeout", "no-throttle"],
  "former-leader": [...IMPATIENT_CLIENTS, "fresher-metadata", "longer-session"],
  "no-response": [...IMPATIENT_CLIENTS, "shorter-quorum-timeout"],
  "client-backoff": ["shorter-client-backoff", "granted-session"],
  errors: ["three-replicas", "longer-poll-interval"],
  unassigned: [
    "static-members",
    "shorter-member-session",
    "longer-member-session",
    "longer-poll-interval",
  ],
  "open-transaction": ["shorter-transactions"],
  setting: ["larger-messages", "reset-to-earliest", "broker-timestamps"],
  indirect: [],
  unknown: [],
};
