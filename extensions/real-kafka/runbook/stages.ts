/** Follows each of the user's files through the steps of a rollout. */
import type { FileEdit } from "../../../src/cluster/runbook.ts";
import { releaseOfScenario } from "../../../src/scenario/cluster/kafka-release.ts";
import {
  mergedProperties,
  PROTOCOL_VERSION,
  type Properties,
  type ServerFile,
  type ServerRole,
  serverFiles,
} from "../../../src/scenario/rollout/files.ts";
import type { NodeMode, RolloutPlan } from "../../../src/scenario/rollout/schema.ts";
import {
  firstMode,
  protocolOfStep,
  releaseOfStep,
  serversIn,
} from "../../../src/scenario/rollout/steps.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import { minorOf } from "../../../src/util/versions.ts";
import { type EditedFile, writtenMode } from "./edited-file.ts";
import { brokerFile, controllerFile, finalizedFile } from "./guide.ts";
import { quorumOf } from "./quorum.ts";
import { replaceRemoved } from "./removed-settings.ts";

/** A complete file with which a step starts a server. */
export interface Stage extends ServerFile {
  /** The step's number, or 0 for the start of the trial. */
  readonly step: number;
  /** Null for the release on which the trial starts. */
  readonly release: string | null;
  /** The differences from the server's previous file. */
  readonly edits: readonly FileEdit[];
}

interface Start extends Pick<Stage, "step" | "release"> {
  readonly mode: NodeMode;
  readonly hasMigrated: boolean;
  /** The inter-broker protocol that a step has set. */
  readonly protocol?: string | undefined;
}

/** Returns the stages in the order of their steps. Servers that go through the same stage share it. */
export function stagesOf(scenario: Scenario, plan: RolloutPlan): Stage[] {
  const stages = new Map<string, Stage>();
  for (const role of ["controller", "broker"] as const) {
    for (const file of filesOf(plan, role)) {
      for (const server of serversIn(`${role}s`, scenario)) {
        let previous = file.properties;
        for (const start of startsOf(server, scenario, plan, file.properties)) {
          const { step, release } = start;
          const edited = fileAt(scenario, role, file.properties, start);
          if (start.protocol !== undefined && start.mode !== "kraft")
            edited.properties[PROTOCOL_VERSION] = start.protocol;
          if (release !== null) replaceRemoved(edited, releaseOfScenario(scenario).name, release);
          const edits = editsBetween(previous, edited, { step, file: file.name });
          const stage = { name: file.name, properties: edited.properties, step, release, edits };
          stages.set(JSON.stringify(stage), stage);
          previous = edited.properties;
        }
      }
    }
  }
  return [...stages.values()].sort((a, b) => a.step - b.step);
}

/** Only a migration creates a file for the controllers. */
function filesOf(plan: RolloutPlan, role: ServerRole): ServerFile[] {
  const own = serverFiles(plan, role);
  if (own.length > 0 || plan.controllers === undefined) return own;
  return serverFiles(plan, "broker")
    .slice(-1)
    .map((file) => ({ ...file, name: `the controllers' copy of ${file.name}` }));
}

/** For controllers without their own file, `original` is the brokers'. */
export function fileAt(
  scenario: Scenario,
  role: ServerRole,
  original: Properties,
  { mode, hasMigrated }: Pick<Start, "mode" | "hasMigrated">,
): EditedFile {
  const quorum = quorumOf(scenario);
  const isMigration = scenario.cluster.zookeeper > 0;
  if (role === "broker") {
    const isMoved = isMigration && mode === "kraft" && writtenMode(original) !== "kraft";
    const before = isMoved ? brokerFile(original, "migration", quorum).properties : original;
    return brokerFile(before, mode, quorum, hasMigrated);
  }
  const own = serverFiles(scenario.rollout, role).length > 0 ? original : null;
  const broker = own === null ? original : mergedProperties(scenario.rollout, "broker");
  if (!isMigration && writtenMode(original) === "kraft")
    return controllerFile(own, broker, mode, quorum);
  const migrating = controllerFile(own, broker, "migration", quorum);
  return mode === "migration" ? migrating : finalizedFile(migrating);
}

function* startsOf(
  server: string,
  scenario: Scenario,
  plan: RolloutPlan,
  file: Properties,
): Iterable<Start> {
  let start: Start = {
    step: 0,
    release: null,
    mode: firstMode(server, scenario),
    hasMigrated: false,
  };
  let isInService = start.mode !== "migration";
  if (isInService) yield start;
  for (const [i, step] of plan.steps.entries()) {
    if (!serversIn(step.start ?? step.roll ?? step.retire ?? "", scenario).includes(server))
      continue;
    const protocol = protocolOfStep(step, plan) ?? start.protocol;
    const running = minorOf(start.release ?? releaseOfScenario(scenario).name);
    start = {
      protocol:
        protocol === "current" ? (start.protocol ?? file[PROTOCOL_VERSION] ?? running) : protocol,
      step: i + 1,
      release: releaseOfStep(step, plan) ?? start.release,
      mode: step.mode ?? start.mode,
      hasMigrated: start.hasMigrated || start.mode !== "zookeeper",
    };
    if (step.roll === undefined) isInService = step.start !== undefined;
    if (isInService) yield start;
  }
}

/** The edits that only this file needs come first. */
function editsBetween(
  before: Properties,
  { properties: after, reasons }: EditedFile,
  place: Pick<FileEdit, "step" | "file">,
): FileEdit[] {
  return Object.keys({ ...before, ...after })
    .filter((setting) => before[setting] !== after[setting])
    .sort((a, b) => Number(reasons.has(b)) - Number(reasons.has(a)))
    .map((setting) => {
      const reason = reasons.get(setting);
      return { ...place, setting, value: after[setting] ?? null, ...(reason && { reason }) };
    });
}
