/** What the steps of a rollout refer to, and the ways in which they can contradict their scenario. */
import { stepOfTrigger } from "../../faults/triggers/rollouts.ts";
import { suggestion } from "../../util/nearest.ts";
import { TRIAL_COMMAND } from "../../util/trial-command.ts";
import { minorOf } from "../../util/versions.ts";
import { brokerIds, reservedIdIn } from "../cluster/broker-ids.ts";
import {
  findRelease,
  isBefore,
  NEWEST_KAFKA,
  OLDEST_KAFKA,
  releaseOfScenario,
} from "../cluster/kafka-release.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";
import { ACTION_NAMES, type NodeMode, type RolloutPlan, type RolloutStep } from "./schema.ts";

type Servers = Pick<ParsedScenario, "cluster" | "rollout">;

/** Includes the controllers that a migration adds. */
export function controllerCount({ cluster, rollout }: Servers): number {
  return cluster.controllers ?? rollout?.controllers ?? 0;
}

/** True if the voters are stored in the metadata log (KIP-853). */
export function hasDynamicVoters(scenario: Servers): boolean {
  return controllerCount(scenario) > 0 && scenario.cluster.config["kraft.version"] === 1;
}

/** The names of the servers in a step's target. Empty if the cluster has none of them. */
export function serversIn(target: string, scenario: Servers): string[] {
  const named = (prefix: string, length: number): string[] =>
    Array.from({ length }, (_, i) => `${prefix}${i + 1}`);
  const groups: { readonly [group: string]: string[] } = {
    brokers: brokerIds(scenario.cluster).map((id) => `b${id}`),
    controllers: named("ctl", controllerCount(scenario)),
    zookeeper: named("zk", scenario.cluster.zookeeper),
  };
  return (
    groups[target] ??
    Object.values(groups)
      .flat()
      .filter((name) => name === target)
  );
}

/** The release that a step names, such as `4.4.0`, or null if it names none. */
export function releaseOfStep({ kafka, features }: RolloutStep, plan: RolloutPlan): string | null {
  const written = kafka ?? features;
  if (typeof written !== "string") return null;
  const name = written === "target" ? (plan.target ?? NEWEST_KAFKA.name) : written;
  return name.split(".").length > 2 ? name : (findRelease(name)?.patch ?? name);
}

/** The inter-broker protocol that a step names, such as `3.9` or `current`. */
export function protocolOfStep({ protocol }: RolloutStep, plan: RolloutPlan): string | undefined {
  return protocol && minorOf(releaseOfStep({ kafka: protocol }, plan) ?? protocol);
}

const MODES = { zookeeper: "ZooKeeper", migration: "migration", kraft: "KRaft" };

/** For example `roll brokers to KRaft mode`. */
export function formatStep(step: RolloutStep, plan: RolloutPlan): string {
  const { roll, mode, features } = step;
  const release = releaseOfStep(step, plan);
  if (roll !== undefined) {
    const changes = [mode && `${MODES[mode]} mode`, release].filter(Boolean).join(" on ");
    const rolled = `roll ${roll}${changes && ` to ${changes}`}`;
    const protocol = protocolOfStep(step, plan);
    if (protocol === undefined) return rolled;
    return `${rolled} with ${protocol === "current" ? "the same protocol" : `protocol ${protocol}`}`;
  }
  if (typeof features === "object")
    return `set ${Object.entries(features)
      .map((level) => level.join("="))
      .join(", ")}`;
  if (release !== null) return `set the features of ${release}`;
  return ACTION_NAMES.flatMap((action) => (step[action] ? `${action} ${step[action]}` : [])).join();
}

/** The mode in which a broker or controller first starts. */
export function firstMode(name: string, { cluster }: Servers): NodeMode {
  if (cluster.zookeeper === 0) return "kraft";
  return name.startsWith("ctl") ? "migration" : "zookeeper";
}

