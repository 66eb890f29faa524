/** Validates the user's files for each step of a rollout, and writes down what the operator has to know. */

import type { FileRejection, Runbook } from "../../../src/cluster/runbook.ts";
import {
  AUTHORIZER,
  authorizerSettings,
  idOf,
  mergedProperties,
  PROTOCOL_VERSION,
  roleOf,
  serverFiles,
} from "../../../src/scenario/rollout/files.ts";
import type { RolloutPlan } from "../../../src/scenario/rollout/schema.ts";
import { hasDynamicVoters } from "../../../src/scenario/rollout/steps.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import { isControllerOnly } from "../../../src/scenario/settings/control-plane.ts";
import { anyOf } from "../../../src/scenario/settings/names/patterns.ts";
import { meaningOf } from "../../../src/scenario/settings/names/spelling.ts";
import { whyWithheld } from "../../../src/scenario/settings/names/withheld.ts";
import {
  remark,
  type SettingNote,
  warningNote,
} from "../../../src/scenario/settings/read-settings.ts";
import type { Installation } from "../nodes/kafka-jvm.ts";
import { addressConflicts } from "./addresses.ts";
import { writtenMode } from "./edited-file.ts";
import { ANONYMOUS, MIGRATION_PROTOCOL } from "./guide.ts";
import { type Stage, stagesOf } from "./stages.ts";
import { type Validation, validate } from "./validation.ts";

interface ValidatedStage extends Stage, Validation {
  readonly version: string;
}

/** Listeners, authorizers, reporters and remote storage read these, although `KafkaConfig` lacks them. */
const READ_ELSEWHERE =
  anyOf(String.raw`^listener\.name\. ^super\.users$ ^allow\.everyone\.if\.no\.acl\.found$
  ^authorizer\.zookeeper\. ^metrics\.(jmx|context)\. ^kafka\.csv\. ^rsm\. ^rlmm\. ^remote\.log\.metadata\.`);
const TOPIC_RULES = /^(num\.partitions|default\.replication\.factor|.*\.policy\.class\.name)$/;

/** `installationOf` gets null for the release on which the trial starts. */
export function planRunbook(
  scenario: Scenario,
  plan: RolloutPlan,
  installationOf: (release: string | null) => Installation,
): { runbook: Runbook; notes: SettingNote[] } {
  const planned = stagesOf(scenario, plan);
  const stages = [...new Set(planned.map(({ release }) => release))].flatMap((release) => {
    const installation = installationOf(release);
    const own = planned.filter((stage) => stage.release === release);
    const results = validate(
      installation,
      own.map(({ properties }) => properties),
    );
    const { version } = installation;
    return own.map((stage, i) => ({ ...stage, ...(results[i] as Validation), version }));
  });
  stages.sort((a, b) => a.step - b.step);
  const conflicts = addressConflicts(stages);
  const rejections = [
    ...rejectionsOf(stages),
    ...sharedIds(plan, stages),
    ...mixedProtocols(stages),
    ...conflicts.rejections,
  ];
  return {
    runbook: {
      edits: stages.flatMap(({ edits }) => edits),
      rejections: rejections.sort((a, b) => a.step - b.step),
      notRehearsed: notRehearsed(scenario, plan, stages),
    },
    notes: [
      ...withRemedy(conflicts.warnings, "Give the listener and the voter the same port"),
      ...Array.from(stageRemarks(stages), (text) => remark("file", text, "applied")),
      ...withRemedy(missingOnControllers(plan), "Copy these settings to the controller's file"),
      ...withRemedy(replacedValues(plan), "Give these settings the same value in each file"),
    ],
  };
}

/** Returns the items that no earlier stage had, because a problem stays in a file until it is fixed. */
function newIn(
  stages: readonly ValidatedStage[],
  index: number,
  field: keyof Validation,
): readonly string[] {
  const earlier = stages.slice(0, index).flatMap((stage) => stage[field]);
  return stages[index]?.[field].filter((item) => !earlier.includes(item)) ?? [];
}

function rejectionsOf(stages: readonly ValidatedStage[]): FileRejection[] {
  return stages.flatMap(({ step, version, name }, i) =>
    newIn(stages, i, "errors").map((error) => ({
      step,
      reason: `Kafka ${version} rejects ${name}: ${error}`,
    })),
  );
}

/** Neither file is wrong by itself, and the trial assigns its own IDs. */
function sharedIds(plan: RolloutPlan, stages: readonly Stage[]): FileRejection[] {
  return serverFiles(plan, "controller").flatMap(({ name, properties }) => {
    const id = idOf(properties) ?? "";
    const broker = serverFiles(plan, "broker").find((file) => idOf(file.properties) === id);
    const step = stages.find((stage) => stage.name === name)?.step;
    if (broker === undefined || step === undefined || !/^\d+$/.test(id)) return [];
    const reason = `node.id=${id} in ${name} is also the broker's ID in ${broker.name}, but brokers and controllers need distinct IDs`;
    return { step, reason };
  });
}

