/**
 * Resolves which group protocol each `consumers:` entry uses. The consumer protocol (KIP-848) needs
 * Kafka 4, and excludes some settings of the classic one.
 */
import { concernedBy, controlPlaneOf } from "../../model/variants/registry.ts";
import { RandomStreams } from "../../sim/index.ts";
import { NEWEST_KAFKA } from "../cluster/kafka-release.ts";
import { type Fields, isFields } from "../fields.ts";
import { type Override, overrideAt } from "../overrides.ts";
import { withConcerned } from "../random/concerned.ts";
import { drawValues, isPick } from "../random/draw.ts";
import { GROUP_PROTOCOLS } from "../schema/scenario-schema.ts";
import { remark, type SettingNote } from "../settings/read-settings.ts";
import { withGroupOfId } from "./group-id.ts";

const PROTOCOL = "group.protocol";

/** Kafka's consumer rejects these with the consumer protocol, in which the broker decides them. */
export const CLASSIC_ONLY = [
  "session.timeout.ms",
  "heartbeat.interval.ms",
  "partition.assignment.strategy",
] as const;

function consumersOf(scenario: unknown): unknown[] {
  const consumers = isFields(scenario) ? scenario["consumers"] : undefined;
  return Array.isArray(consumers) ? consumers : [];
}

function wantsConsumerProtocol(entry: unknown): entry is Fields {
  return isFields(entry) && (entry["protocol"] === "consumer" || entry["protocol"] === "mixed");
}

/** For a variant of the consumer protocol, a random choice of protocol leaves out `classic`. */
export function steerProtocols(file: Fields, variant: string | null): Fields {
  if (variant === null || concernedBy(variant) !== "consumer protocol") return file;
  const consumers = consumersOf(file).map((entry) => {
    if (!isFields(entry) || !isPick(entry["protocol"])) return entry;
    const pick = entry["protocol"].pick.filter((one) => one !== "classic");
    return pick.length === 0 ? entry : { ...entry, protocol: { pick } };
  });
  return consumers.length === 0 ? file : { ...file, consumers };
}

/**
 * Selects the newest release if the trial asks for the consumer protocol and names neither a release
 * nor ZooKeeper. Either value of `--set group.protocol` does so, so that a comparison of the two
 * protocols runs on one release.
 */
export function withImpliedRelease(
  file: Fields,
  overrides: readonly Override[],
  seed: string,
  variant: string | null,
): readonly Override[] {
  if (file["kafka"] !== undefined || overrides.some(({ key }) => key === "kafka")) return overrides;
  const mode = overrides.findLast(({ key }) => key === "mode")?.value;
  const implied = [{ key: "kafka", value: NEWEST_KAFKA.name }, ...overrides];
  if (mode === "zookeeper") return overrides;
  const isAsked = overrides.some(
    ({ key, value, from }) =>
      key.endsWith(PROTOCOL) && (value === "consumer" || from === undefined),
  );
  if (isAsked) return implied;
  if (!consumersOf(file).some((entry) => isFields(entry) && "protocol" in entry)) return overrides;
  // Each choice has its own random stream, so this shows what the seed will choose.
  const { consumers, mode: written } = withConcerned(file, seed, variant) as Fields;
  const ahead = drawValues({ consumers, mode: written }, new RandomStreams(seed), []) as Fields;
  const needed = isPick(written) && variant !== null ? controlPlaneOf(variant) : null;
  const isUsed = consumersOf(ahead).some((one) => wantsConsumerProtocol(one) && one["count"] !== 0);
  return isUsed && (mode ?? needed ?? ahead["mode"]) !== "zookeeper" ? implied : overrides;
}

export interface ProtocolContext {
  /** The scenario before its random choices. */
  readonly written: unknown;
  readonly overrides: readonly Override[];
  readonly notes: SettingNote[];
}

/**
 * Settles each entry's group, and turns `protocol` into `group.protocol`.
 * A randomly chosen one falls back to classic on a cluster
 * that has no other. If the protocol was chosen randomly or by an override, the scenario's own
 * classic settings give way to it.
 */
export function withGroupProtocols(scenario: unknown, context: ProtocolContext): unknown {
  if (!isFields(scenario) || !Array.isArray(scenario["consumers"])) return scenario;
  const { cluster } = scenario;
  const level =
    isFields(cluster) && isFields(cluster["config"]) && cluster["config"]["group.version"];
  const others: Fields[] = [];
  const consumers = consumersOf(scenario)
    .map(withGroupOfId)
    .map((entry, i) => {
      if (!isFields(entry) || !isFields(entry["config"] ?? {})) return entry;
      const { protocol, ...member } = entry;
      if (protocol !== undefined && !GROUP_PROTOCOLS.some((one) => one === protocol)) return entry;
      const config = (member["config"] ?? {}) as Fields;
      const written = consumersOf(context.written)[i];
      const isDrawn = isFields(written) && isPick(written["protocol"]);
      const isGiven = (key: string) =>
        overrideAt(["consumers", i, "config", key], context.overrides);
      const wish = wantsConsumerProtocol(entry) && (level === 1 || !isDrawn) ? protocol : "classic";
      const chosen = config[PROTOCOL] ?? wish;
      if (chosen !== "consumer" && chosen !== "mixed") return member;
      const converted = { ...member, config: { ...config, [PROTOCOL]: "consumer" } };
      const yields = isDrawn || chosen === "mixed" || isGiven(PROTOCOL) !== null;
      const notes = isDrawn || chosen === "mixed" ? [] : context.notes;
      const own = yields ? withoutClassicSettings(converted, isGiven, notes) : converted;
      const count = Number(member["count"] ?? 1);
      if (chosen !== "mixed" || !(count > 1)) return own;
      // The new entry goes last, so that the positions in error messages stay right.
      others.push({ ...own, count: count - 1 });
      return { ...member, count: 1 };
    });
  return { ...scenario, consumers: [...consumers, ...others] };
}

function withoutClassicSettings(
  { assignor, config, ...member }: Fields & { readonly config: Fields },
  isGiven: (key: string) => Override | null,
  notes: SettingNote[],
): Fields {
  const dropped: string[] = CLASSIC_ONLY.filter((key) => key in config && isGiven(key) === null);
  const kept = Object.entries(config).filter(([key]) => !dropped.includes(key));
  if (assignor !== undefined && assignor !== "range") dropped.push("assignor");
  for (const name of member["group"] === undefined ? [] : dropped) {
    notes.push(
      remark(name, `the scenario's ${name} does not apply to group.protocol=consumer`, "chosen"),
    );
  }
  const remote = assignor === "range" ? { "group.remote.assignor": "range" } : {};
  return { ...member, config: { ...remote, ...Object.fromEntries(kept) } };
}
