/** The changes that an audit tries if ZooKeeper's own limits outlast the brokers' session. */
import { BROKER_DEFAULTS } from "../../src/model/kafka/config.ts";
import { type ZooKeeperConfig, zooKeeperConfig } from "../../src/model/zookeeper/config.ts";
import { TIMEOUTS } from "../../src/scenario/cluster/timeouts.ts";
import { type Edit, zooKeeperEdit } from "./edits.ts";
import type { System } from "./system.ts";

interface Limit {
  readonly name: string;
  readonly risk: string;
  /** The model's setting, which counts ticks. */
  readonly key: "minSessionTimeoutTicks" | "syncLimit";
  /** The fewest ticks that it is lowered to. */
  readonly least: number;
  /** Returns the line for ZooKeeper's file. */
  written(ticks: number, config: ZooKeeperConfig): { setting: string; value: number };
}

const LIMITS: readonly Limit[] = [
  {
    name: "shorter minimum session",
    risk: "any pause that long moves the broker's leaders",
    key: "minSessionTimeoutTicks",
    least: 1,
    written: (ticks, { tickTime }) => ({ setting: "minSessionTimeout", value: ticks * tickTime }),
  },
  {
    name: "shorter sync limit",
    risk: "a server that is only slow leaves the quorum",
    key: "syncLimit",
    least: 2,
    written: (value) => ({ setting: "syncLimit", value }),
  },
];

export const ZOOKEEPER_TRADE_OFFS = LIMITS.map((limit) => ({
  name: limit.name,
  risk: limit.risk,
  apply: (system: System) => withinSession(system, limit),
}));

function withinSession(
  system: System,
  { key, least, written }: Limit,
): { system: System; edits: Edit[] } {
  const { quorum, timeouts, zookeeperConfig } = system;
  const preset = TIMEOUTS[timeouts];
  const config = zooKeeperConfig({ ...preset.zookeeper, ...zookeeperConfig });
  const session = { ...BROKER_DEFAULTS, ...preset.broker, ...system.config }[
    "zookeeper.session.timeout.ms"
  ];
  const ticks = Math.max(least, Math.floor(session / config.tickTime));
  const isUsed = quorum.kind === "zookeeper" && (quorum.size > 1 || key !== "syncLimit");
  const edit = isUsed && ticks < config[key] && zooKeeperEdit(system, key, written(ticks, config));
  if (!edit) return { system, edits: [] };
  return {
    system: { ...system, zookeeperConfig: { ...zookeeperConfig, [key]: ticks } },
    edits: [edit],
  };
}
