/** Makes the consumers of a generated scenario read from followers (KIP-392). */
import { RACK_AWARE_SELECTOR, REPLICA_SELECTOR } from "../../model/kafka/config.ts";
import { type Fields, isFields } from "../fields.ts";

const RACKS = ["a", "b", "c"];

/** Adds racks and the replica selector, and spreads the consumers over the racks. Given values stay. */
export function withFollowerReads(file: Fields): Fields {
  const cluster = fieldsOf(file["cluster"]);
  const racks = Array.isArray(cluster["racks"])
    ? cluster["racks"]
    : RACKS.slice(0, Number(cluster["brokers"] ?? RACKS.length));
  const consumers: unknown[] = Array.isArray(file["consumers"]) ? file["consumers"] : [];
  return {
    ...file,
    cluster: { ...withDefault(cluster, REPLICA_SELECTOR, RACK_AWARE_SELECTOR), racks },
    consumers: consumers.map((entry, i) =>
      withDefault(fieldsOf(entry), "client.rack", racks[(i + 1) % racks.length]),
    ),
  };
}

function fieldsOf(value: unknown): Fields {
  return isFields(value) ? value : {};
}

function withDefault(owner: Fields, setting: string, value: unknown): Fields {
  return { ...owner, config: { [setting]: value, ...fieldsOf(owner["config"]) } };
}
