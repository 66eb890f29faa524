/**
 * Notices when a quorum undoes a commit. Brokers and clients act on whatever it has committed, so any such
 * loss counts as harm. A finding names the topic or the setting, if one was undone.
 */
import { INVARIANTS } from "../../checks/catalogue.ts";
import type { Finding } from "../../checks/finding.ts";
import type { SettingsResource } from "../../observe/state/metadata.ts";
import { readRestored } from "../../observe/state/zookeeper-metadata.ts";
import { BROKER_RESOURCE } from "../../protocol/constants.ts";
import type { Micros } from "../../sim/index.ts";
import { plural } from "../../util/numbers.ts";
import type { TrialParts } from "../extension.ts";
import type { Participant } from "../participant.ts";
import { CHANGE_UNDONE } from "./promises.ts";
import type { RunningVariant } from "./running-variant.ts";

export class UndoneChanges implements Participant {
  readonly #parts: TrialParts;
  readonly #running: RunningVariant;
  /** The first one of each topic or broker. */
  readonly #findings = new Map<string, Finding>();
  #firstLoss: Finding | null = null;

  constructor(parts: TrialParts, running: RunningVariant) {
    this.#parts = parts;
    this.#running = running;
    const { view } = parts.cluster;
    view.onAssigned(({ name, topic, assignment }, before, { restored, at }) => {
      if (restored && (before === null) !== (assignment === null))
        this.#undone(topic, `${before === null ? "deletion" : "creation"} of ${name}`, at);
    });
    view.ensemble.onForgotten(({ restored, txns, at }) => {
      readRestored(restored, at, { settings: (resource) => this.#settingsUndone(resource, at) });
      this.#commitsUndone(plural(txns.length, "committed transaction"), at);
    });
    view.quorum.onForgotten(({ lost, at }) => {
      const records = lost.flatMap((batch) => batch.records);
      this.#commitsUndone(plural(records.length, "committed metadata record"), at);
      for (const record of records) {
        if (record.type !== "Config") continue;
        const type = record.resourceType === BROKER_RESOURCE ? "broker" : "topic";
        this.#settingsUndone({ type, name: record.resourceName }, at);
      }
    });
  }

  #settingsUndone({ type, name }: SettingsResource, at: Micros): void {
    // With ZooKeeper, a topic's settings are written before its creation is acknowledged.
    if (type === "topic" && !this.#parts.cluster.view.topics.has(name)) return;
    const owner = name === "" ? "all brokers" : `${type} ${name}`;
    this.#undone(name, `change to the settings of ${owner}`, at);
  }

  #undone(resource: string, change: string, at: Micros): void {
    // Brokers create an internal topic again when they need it.
    if (!this.#running.hasDiffered || resource.startsWith("__") || this.#findings.has(resource))
      return;
    this.#findings.set(resource, this.#findingOf(`the committed ${change} was undone`, at));
  }

  #commitsUndone(commits: string, at: Micros): void {
    if (this.#running.hasDiffered)
      this.#firstLoss ??= this.#findingOf(`a new leader of the quorum undid ${commits}`, at);
  }

  #findingOf(observed: string, at: Micros): Finding {
    const isKRaft = this.#parts.cluster.zooKeepers.length === 0;
    const check = isKRaft ? "QuorumKeepsCommitted" : "ZabLeaderLogCompleteness";
    const description = INVARIANTS[check]?.description ?? "";
    return { check, at, description, observed, detail: CHANGE_UNDONE };
  }

  /** By now, the waivers have seen the loss too. */
  checkHistory(): void {
    const { ensemble, quorum } = this.#parts.cluster.view;
    const bypassedAt = ensemble.bypassedAt ?? quorum.bypassedAt;
    if (bypassedAt !== null) this.#commitsUndone("what its predecessor committed", bypassedAt);
    for (const finding of this.#findings.values()) this.#parts.report(finding);
    if (this.#findings.size === 0 && this.#firstLoss !== null) this.#parts.report(this.#firstLoss);
  }
}
