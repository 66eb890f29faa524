/** The changes to settings that are worth trying against a harm: the audit's, and some that it never advises. */
import { BROKER_DEFAULTS } from "../../model/kafka/config.ts";
import { brokerDefaultsOf, findRelease } from "../../scenario/cluster/kafka-release.ts";
import { TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Harm } from "../../trial/twins/harm.ts";
import { CHANGES, type Change, COPIES, TRADE_OFFS, withTopicSetting } from "./changes.ts";
import { clusterEdits, type Edit } from "./edits.ts";
import { type Config, MIN_ISR, minIsrOf, type System, settingOf } from "./system.ts";

type Timeout = keyof typeof BROKER_DEFAULTS;

/** An outage counts as prevented if less than half of it is left, so halving a timeout would not do. */
const SHORTER_BY = 3;

function shorter(
  name: string,
  risk: string,
  keysOf: (system: System) => readonly Timeout[],
): Change {
  return {
    name,
    risk,
    against: ["outage"],
    apply(system) {
      const config = { ...BROKER_DEFAULTS, ...TIMEOUTS[system.timeouts].broker, ...system.config };
      const settings = Object.fromEntries(
        keysOf(system).map((key) => [key, Math.ceil(Number(config[key]) / SHORTER_BY)]),
      );
      return {
        system: { ...system, config: { ...system.config, ...settings } },
        edits: clusterEdits(system, settings),
      };
    },
  };
}

const OTHERS: readonly Change[] = [
  {
    name: "a flush for every write",
    risk: "every write waits for the disk",
    against: ["loss"],
    apply: (system) =>
      withTopicSetting(
        system,
        "flush.messages",
        1,
        (topic) => settingOf(topic, "flush.messages", system) !== 1,
      ),
  },
  {
    name: "one replica in sync",
    risk: "acknowledged records can be lost with a single broker",
    against: ["outage"],
    apply: (system) => withTopicSetting(system, MIN_ISR, 1, (topic) => minIsrOf(topic, system) > 1),
  },
  shorter(
    "shorter broker session",
    "any pause that long moves the broker's leaders",
    ({ quorum }) =>
      quorum.kind === "zookeeper"
        ? ["zookeeper.session.timeout.ms"]
        : ["broker.session.timeout.ms", "broker.heartbeat.interval.ms"],
  ),
  shorter("shorter replica lag", "a follower that is only slow leaves the ISR", () => [
    "replica.lag.time.max.ms",
  ]),
];

/** With fewer than three brokers, more replicas would take more than a setting. */
export function remediesFor({ kind }: Harm, { cluster }: Scenario): Change[] {
  const sought = kind === "violation" ? "finding" : kind;
  return [...CHANGES, ...TRADE_OFFS, ...OTHERS].filter(
    ({ against, addsReplicas }) =>
      against?.includes(sought) && !(addsReplicas && cluster.brokers < COPIES),
  );
}

/** One change for each setting that differs from its default, which puts it back. */
export function resetsOf(system: System, { kafka, clients }: Scenario): Change[] {
  const { version, from } = typeof kafka === "object" ? kafka : { version: kafka, from: undefined };
  const release = findRelease(version ?? "");
  // A resolved scenario spells out the defaults of its release.
  const ofRelease: { readonly [Name in Edit["owner"]]?: Partial<Config> } =
    release === undefined
      ? {}
      : {
          cluster: brokerDefaultsOf({ release, from: findRelease(from ?? "") ?? null }),
          ...(clients === undefined && { producer: release.producer, consumer: release.consumer }),
        };
  return (Object.keys(OWNERS) as Edit["owner"][]).flatMap((owner) => {
    const defaults = ofRelease[owner] ?? {};
    const { configsOf, edit } = OWNERS[owner];
    const changed = configsOf(system).flatMap((config) =>
      Object.keys(config).filter((key) => config[key] !== defaults[key]),
    );
    return [...new Set(changed)].map((setting) => {
      const value = defaults[setting];
      const reset: Editor = ({ [setting]: _, ...rest }) =>
        value === undefined ? rest : { ...rest, [setting]: value };
      return {
        name: `the default of ${setting}`,
        apply: (before) => ({
          system: edit(before, reset),
          edits: [{ owner, setting, value: "default", file: null, line: null }],
        }),
      };
    });
  });
}

type Editor = (config: Config) => Config;

interface Owner {
  configsOf(system: System): Config[];
  edit(system: System, editor: Editor): System;
}

function edited<Part extends { readonly config: Config }>(part: Part, editor: Editor): Part {
  return { ...part, config: editor(part.config) };
}

function clientsOwner(list: "producers" | "consumers"): Owner {
  return {
    configsOf: (system) => system[list].map(({ fields }) => fields.config),
    edit: (system, editor) => ({
      ...system,
      [list]: system[list].map((client) => ({ ...client, fields: edited(client.fields, editor) })),
    }),
  };
}

const OWNERS: { readonly [Name in Edit["owner"]]: Owner } = {
  topics: {
    configsOf: ({ topics }) => topics.map(({ config }) => config),
    edit: (system, editor) => ({
      ...system,
      topics: system.topics.map((topic) => edited(topic, editor)),
    }),
  },
  producer: clientsOwner("producers"),
  consumer: clientsOwner("consumers"),
  cluster: { configsOf: ({ config }) => [config], edit: edited },
};
