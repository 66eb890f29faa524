/**
 * What the seed decided about the configuration: every draw under the name that `--set` takes, or in short,
 * by what it belongs to.
 */
import { CONSUMER_DEFAULTS, PRODUCER_DEFAULTS } from "../../../model/clients/config.ts";
import { BROKER_DEFAULTS, TOPIC_KEYS } from "../../../model/kafka/config.ts";
import type { Drawn } from "../../../scenario/draw.ts";
import type { ResolvedScenario, Scenario } from "../../../scenario/scenario.ts";
import { parseDuration } from "../../../sim/index.ts";
import { field, items, together } from "./fields.ts";
import { plural } from "./text.ts";

export function everyDrawLines(drawn: readonly Drawn[]): string[] {
  if (drawn.length === 0) return [];
  const words = drawn.map(({ path, value }) => `${path}=${JSON.stringify(value)}`);
  return [field("drawn", words.join("  "))];
}

/**
 * What the lines of cluster, faults and nemesis say is left out, and so are settings drawn as Kafka's
 * default. The others have their own names, which `--set` takes too.
 */
export function drawnLines({ scenario, drawn }: ResolvedScenario): string[] {
  const groups = new Map<string, string[]>();
  let usual = 0;
  for (const { path, value } of drawn) {
    if (path === "maintenance" || saidElsewhere(path, scenario)) continue;
    // Whole lists and sets of settings take several lines each; `--verbose` has them.
    if (path === "faults" || path === "admin" || path.endsWith(".config")) continue;
    const { owner, key, byDefault } = placeOf(path, scenario);
    if (value === byDefault && !DURABILITY.has(key)) {
      usual++;
      continue;
    }
    const words = `${key}=${typeof value === "string" ? value : JSON.stringify(value)}`;
    const group = groups.get(owner);
    if (group === undefined) groups.set(owner, [words]);
    else group.push(words);
  }
  const texts = [...groups].map(([owner, words]) => {
    const more = words.length - MOST;
    const rest = more > 1 ? ` and ${more} others` : "";
    return `${owner}: ${(rest === "" ? words : words.slice(0, MOST)).join(" ")}${rest}`;
  });
  const operations = maintenanceWords(drawn);
  if (operations !== "") texts.push(`maintenance: ${operations}`);
  if (usual > 0) texts.push(`${plural(usual, "other setting")} as by default`);
  return items("drawn", texts);
}

/** So many settings of each owner are shown; `--verbose` has them all. */
const MOST = 3;

/** What people look for first when records are lost: shown whatever was drawn. */
const DURABILITY = new Set(["acks", "min.insync.replicas", "unclean.leader.election.enable"]);

const SAID_ELSEWHERE = [
  /^(mode|timeouts|duration|converge|cluster\.zookeeper|cluster\.brokers|nemesis\.intensity)$/,
  /^topics\[\d+\]\.(partitions|replicationFactor)$/,
  /^faults\[/,
  // What came of it is told.
  /^maintenance\./,
];

function saidElsewhere(path: string, scenario: Scenario): boolean {
  // How clients are that there are none of is nobody's question.
  const owner = /^(producers|consumers)\[(\d+)\]/.exec(path);
  if (owner !== null) {
    const clients = scenario[owner[1] as "producers" | "consumers"][Number(owner[2])];
    if (clients?.count === 0) return true;
  }
  if (path === "nemesis.clients" && scenario.nemesis?.clients !== true) return true;
  const load = /^(transfers|streams)\./.exec(path)?.[1] as "transfers" | "streams" | undefined;
  if (load !== undefined && scenario[load] === undefined) return true;
  const group = /^(producers|consumers)\[0\]\.count$/.exec(path)?.[1];
  // Of several groups the line of the cluster has the sum only.
  if (group !== undefined) return scenario[group as "producers" | "consumers"].length === 1;
  return SAID_ELSEWHERE.some((said) => said.test(path));
}

interface SettingDefault {
  readonly owner: string;
  readonly key: string;
  /** Kafka's; undefined for what is no setting of Kafka. */
  readonly byDefault: unknown;
}

type Defaults = { readonly [key: string]: unknown };

function placeOf(path: string, scenario: Scenario): SettingDefault {
  const setting = /^(.+?)\.config\.(.+)$/.exec(path);
  const key = setting?.[2] ?? "";
  if (setting?.[1] === "cluster") {
    return { owner: "brokers", key, byDefault: (BROKER_DEFAULTS as Defaults)[key] };
  }
  const one = /^(topics|producers|consumers)\[(\d+)\]\.(?:config\.)?(.+)$/.exec(path);
  if (one === null) return { owner: "others", key: path, byDefault: undefined };
  const [, group, index, own] = one as unknown as [string, keyof typeof DEFAULTS, string, string];
  const byDefault = setting === null ? undefined : DEFAULTS[group](own);
  if (group === "topics") {
    return { owner: scenario.topics[Number(index)]?.name ?? group, key: own, byDefault };
  }
  const several = scenario[group].length > 1;
  return { owner: several ? `${group}[${index}]` : group, key: own, byDefault };
}

const DEFAULTS = {
  topics: (key: string) =>
    (BROKER_DEFAULTS as Defaults)[(TOPIC_KEYS as { readonly [key: string]: string })[key] ?? ""],
  producers: (key: string) => (PRODUCER_DEFAULTS as Defaults)[key],
  consumers: (key: string) => (CONSUMER_DEFAULTS as Defaults)[key],
};

/** `reassign payments-0, elect preferred`, in order of time. A broker that is restarted is a fault. */
function maintenanceWords(drawn: readonly Drawn[]): string {
  const operations = drawn.flatMap(({ path, value }) => {
    if (path !== "maintenance" || "kind" in (value as object)) return [];
    const { at, ...operation } = value as { readonly at: string };
    const [kind, of] = Object.entries(operation)[0] as [string, string];
    return [{ at: parseDuration(at) ?? 0, words: together(`${kind} ${of}`) }];
  });
  operations.sort((a, b) => a.at - b.at);
  return operations.map(({ words }) => words).join(", ");
}
