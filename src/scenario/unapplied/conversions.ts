/** Finds what a file says about another control plane or release than the one that runs. */

import { findRelease, isBefore, releaseOfScenario } from "../cluster/kafka-release.ts";
import { retargetFault } from "../cluster/mode.ts";
import { type Fields, isFields } from "../fields.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";
import { kraftSettings } from "../settings/control-plane.ts";
import { settingOf } from "../settings/names/spelling.ts";
import { harmless } from "../settings/read-settings.ts";
import { type Path, type Unapplied, valueAt } from "./unapplied.ts";

/** Explains why the other control plane is not in use. */
export function controlPlaneReason(scenario: ParsedScenario): string {
  const { name, modes } = releaseOfScenario(scenario);
  const isKRaft = scenario.cluster.controllers !== undefined;
  if (modes.length > 1) return `this cluster uses ${isKRaft ? "KRaft" : "ZooKeeper"}`;
  return isKRaft
    ? `Kafka ${name} has no ZooKeeper mode, so this cluster uses KRaft`
    : `Kafka ${name} is simulated only with ZooKeeper`;
}

export function conversions(scenario: ParsedScenario, file: Fields): Unapplied[] {
  const found = [...ofControlPlane(scenario, file), ...ofRoles(scenario, file)];
  return [...found.map((value) => ({ ...value, isConversion: true })), ...ofUpgrade(file)];
}

function* ofControlPlane(scenario: ParsedScenario, file: Fields): Iterable<Unapplied> {
  const isKRaft = scenario.cluster.controllers !== undefined;
  const reason = controlPlaneReason(scenario);
  const { mode, faults } = file;
  if (mode !== undefined && mode !== (isKRaft ? "kraft" : "zookeeper"))
    yield { path: ["mode"], reason };
  const [written, used] = isKRaft ? ["zookeeper", "controllers"] : ["controllers", "zookeeper"];
  if (valueAt(file, ["cluster", written])) {
    yield { path: ["cluster", written], outcome: `is replaced by cluster.${used}`, reason };
  }
  const settings = Object.keys(valueAt(file, ["cluster", "zookeeperConfig"]) ?? {});
  const dropped = isKRaft
    ? settings.map((key) => ["zookeeperConfig", key])
    : [["voters"], ["combined"]];
  for (const path of dropped.map((steps) => ["cluster", ...steps])) {
    if (valueAt(file, path)) yield { path, reason };
  }
  // A file with controllers is not converted, and the trial reports its faults that miss.
  if (!isKRaft || valueAt(file, ["cluster", "controllers"]) || !Array.isArray(faults)) return;
  for (const [i, fault] of faults.entries()) {
    for (const [field, value] of Object.entries(retargetFault(fault) as Fields)) {
      if (value === fault[field]) continue;
      const outcome = `is changed from ${fault[field]} to ${value}`;
      yield { path: ["faults", i, field], outcome, reason, consequence: harmless("chosen") };
    }
  }
}

/** `process.roles` and `controller.quorum.voters` shape only a cluster whose fields leave that open. */
function* ofRoles(scenario: ParsedScenario, file: Fields): Iterable<Unapplied> {
  const { controllers, combined, brokerConfig } = scenario.cluster;
  const sections: Path[] = [
    ["cluster", "config"],
    ...Object.keys(brokerConfig).map((id) => ["cluster", "brokerConfig", id]),
  ];
  for (const section of sections) {
    for (const [name, value] of Object.entries(valueAt(file, section) ?? {})) {
      const wanted = kraftSettings({ [settingOf(name)]: value });
      if (wanted === null) continue;
      const path = [...section, name];
      if (controllers === undefined) yield { path, reason: controlPlaneReason(scenario) };
      else if (wanted.combined && !combined) yield { path, reason: "cluster.combined is not set" };
      else if ((wanted.controllers ?? controllers) !== controllers) {
        const overriddenBy = ["cluster", "controllers"];
        yield { path, reason: `cluster.controllers is ${controllers}`, overriddenBy };
      }
    }
  }
}

function* ofUpgrade({ kafka }: Fields): Iterable<Unapplied> {
  if (!isFields(kafka) || kafka["version"] === undefined) return;
  const { version, from } = kafka;
  const [release, former] = [version, from].map((name) => findRelease(String(name)));
  if (release !== undefined && former !== undefined && isBefore(release, former.name)) {
    const reason = `the cluster gets the feature levels of ${former.name}, which ${release.name} may not support`;
    yield { path: ["kafka", "from"], outcome: "is newer than kafka.version", reason };
  }
}
