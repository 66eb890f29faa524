/** Records the settings and racks of a cluster whose nodes are configured one by one. */

import { TIMING } from "../../src/scenario/settings/names/bearing.ts";
import { isSimulated } from "../../src/scenario/settings/names/spelling.ts";
import type { FileContents } from "./contents.ts";
import { SOME_RACKS_WARNING } from "./deployment.ts";
import type { Pool } from "./pools.ts";
import type { Entry } from "./text/properties.ts";
import { ANYTHING, RACKS, unknownSetting } from "./unknown.ts";

/** The name of the note on brokers whose `min.insync.replicas` differs. */
export const MIN_ISR_NOTE = "minimums";

export interface ConfiguredNode extends Pool {
  /** The settings in force, by Kafka's names. */
  readonly settings: ReadonlyMap<string, Entry>;
}

/** These differ between the nodes of any cluster. */
const PER_NODE = /^(log\.dirs?|process\.roles|broker\.rack)$/;
const EXPRESSION = /[$`{#]/;

/** For the settings that decide whether records survive, a higher score is safer. */
const SAFETY: { readonly [setting: string]: (value: string) => number } = {
  "min.insync.replicas": Number,
  "default.replication.factor": Number,
  "offsets.topic.replication.factor": Number,
  "unclean.leader.election.enable": (value) => Number(value.toLowerCase() !== "true"),
};

/** Picks the value that stands for nodes that disagree: the least safe, the most common, or else the last. */
export function prevailing<Value extends { readonly value: string }>(
  setting: string,
  given: readonly Value[],
): Value {
  const safety = ({ value }: Value): number =>
    SAFETY[setting] && EXPRESSION.test(value) ? -1 : (SAFETY[setting]?.(value) ?? 0);
  const share = ({ value }: Value): number => given.filter((one) => one.value === value).length;
  return given.reduce((best, one) =>
    (safety(best) - safety(one) || share(one) - share(best)) >= 0 ? one : best,
  );
}

export function brokersOf<Node extends Pool>(nodes: readonly Node[]): Node[] {
  return nodes.filter(({ roles }) => roles.includes("broker"));
}

/** Returns what identifies a node among those of other files. `setting` looks up one of its values. */
export function identityOf(
  setting: (name: string) => string | undefined,
): Pick<Pool, "id" | "rack" | "quorum"> {
  const [id = "", rack] = [setting("node.id") ?? setting("broker.id"), setting("broker.rack")];
  const voters = setting("controller.quorum.voters")?.match(/\d+(?=@)/g);
  const quorum = voters?.sort().join() ?? (setting("zookeeper.connect") && "zookeeper");
  return {
    ...(/^\d+$/.test(id) && { id: Number(id) }),
    ...(rack && !EXPRESSION.test(rack) && { rack }),
    ...(quorum && { quorum }),
  };
}

/** True for a simulated setting whose value is only known on the running node. */
export function isComputed({ name, value, isUnset }: Entry): boolean {
  return /\$[({\w]|`|\{[{%]/.test(value) && !isUnset && isSimulated(name, "broker");
}

/** Settings are interpolated later, which must not change a value that already was. */
export function escaped(entry: Entry): Entry {
  return entry.isUnset ? entry : { ...entry, value: entry.value.replaceAll("$", "$$$$") };
}

/** All simulated nodes have the same settings, so a warning names the nodes that differ. */
export function addNodeSettings(nodes: readonly ConfiguredNode[], contents: FileContents): void {
  const brokers = brokersOf(nodes);
  for (const [setting, { name, value, line }] of nodes.flatMap(({ settings }) => [...settings])) {
    contents.accounted.add(line);
    if (setting === "process.roles" && !/^[a-z, "']*$/.test(value))
      contents.warnComputed(line, name, ANYTHING);
  }
  for (const setting of new Set(nodes.flatMap(({ settings }) => [...settings.keys()]))) {
    const holders = brokers.some(({ settings }) => settings.has(setting)) ? brokers : nodes;
    const entry = prevailing(
      setting,
      holders.flatMap(({ settings }) => settings.get(setting) ?? []),
    );
    const matters = isSimulated(setting, "broker") && !PER_NODE.test(setting);
    if (isComputed({ ...entry, name: setting })) {
      if (matters) contents.warnComputed(entry.line, entry.name);
      continue;
    }
    contents.entries.push({ ...escaped(entry), place: "broker", isVerbatim: true });
    const odd = holders.filter(({ settings }) => settings.get(setting)?.value !== entry.value);
    if (!matters || odd.length === 0) continue;
    const isOfControllers = holders === nodes && odd.every((one) => brokers.includes(one));
    const names = odd.map(({ name }) => name).join(", ");
    const text = isOfControllers
      ? "is set only on the controllers"
      : `is not set that way on ${names}`;
    if (setting === "min.insync.replicas" && odd.every(({ minIsr }) => minIsr !== undefined)) {
      const rule = "An audit applies each broker's own value, and other commands apply the lowest";
      // A higher minimum stops writes sooner.
      contents.warn(entry.line, `${entry.name}=${entry.value} ${text}. ${rule}`, MIN_ISR_NOTE, {
        bearsOn: TIMING,
        remedy: `Give every broker the same ${setting}`,
      });
      continue;
    }
    const isOpen = setting in SAFETY && odd.some(({ settings }) => !settings.has(setting));
    const warning = `${entry.name}=${entry.value} ${text}, but applies to all nodes`;
    // A broker without this setting has the unsafe value, unless its image has another default.
    if (isOpen && !isOfControllers && setting === "min.insync.replicas")
      contents.unknown(unknownSetting(setting), entry.line, `${warning}, except in an audit`);
    else contents.unknown(isOpen ? ANYTHING : undefined, entry.line, `${warning} in this trial`);
  }
}

export function addRacks(nodes: readonly ConfiguredNode[], contents: FileContents): void {
  const given = brokersOf(nodes).flatMap(({ settings, replicas }) =>
    Array.from({ length: replicas }, () => settings.get("broker.rack")),
  );
  const computed = given.find((one) => one !== undefined && EXPRESSION.test(one.value));
  const some = given.find((one) => one !== undefined);
  if (computed !== undefined) {
    contents.setRackAware(computed.line);
    contents.warnComputed(computed.line, "broker.rack", RACKS);
  } else if (some !== undefined && given.includes(undefined)) {
    contents.unknown(RACKS, some.line, SOME_RACKS_WARNING);
  } else if (some !== undefined) {
    const racks = given.map((one) => one?.value).join(",");
    contents.set("cluster.racks", racks, "broker.rack", some.line);
    contents.notes.push({ name: "broker.rack", key: "cluster.racks" });
  }
}
