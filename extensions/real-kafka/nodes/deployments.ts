/** What each broker and controller runs, and what follows from that for the checks and the clients. */
import type { ClusterFacts } from "../../../src/checks/invariants/facts.ts";
import { CannotRunKafka } from "../../../src/cluster/errors.ts";
import { BROKER_DEFAULTS, type BrokerConfig } from "../../../src/model/kafka/config.ts";
import type { ClusterView } from "../../../src/observe/state/cluster-view.ts";
import { settingsOfLevels } from "../../../src/scenario/cluster/feature-levels.ts";
import { findRelease } from "../../../src/scenario/cluster/kafka-release.ts";
import { brokerConfigs, featuresOf } from "../../../src/scenario/facts.ts";
import type { Fields } from "../../../src/scenario/fields.ts";
import { PROTOCOL_VERSION } from "../../../src/scenario/rollout/files.ts";
import type { NodeMode } from "../../../src/scenario/rollout/schema.ts";
import { firstMode, releaseOfStep, serversIn } from "../../../src/scenario/rollout/steps.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import { getOrCreate } from "../../../src/util/maps.ts";
import { minorOf } from "../../../src/util/versions.ts";
import { unobservableIn } from "../checks/unobservable.ts";
import type { Installation } from "./kafka-jvm.ts";
import { fetchesWithoutEpoch, settingsOfProtocol } from "./protocols.ts";

interface Deployment {
  readonly mode: NodeMode;
  readonly installation: Installation;
  /** What the rollout's steps have changed in the node's settings. */
  readonly settings?: { readonly [key: string]: string };
}

export type FeatureListener = (features: ClusterFacts["features"]) => void;

export type Install = (release: string) => Installation;

const NO_INSTALL: Install = (release) => {
  throw new CannotRunKafka(`rollout: this command cannot install Kafka ${release}`);
};

export class Deployments {
  /** The committed feature levels. */
  readonly levels = new Map<string, number>();
  /** The checks that cannot be evaluated right now, each with the reason. */
  readonly unjudged: Map<string, string>;
  /** The checks that could not be evaluated for a part of the trial, each with that part. */
  readonly suspended = new Map<string, string>();
  readonly notes: string[] = [];
  #onChange: FeatureListener = () => {};
  readonly #scenario: Scenario;
  readonly #view: ClusterView;
  readonly #first: Installation;
  readonly #installations = new Map<string, Installation>();
  readonly #current = new Map<string, Deployment>();
  readonly #planned = new Map<string, Deployment>();

