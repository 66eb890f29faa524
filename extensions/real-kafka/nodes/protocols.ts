/** What a broker in ZooKeeper mode lacks under an older `inter.broker.protocol.version`. */
import type { BrokerConfig } from "../../../src/model/kafka/config.ts";
import { isOlder } from "../../../src/util/versions.ts";

/** Orders protocols such as `0.11.0-IV2` and `2.7`. One without a suffix is its release's last. */
function ordinal(protocol: string): string {
  const [release = "", suffix = "99"] = protocol.split("-IV");
  const [major, minor = "0", patch = "0"] = release.split(".");
  return [major, minor, major === "0" ? patch : "0", suffix].join(".");
}

function precedes(protocol: string, other: string): boolean {
  return isOlder(ordinal(protocol), ordinal(other));
}

/** The model's switches for a protocol. The versions are those of Kafka's `MetadataVersion`. */
export function settingsOfProtocol(protocol: string): Partial<BrokerConfig> {
  return {
    ...(precedes(protocol, "0.11.0-IV2") && { "feature.truncation": "hw" }),
    ...(precedes(protocol, "1.1-IV0") && { "feature.fetchSessions": false }),
    ...(precedes(protocol, "2.7-IV1") && { "feature.truncationOnFetch": false }),
    ...(precedes(protocol, "2.7-IV2") && { "feature.alterPartition": false }),
  };
}

/** True if a follower's fetch has no leader epoch (KIP-320). The model has no switch for that alone. */
export function fetchesWithoutEpoch(protocol: string): boolean {
  return precedes(protocol, "2.1-IV2");
}