/** Rejects only steps that cannot be carried out. An operator's mistake is a valid scenario. */
export function checkRollout(
  scenario: ParsedScenario,
  fail: (path: readonly PropertyKey[], message: string) => void,
): void {
  const { rollout, cluster, faults } = scenario;
  const names = (rollout?.steps ?? []).flatMap(({ name }, i) => [name ?? [], `${i + 1}`].flat());
  faults.forEach(({ when }, i) => {
    const step = stepOfTrigger(when?.moment ?? "");
    if (step !== null && !names.includes(step))
      fail(["faults", i, "when"], `no step "${step}" in rollout.steps.${suggestion(step, names)}`);
  });
  if (rollout === undefined) return;
  if (rollout.controllers !== undefined && cluster.zookeeper === 0) {
    fail(["rollout", "controllers"], "a migration starts with ZooKeeper, on Kafka 3.9");
    return;
  }
  const first = releaseOfScenario(scenario);
  if (rollout.controllers !== undefined && isBefore(first, "3.9")) {
    const upgrade = `${TRIAL_COMMAND} run upgrade --real --kafka ${first.name}`;
    fail(
      ["rollout", "controllers"],
      `a migration starts on Kafka 3.9. To rehearse the way there: ${upgrade}`,
    );
    return;
  }
  const reserved = rollout.controllers === undefined ? null : reservedIdIn(cluster);
  if (reserved !== null) fail(["cluster", "firstBroker"], reserved);
  const deployed = new Map<string, Deployed>();
  rollout.steps.forEach((step, i) => {
    const isRepeated = step.name && rollout.steps.findIndex(({ name }) => name === step.name) < i;
    const problem = isRepeated
      ? `another step is already named "${step.name}"`
      : (shapeProblem(step) ?? clusterProblem(step, scenario, rollout, deployed));
    if (problem !== null) fail(["rollout", "steps", i], problem);
  });
}

function shapeProblem(step: RolloutStep): string | null {
  if (ACTION_NAMES.filter((action) => action in step).length !== 1)
    return `expected exactly one of ${ACTION_NAMES.join(", ")}`;
  if ((step.mode ?? step.kafka) !== undefined && !/^[bc]/.test(step.roll ?? ""))
    return "mode and kafka only apply to a roll of brokers or controllers";
  if (step.protocol !== undefined && !step.roll?.startsWith("b"))
    return "protocol only applies to a roll of brokers";
  return "data" in step === "set-znode" in step ? null : "set-znode and data go together";
}

interface Deployed {
  readonly mode: NodeMode;
  readonly release: string;
}

/** Also applies the step to `deployed`, which has the servers that earlier steps have rolled. */
function clusterProblem(
  step: RolloutStep,
  scenario: Servers,
  plan: RolloutPlan,
  deployed: Map<string, Deployed>,
): string | null {
  const { start, retire, roll, until = "leaders" } = step;
  const ofZnode =
    (step["create-znode"] ?? step["delete-znode"] ?? step["set-znode"]) && "zookeeper";
  const target = start ?? retire ?? roll ?? ofZnode ?? ("features" in step ? "controllers" : null);
  if (target !== null && serversIn(target, scenario).length === 0)
    return `the cluster has no ${target}`;
  if ((step.mode !== undefined || until !== "leaders") && plan.controllers === undefined)
    return "this step is part of a migration, which needs ZooKeeper and rollout.controllers";
  const named = releaseOfStep(step, plan);
  if (named !== null && !(/^\d+\.\d+\.\d+$/.test(named) && findRelease(named)))
    return `expected a release from ${OLDEST_KAFKA.name} to ${NEWEST_KAFKA.name}, found ${named}`;
  if ("features" in step && named !== null && !findRelease(named)?.modes.includes("kraft"))
    return `expected the features of 3.9 or later, found ${named}`;
  const protocol = protocolOfStep(step, plan) ?? "current";
  if (protocol !== "current" && !findRelease(protocol)?.modes.includes("zookeeper"))
    return `expected current or a protocol from ${OLDEST_KAFKA.name} to 3.9, found ${protocol}`;
  for (const name of serversIn(roll ?? "", scenario)) {
    const mode = step.mode ?? deployed.get(name)?.mode ?? firstMode(name, scenario);
    const release = named ?? deployed.get(name)?.release ?? "3.9";
    deployed.set(name, { mode, release });
    if (mode === "zookeeper" && name.startsWith("ctl"))
      return "a controller has no ZooKeeper mode. To revert, retire the controllers";
    if (mode !== "kraft" && !findRelease(release)?.modes.includes("zookeeper"))
      return `Kafka ${release} runs only in KRaft mode, but ${name} is in ${MODES[mode]} mode`;
    if (mode !== "zookeeper" && !findRelease(release)?.modes.includes("kraft"))
      return `Kafka ${release} runs only in ZooKeeper mode here, but ${name} is in ${MODES[mode]} mode`;
    if (mode === "kraft" && step.protocol !== undefined)
      return `${name} is in KRaft mode, where a features step takes the place of protocol`;
  }
  return null;
}