  constructor(scenario: Scenario, view: ClusterView, first: Installation, install = NO_INSTALL) {
    const { rollout, cluster } = scenario;
    this.#scenario = scenario;
    this.#view = view;
    this.#first = first;
    this.unjudged = new Map(unobservableIn(scenario, first.version));
    for (const release of new Set(rollout?.steps.map((step) => releaseOfStep(step, rollout)))) {
      if (release === null || release === first.release) continue;
      this.#installations.set(release, install(release));
      if (first.changes?.patch !== undefined)
        this.notes.push(`--patch applies to ${first.version}, and not to ${release}`);
    }
    if (rollout === undefined && cluster.features === undefined) return;
    view.planes.onHandover(() => this.#changed());
    view.quorum.onCommitted(({ records }) => {
      for (const record of records) {
        if (record.type === "NoOp" && record.kraftVersion !== undefined)
          this.levels.set("kraft.version", record.kraftVersion);
      }
      const levels = records.filter((record) => record.type === "FeatureLevel");
      for (const { name, featureLevel } of levels) this.levels.set(name, featureLevel);
      if (levels.length > 0) this.#changed();
    });
  }

  /**
   * Calls `listener` when a release, a protocol, the control plane or a feature level has changed. It is also
   * called at once if the first protocol takes away a guarantee, which the scenario's facts do not show.
   */
  onChange(listener: FeatureListener): void {
    this.#onChange = listener;
    // Such a protocol implies ZooKeeper, which has not taken charge yet.
    if (this.#fetchesWithoutEpoch()) this.#changed(false);
  }

  /** Null stands for the release on which the trial starts. */
  installation(release: string | null): Installation {
    return this.#installations.get(release ?? "") ?? this.#first;
  }

  /** What the node's latest process runs. */
  of(node: string): Deployment {
    return getOrCreate(this.#current, node, () => ({
      mode: firstMode(node, this.#scenario),
      installation: this.#first,
    }));
  }

  /** Changes what the node runs from its next start on. */
  plan(node: string, mode: NodeMode | undefined, release: string | null, protocol?: string): void {
    const before = this.#planned.get(node) ?? this.of(node);
    const installation = release === null ? before.installation : this.installation(release);
    if (release !== null && mode === undefined && installation === before.installation)
      this.notes.push(`the rollout did not upgrade ${node}, which already ran ${release}`);
    const version = protocol === "current" ? this.protocolOf(node, before) : protocol;
    const settings = version !== undefined && { settings: { [PROTOCOL_VERSION]: version } };
    this.#planned.set(node, { ...before, mode: mode ?? before.mode, installation, ...settings });
  }

  /** A broker without the setting uses its release's protocol, and KRaft ignores the setting. */
  protocolOf(broker: string, { settings, installation }: Deployment = this.of(broker)): string {
    const { config, properties, brokerProperties, zookeeper } = this.#scenario.cluster;
    if (zookeeper === 0) return minorOf(installation.version);
    const all: Fields = {
      ...config,
      ...properties,
      ...brokerProperties?.[broker.slice(1)],
      ...settings,
    };
    return String(all[PROTOCOL_VERSION] ?? minorOf(installation.version));
  }

  starting(node: string): void {
    const planned = this.#planned.get(node);
    if (planned === undefined) return;
    this.#planned.delete(node);
    this.#current.set(node, planned);
    this.#changed();
  }

  #fetchesWithoutEpoch(): boolean {
    const brokers = serversIn("brokers", this.#scenario);
    return brokers.some((name) => fetchesWithoutEpoch(this.protocolOf(name)));
  }

  /** How the node's release, its protocol and the feature levels now differ from the scenario's settings. */
  changesOn(node: string): Partial<BrokerConfig> {
    return { ...this.#changesOfRelease(node), ...settingsOfProtocol(this.protocolOf(node)) };
  }

  #changesOfRelease(node: string): Partial<BrokerConfig> {
    const ofLevels = this.levels.has("metadata.version") ? settingsOfLevels(this.levels) : {};
    const { installation } = this.of(node);
    if (installation === this.#first) return ofLevels;
    const ofRelease = findRelease(installation.version)?.broker ?? {};
    const changed = Object.entries({ ...BROKER_DEFAULTS, ...ofRelease }).filter(
      ([key]) =>
        key.startsWith("feature.") || (key in ofRelease && !(key in this.#scenario.cluster.config)),
    );
    return { ...Object.fromEntries(changed), ...ofLevels };
  }

  #changed(isKRaft = this.#view.planes.inCharge !== "zookeeper"): void {
    const scenario = this.#scenario;
    const brokers = serversIn("brokers", scenario);
    const skipped = new Map(
      brokers.flatMap((name) => [...unobservableIn(scenario, this.of(name).installation.version)]),
    );
    for (const check of this.unjudged.keys())
      if (!skipped.has(check)) this.suspended.set(check, "while a broker ran an older release");
    this.unjudged.clear();
    for (const [check, reason] of skipped) this.unjudged.set(check, reason);
    const configs = brokerConfigs(scenario);
    const each = [...brokers, ...(isKRaft ? serversIn("controllers", scenario) : [])].flatMap(
      (name) => {
        const changes = this.changesOn(name);
        return configs.map((config) => ({ ...config, ...changes }));
      },
    );
    this.#onChange({
      ...featuresOf(each, isKRaft),
      fetchesWithoutEpoch: this.#fetchesWithoutEpoch(),
    });
  }
}