/** The controllers accept only one version, but the trial's brokers all run with that of the last file. */
function mixedProtocols(stages: readonly Stage[]): FileRejection[] {
  const migrating = stages.filter(
    ({ properties }) => roleOf(properties) === "broker" && writtenMode(properties) === "migration",
  );
  const older = migrating.filter(
    ({ properties }) =>
      /^\d+\.\d+/.test(properties[PROTOCOL_VERSION] ?? "") &&
      !properties[PROTOCOL_VERSION]?.startsWith(MIGRATION_PROTOCOL),
  );
  if (older.length === migrating.length) return [];
  return older.map(({ step, name }) => ({
    step,
    reason: `${PROTOCOL_VERSION} in ${name} must be ${MIGRATION_PROTOCOL}, as on the other brokers. Change it in a roll of its own`,
  }));
}

function withRemedy(reasons: Iterable<string>, remedy: string): SettingNote[] {
  return Array.from(reasons, (reason) => warningNote("file", reason, { remedy }));
}

function* replacedValues(plan: RolloutPlan): Iterable<string> {
  for (const role of ["broker", "controller"] as const) {
    const running = Object.entries(mergedProperties(plan, role));
    for (const { name, properties } of serverFiles(plan, role)) {
      const keys = running
        .filter(([key, value]) => properties[key] !== value && whyWithheld(key, value) === null)
        .map(([key]) => key);
      if (keys.length > 0)
        yield `all ${role}s ran with another file's ${keys.join(", ")}, unlike ${name}`;
    }
  }
}

function* stageRemarks(stages: readonly ValidatedStage[]): Iterable<string> {
  for (const [i, { step, version, name }] of stages.entries()) {
    const unread = newIn(stages, i, "undefinedNames").filter((key) => !READ_ELSEWHERE.test(key));
    const earlier = stages.slice(0, i);
    const removed = unread.filter((key) => earlier.some(({ properties }) => key in properties));
    const ignored = unread.filter((key) => !removed.includes(key));
    if (removed.length > 0)
      yield `step ${step} ends any effect of ${removed.join(", ")} in ${name}, which Kafka ${version} no longer has. See its upgrade notes for a replacement`;
    if (ignored.length > 0)
      yield `Kafka ${version} itself ignores ${ignored.join(", ")} in ${name}`;
    for (const doubt of newIn(stages, i, "doubts"))
      yield `${name} could not be validated without the values of its references: ${doubt}`;
  }
}

function missingOnControllers(plan: RolloutPlan): string[] {
  const needed = Object.keys(mergedProperties(plan, "broker")).filter(
    (key) => isControllerOnly(key) || TOPIC_RULES.test(key) || key === AUTHORIZER,
  );
  return serverFiles(plan, "controller").flatMap(({ name, properties }) => {
    const missing = needed.filter((key) => !(key in properties));
    if (missing.length === 0) return [];
    return `KRaft controllers use their own ${missing.join(", ")}, which ${name} does not set`;
  });
}

function notRehearsed(
  scenario: Scenario,
  plan: RolloutPlan,
  stages: readonly ValidatedStage[],
): string[] {
  const skipped = new Set(stages.flatMap((stage) => stage.skipped));
  const unknown = new Set(
    stages.flatMap(({ properties, undefinedNames }) =>
      Object.keys(properties).filter(
        (name) =>
          meaningOf(name, "broker") === null &&
          !name.startsWith("config.providers") &&
          !undefinedNames.includes(name),
      ),
    ),
  );
  const hasKRaft = scenario.cluster.zookeeper === 0 || plan.controllers !== undefined;
  const lacking = [
    serverFiles(plan, "broker").length === 0 && "brokers",
    hasKRaft && serverFiles(plan, "controller").length === 0 && "controllers",
  ].filter(Boolean);
  return [
    "your data, ACLs and dynamic settings, network, TLS, SASL, plugins and restart times",
    lacking.length > 0 && `your own file for the ${lacking.join(" and ")} (--config)`,
    stages.some(({ properties }) => authorizerSettings(properties).length > 0) &&
      `your principals, because the authorizer saw only ${ANONYMOUS} and was set to admit it`,
    skipped.size > 0 && `the values of ${[...skipped].join(", ")}, which were not validated`,
    unknown.size > 0 && `running with ${[...unknown].join(", ")}`,
    (plan.controllers ?? 0) > 1 &&
      hasDynamicVoters(scenario) &&
      "adding voters to a --standalone controller (the trial formats with --initial-controllers)",
  ].filter((line) => line !== false);
}
