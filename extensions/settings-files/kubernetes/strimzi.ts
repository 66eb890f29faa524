/** What depends on the version of Strimzi's operator. Versions are as `ordinalOf` returns them. */

import { isSimulated } from "../../../src/scenario/settings/names/spelling.ts";
import type { FileContents } from "../contents.ts";
import { at, fieldsOf, type Tree, textAt } from "../text/tree.ts";
import { unknownSetting } from "../unknown.ts";
import { ordinalOf, valueSince } from "./installations.ts";

/** The Kafka that the operator runs if a resource names none. That of the versions after 1.2 is not known. */
const RELEASES = `0.19=2.5 0.20=2.6 0.21=2.7 0.23=2.8 0.26=3.0 0.28=3.1 0.29=3.2 0.32=3.3 0.34=3.4 0.36=3.5 0.38=3.6
  0.40=3.7 0.43=3.8 0.45=3.9 0.46=4.0 0.48=4.1 0.51=4.2 1.1=4.3 1.3`;

/** The prefixes of the settings that the operator drops from `spec.kafka.config`. */
const FORBIDDEN = `listeners advertised. broker. listener. host.name port log.dir zookeeper.connect
  node.id process.roles controller.`.split(/\s+/);
/** The exceptions, each with the first version that allows it. */
const ALLOWED_SINCE: { readonly [setting: string]: number } = {
  "zookeeper.connection.timeout.ms": 0,
  "controller.quorum.election.backoff.max.ms": 0,
  "controller.quorum.election.timeout.ms": 0,
  "controller.quorum.fetch.timeout.ms": 0,
  "broker.session.timeout.ms": 48,
  "broker.heartbeat.interval.ms": 48,
  "controller.socket.timeout.ms": 48,
};

function installedVersion({ context }: FileContents): number | undefined {
  const own = (context.installations ?? []).filter(({ product }) => product === "strimzi");
  const versions = new Set(own.map(({ version }) => ordinalOf(version)));
  return versions.size === 1 ? [...versions][0] : undefined;
}

/** Returns the oldest and the newest operator that may run a `Kafka` resource. */
function possibleVersions(resource: Tree, contents: FileContents): readonly [number, number] {
  const installed = installedVersion(contents);
  if (installed !== undefined) return [installed, installed];
  // 0.48 added Kafka 4.1, and removed 3.9.
  const release = ordinalOf(textAt(resource, "spec", "kafka", "version")) ?? 4_00;
  if (release < 4_00 || at(resource, "spec", "zookeeper")) return [0, 47];
  return [release > 4_00 ? 48 : 0, Number.MAX_SAFE_INTEGER];
}

export function addDefaultRelease(contents: FileContents): void {
  const version = installedVersion(contents);
  if (version === undefined) return;
  contents.setDefaultRelease(
    `Strimzi ${Math.floor(version / 100)}.${version % 100}`,
    valueSince(RELEASES, version),
  );
}

/** Returns the settings of a `Kafka` resource that reach its brokers. */
export function allowedByStrimzi(resource: Tree, contents: FileContents): Tree {
  const [oldest, newest] = possibleVersions(resource, contents);
  const allowed = fieldsOf(at(resource, "spec", "kafka", "config")).filter(([name, { line }]) => {
    const since = ALLOWED_SINCE[name] ?? Number.POSITIVE_INFINITY;
    if (since <= oldest || !FORBIDDEN.some((prefix) => name.startsWith(prefix))) return true;
    if (since <= newest) {
      contents.unknown(
        unknownSetting(name),
        line,
        `Strimzi ignores ${name} before version 0.${since}, and no file gives its version`,
        name,
      );
    } else if (name === "broker.rack" || isSimulated(name, "broker")) {
      contents.remark(
        line,
        `Strimzi ignores ${name} in config, and so does this trial`,
        "as-in-kafka",
        name,
      );
    }
    return false;
  });
  return { line: resource.line, fields: new Map(allowed) };
}

/**
 * A new pool takes its IDs in order from an annotation such as `[3, 10-12]`. One with too few IDs is only
 * for the nodes that are added later.
 */
export function chosenNodeIds(pool: Tree, replicas: number): number[] | undefined {
  const text = textAt(pool, "metadata", "annotations", "strimzi.io/next-node-ids") ?? "";
  const ranges = [...text.matchAll(/(\d+)(?:\s*-\s*(\d+))?/g)].flatMap(
    ([, first, last = first]) => {
      const length = Math.min(replicas, Number(last) - Number(first) + 1);
      return Array.from({ length }, (_, i) => Number(first) + i);
    },
  );
  const ids = [...new Set(ranges)];
  return ids.length < replicas ? undefined : ids.slice(0, replicas);
}
