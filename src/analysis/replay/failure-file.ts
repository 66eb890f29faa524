/**
 * The portable record of one trial: its result, and everything needed to run it again.
 *
 * It holds the resolved scenario and the recorded fault plan, so a replay needs neither the
 * scenario file nor the nemesis. This module only converts to and from text. The caller does the
 * I/O.
 */

import * as z from "zod";
import { isCustomCheck } from "../../checks/catalogue.ts";
import type { PublicFinding } from "../../checks/finding.ts";
import { type JvmStart, type KafkaChanges, realKafkaOf } from "../../cluster/backend.ts";
import type { FaultPlan } from "../../faults/plan.ts";
import { faultPlanSchema, planToJson } from "../../faults/schema.ts";
import { VARIANTS } from "../../model/variants/registry.ts";
import { mapSchemaFiles } from "../../scenario/applications/record-schemas.ts";
import { kindOfService } from "../../scenario/applications/services-schema.ts";
import { withUnknownZones } from "../../scenario/cluster/zones.ts";
import type { Override } from "../../scenario/overrides.ts";
import type { Drawn } from "../../scenario/random/draw.ts";
import {
  ASPECTS,
  REQUIREMENT_KINDS,
  type UntestedRequirement,
} from "../../scenario/requirement.ts";
import type { Expected, Scenario } from "../../scenario/scenario.ts";
import { formatPath, ScenarioError } from "../../scenario/scenario-error.ts";
import { scenarioSchema } from "../../scenario/schema/scenario-schema.ts";
import { untestedSettings } from "../../scenario/settings/setting-requirements.ts";
import type { Dependencies, ServiceEngine } from "../../trial/applications/records.ts";
import { FAIL_ON_FORMS, parseFailOn } from "../../trial/failure/conditions.ts";
import type { PropertyFailure } from "../../trial/failure/property.ts";
import { conditionsIn, unmetDemands } from "../../trial/failure/requirements.ts";
import { notesOfTrial } from "../../trial/judge/settings.ts";
import { HARM_NAMES } from "../../trial/outcome/harm-names.ts";
import type { OutsideInput } from "../../trial/outside-clients.ts";
import type { OutsideFinding, TrialResult, Verdict } from "../../trial/result.ts";
import { STATUSES } from "../../trial/status.ts";
import { isVariantPath } from "../../trial/variant/names.ts";
import { withShortValues } from "../../util/long-values.ts";
import { suggestion } from "../../util/nearest.ts";
import { migrateFailureFile } from "./migration.ts";
import { inputSchema, toHex } from "./recorded-inputs.ts";
import { withReleaseFeatures } from "./release-features.ts";

/** The value of `format` in every failure file. */
export const FAILURE_FORMAT = "kafka-trial failure";
/** The format version of failure files that have no input from external clients. */
export const FAILURE_FORMAT_VERSION = 1;
/** The format version of files that include the input of external clients. */
const WITH_INPUTS = 2;

/** Identifies a build of kafka-trial. */
export interface ToolVersion {
  readonly version: string;
  /** The commit that the tool was built from, or `unknown`. */
  readonly build: string;
}

/** The contents of `failure.json`: everything that is needed to repeat a trial. */
export interface FailureFile extends KafkaChanges {
  /** Identifies the file as a failure file. */
  readonly format: typeof FAILURE_FORMAT;
  /** 2 if the file has the input of external clients, and otherwise 1. */
  readonly formatVersion: typeof FAILURE_FORMAT_VERSION | typeof WITH_INPUTS;
  /** The build of kafka-trial that wrote the file. */
  readonly tool: ToolVersion;
  /** The seed, from which all random choices follow. */
  readonly seed: string;
  /** The name of the bug that was planted in the model, the path of your variant, or null. */
  readonly variant: string | null;
  /** A digest of your variant's code, by which a replay notices that it was edited. */
  readonly variantDigest?: string;
  /** The decisions in which your variant differed from Kafka. A replay must reach them to pass. */
  readonly variantDecisions?: readonly string[];
  /** The trial's verdict. */
  readonly verdict: Verdict;
  /** Why the verdict is `unknown`. */
  readonly why: string | null;
  /** A digest of every event, with which a replay is compared. */
  readonly fingerprint: string;
  /** The number of events that were simulated. */
  readonly events: number;
  /** The findings that no waiver covers. */
  readonly violations: readonly PublicFinding[];
  /** `withKind` restores the fields that follow from the name of the waiver. */
  readonly outside: readonly Omit<OutsideFinding, "kind" | "reason" | "bug">[];
  /** The settings of the input that the trial did not test, and that its scenario no longer shows. */
  readonly untested?: readonly UntestedRequirement[];
  /** The setting by which producers compress, if that adds latency. The scenario does not show it. */
  readonly compression?: string;
  /** What files of earlier releases have in place of `untested`. */
  readonly warnings?: readonly string[];
  /** The `--set` options of the original run. The scenario already includes them. */
  readonly overrides: readonly Override[];
  /** The values that the seed chose for the scenario. */
  readonly drawn: readonly Drawn[];
  /** The faults that were injected, with node names and absolute times. */
  readonly plan: FaultPlan;
  /** The scenario, with its defaults and random choices filled in. */
  readonly scenario: Scenario;
  /** A digest of the scenario file, by which a campaign notices that it was edited. */
  readonly scenarioDigest?: string;
  /** Set for a shipped scenario, whose settings yield to those of `--config`. */
  readonly isShipped?: true;
  /** Set by the reader if an earlier release's model ran the trial, so that a replay may go differently. */
  readonly isOfEarlierModel?: true;
  /** What external clients sent. Only format version 2 has it. */
  readonly inputs?: readonly OutsideInput[];
  /** The wall clock at the start, in milliseconds since 1970. The default is 0. */
  readonly startDate?: number;
  /** The real Kafka that it ran on: a release, or the folder of its jars. Absent for the model. */
  readonly real?: string;
  /** A digest of the patch's classes, by which a replay notices that they have changed. */
  readonly patchDigest?: string;
  /** How real Kafka's JVMs started. The default is `cold`. */
  readonly jvmStart?: JvmStart;
  /** The directory that the scenario's relative file paths start from. Absent if it names no files. */
  readonly directory?: string;
  /** What the trial needed of its host. Files are relative to the first command's working directory. */
  readonly dependencies?: Dependencies;
  /** Why a property failed in this trial, unless a built-in check shows it. */
  readonly property?: PropertyFailure;
  /** The sentence of the story that has the observation at which your own check failed. */
  readonly failedAt?: string;
  /** The parts from which a property built the scenario. Its predicate receives them. */
  readonly generated?: object;
  /** The `--fail-on` conditions that the trial met, in the flag's syntax. A replay fails while it meets one. */
  readonly failOn?: readonly string[];
  /** The scenario's `expect:`, if the trial held but did not meet it. A replay fails until it does. */
  readonly expected?: Expected;
}

const findingShape = {
  check: z.string(),
  at: z.number(),
  description: z.string(),
  observed: z.string(),
  detail: z.string().optional(),
  isCustom: z.literal(true).optional(),
  topic: z.string().optional(),
  partition: z.int().optional(),
  group: z.string().optional(),
  offset: z.int().optional(),
  brokers: z.array(z.int()).optional(),
  record: z.string().optional(),
  others: z.array(z.string()).optional(),
  wentOnAt: z.int().optional(),
  writtenIn: z.int().optional(),
  excusedAs: z.string().optional(),
  life: z.strictObject({ from: z.number(), until: z.number().nullable() }).optional(),
};

const verdictSchema = z.enum(["held", "violated", "unknown"]);

/** The fields of both formats. */
export const failureFileSchema = z.strictObject({
  format: z.literal(FAILURE_FORMAT),
  formatVersion: z.union([z.literal(FAILURE_FORMAT_VERSION), z.literal(WITH_INPUTS)]),
  tool: z.strictObject({ version: z.string(), build: z.string() }),
  seed: z.string().min(1),
  variant: z.string().nullable(),
  variantDigest: z.string().optional(),
  variantDecisions: z.array(z.string()).optional(),
  verdict: verdictSchema,
  why: z.string().nullable(),
  fingerprint: z.string().regex(/^[0-9a-f]{16}$/, "expected sixteen hex digits"),
  events: z.int().min(0),
  violations: z.array(z.strictObject(findingShape)),
  outside: z.array(
    z.strictObject({
      ...findingShape,
      clause: z.string(),
      because: z.string(),
      waiver: z.string(),
    }),
  ),
  untested: z
    .array(
      z.strictObject({
        kind: z.enum(REQUIREMENT_KINDS),
        name: z.string(),
        state: z.literal("untested"),
        reason: z.string(),
        remedy: z.string(),
        bearsOn: z.array(z.enum(ASPECTS)).optional(),
        isOnceEnough: z.literal(true).optional(),
        topics: z.array(z.string()).optional(),
      }),
    )
    .optional(),
  compression: z.string().optional(),
  warnings: z.array(z.string()).optional(),
  overrides: z.array(z.strictObject({ key: z.string(), value: z.string() })),
  drawn: z.array(z.strictObject({ path: z.string(), value: z.unknown() })),
  plan: faultPlanSchema.extend({
    otherBoot: z.strictObject({ awaitedFetches: z.boolean() }).optional(),
  }),
  scenario: scenarioSchema.refine(
    ({ failOn }) => conditionsIn(failOn).every((text) => parseFailOn(text) !== null),
    { path: ["failOn"], error: `expected one of ${FAIL_ON_FORMS}` },
  ),
  scenarioDigest: z.string().optional(),
  isShipped: z.literal(true).optional(),
  isOfEarlierModel: z.literal(true).optional(),
  startDate: z.int().min(0).optional(),
  real: z.string().min(1).optional(),
  jvmStart: z.enum(["warm", "cold"]).optional(),
  patch: z.string().min(1).optional(),
  patchDigest: z.string().optional(),
  base: z.string().min(1).optional(),
  assertions: z.boolean().optional(),
  zookeeper: z.string().optional(),
  jvmOptions: z.array(z.string()).optional(),
  directory: z.string().optional(),
  dependencies: z.record(z.string(), z.string()).optional(),
  property: z
    .strictObject({
      message: z.string(),
      invariant: z.string().optional(),
      check: z.string().optional(),
      harm: z.enum(HARM_NAMES).optional(),
      mustBeZero: z.string().optional(),
      unevaluated: z.array(z.string()).optional(),
      isInconclusive: z.literal(true).optional(),
    })
    .optional(),
  failedAt: z.string().optional(),
  generated: z.record(z.string(), z.unknown()).optional(),
  failOn: z
    .array(
      z.string().refine((text) => parseFailOn(text) !== null, `expected one of ${FAIL_ON_FORMS}`),
    )
    .optional(),
  expected: z
    .strictObject({
      status: z.enum(STATUSES),
      verdict: verdictSchema,
      outside: z.array(z.string()),
    })
    .partial()
    .optional(),
  inputs: z.array(inputSchema).optional(),
});

/**
 * Builds the failure file of a trial. `overrides` are the settings that it ran with, and `directory` is the
 * working directory, from which the paths of the scenario's applications start. The file
 * records those of the `failOn` conditions that the trial meets, and `expected` if it does not meet that.
 */
export function failureFile(
  result: TrialResult,
  tool: ToolVersion,
  overrides: readonly Override[] = [],
  directory?: string,
  failOn: readonly string[] = [],
  expected: Expected = {},
): FailureFile {
  const unmet = unmetDemands({ failOn, expected }, result);
  const met = unmet.flatMap(({ condition }) => condition ?? []);
  // Any other verdict fails a replay by itself, but its fix must still give the expected status.
  const isOfStatus = expected?.status !== undefined && expected.verdict === "held";
  const isUnexpected =
    (result.verdict === "held" || isOfStatus) && unmet.some(({ kind }) => kind === "expect");
  const { inputs, startDate, scenario, dependencies } = result;
  const compression = result.clientWork.compression?.setting;
  const patchDigest = result.executed?.code.patchDigest;
  const [violation] = result.violations;
  const failedAt =
    violation &&
    isCustomCheck(violation) &&
    result.narrative.find(({ kind }) => kind === "finding");
  const departed = result.variantReport?.decisions.filter(({ differed }) => differed > 0);
  // A replay derives these from the scenario again, which it may have changed.
  const derived = untestedSettings(notesOfTrial({ scenario, drawn: result.drawn }, result.real));
  const untested = result.requirements
    .filter((requirement) => requirement.state === "untested")
    .filter(({ kind, name }) => kind === "setting" && !derived.some((one) => one.name === name));
  const namesFiles =
    scenario.apps.length + scenario.checks.length > 0 || scenario.clients?.module !== undefined;
  return {
    format: FAILURE_FORMAT,
    formatVersion: inputs.length === 0 ? FAILURE_FORMAT_VERSION : WITH_INPUTS,
    tool,
    seed: result.seed,
    variant: result.variant,
    ...(result.variantReport?.digest && { variantDigest: result.variantReport.digest }),
    ...(departed && { variantDecisions: departed.map(({ decision }) => decision) }),
    verdict: result.verdict,
    why: result.why,
    fingerprint: result.fingerprint,
    events: result.events,
    violations: withShortValues(result.violations),
    outside: result.outside.map(
      ({ kind: _kind, reason: _reason, bug: _bug, since: _since, ...stored }) =>
        withShortValues(stored),
    ),
    ...(untested.length > 0 && { untested }),
    ...(compression && { compression }),
    overrides: overrides.map(({ key, value }) => ({ key, value })),
    drawn: result.drawn,
    plan: planToJson(result.plan),
    scenario: withHostView(withPinnedEngines(result)),
    ...(namesFiles && directory !== undefined ? { directory } : {}),
    ...(startDate === undefined ? {} : { startDate }),
    ...realKafkaOf(result),
    ...(patchDigest && { patchDigest }),
    ...(dependencies ? { dependencies } : {}),
    ...(failedAt && { failedAt: failedAt.description }),
    ...(met.length === 0 ? {} : { failOn: met }),
    ...(isUnexpected && { expected }),
    ...(inputs.length === 0 ? {} : { inputs }),
  };
}

/** Names the view of the host in a scenario that runs programs. A file without one saw the real host. */
function withHostView(scenario: Scenario): Scenario {
  const { apps, checks, clients, hostView = "fixed" } = scenario;
  return apps.length + checks.length === 0 && clients === undefined
    ? scenario
    : { ...scenario, hostView };
}

/** Pins each service to the engine that ran it, and a real one to its exact version. */
function withPinnedEngines({ scenario, services: engines }: TrialResult): Scenario {
  if (engines === undefined) return scenario;
  const services = scenario.services.map((service, i) => {
    const { engine, version } = engines[i] as ServiceEngine;
    return {
      ...service,
      engine,
      ...(engine === "real" ? { [kindOfService(service)]: version } : {}),
    };
  });
  return { ...scenario, services };
}

/** Returns the scenario with `change` applied to the paths of its applications, driver, checks and init scripts. */
export function mapScenarioPaths(scenario: Scenario, change: (path: string) => string): Scenario {
  const { apps, checks, services, clients } = scenario;
  return {
    ...scenario,
    ...(clients?.module && { clients: { ...clients, module: change(clients.module) } }),
    ...(clients?.patch && { clients: { ...clients, patch: change(clients.patch) } }),
    apps: apps.map((app) => ({ ...app, module: change(app.module) })),
    producers: scenario.producers.map((producer) =>
      mapSchemaFiles(producer, (path) => change(path)),
    ),
    checks: checks.map((path) => change(path)),
    ...(services && {
      services: services.map((one) =>
        one.init ? { ...one, init: one.init.map((path) => change(path)) } : one,
      ),
    }),
  };
}

/** Returns the text of a failure file, which `parseFailureFile` reads. */
export function formatFailureFile(file: FailureFile): string {
  return [...failureFileParts(file)].join("");
}

/** Yields the text in parts, because the clients' input may exceed the maximum string length. */
export function* failureFileParts({ inputs, ...file }: FailureFile): Generator<string> {
  const text = JSON.stringify(file, null, 2);
  if (inputs === undefined) {
    yield `${text}\n`;
    return;
  }
  yield `${text.slice(0, -"\n}".length)},\n  "inputs": [`;
  for (const [i, one] of inputs.entries()) {
    const written = "bytes" in one ? { ...one, bytes: toHex(one.bytes) } : one;
    yield `${i === 0 ? "" : ","}\n    ${JSON.stringify(written)}`;
  }
  yield "\n  ]\n}\n";
}

/** Parses a failure file. `name` is used in messages. Throws ScenarioError if the text is invalid. */
export function parseFailureFile(text: string, name: string): FailureFile {
  const stored = parseJson(text, name);
  checkFormat(stored, name);
  const value = migrateFailureFile(stored);
  const result = failureFileSchema.safeParse(value);
  if (!result.success) throw problemOf(result.error.issues[0] as Issue, value, name);
  const { variant } = result.data;
  if (variant !== null && !(variant in VARIANTS) && !isVariantPath(variant)) {
    const variants = Object.keys(VARIANTS);
    throw new ScenarioError(
      name,
      null,
      "variant",
      `no variant "${variant}".${suggestion(variant, variants)}`,
    );
  }
  const file = result.data as FailureFile;
  return { ...file, scenario: withUnknownZones(withReleaseFeatures(file.scenario)) };
}

function parseJson(text: string, name: string): { readonly [key: string]: unknown } {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    // The parser's own message differs between JavaScript engines, so only its position is used.
    const [, position = 0] = /at position (\d+)/.exec(String(error)) ?? [];
    const line = text.slice(0, Number(position)).split("\n").length;
    const cut = text.trimStart().startsWith("{") && !text.trimEnd().endsWith("}");
    const found = cut ? "JSON that ends in the middle" : "something that is not JSON";
    throw new ScenarioError(
      name,
      cut || line === 1 ? null : line,
      "",
      `expected a failure file of kafka-trial, found ${found}`,
    );
  }
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    const message = "expected a failure file of kafka-trial, found JSON that is not an object";
    throw new ScenarioError(name, null, "", message);
  }
  return value as { readonly [key: string]: unknown };
}

function checkFormat(value: { readonly [key: string]: unknown }, name: string): void {
  const { format, formatVersion } = value;
  if (format !== FAILURE_FORMAT) {
    const message = `expected ${JSON.stringify(FAILURE_FORMAT)}, found ${shown(format)}: not a failure file of kafka-trial`;
    throw new ScenarioError(name, null, "format", message);
  }
  if (formatVersion !== FAILURE_FORMAT_VERSION && formatVersion !== WITH_INPUTS) {
    const cause =
      typeof formatVersion === "number" ? ": written by another version of kafka-trial" : "";
    const message = `expected ${FAILURE_FORMAT_VERSION}, found ${shown(formatVersion)}${cause}`;
    throw new ScenarioError(name, null, "formatVersion", message);
  }
}

interface Issue {
  readonly code?: string;
  readonly path: readonly PropertyKey[];
  readonly message: string;
  readonly expected?: string;
  readonly keys?: readonly string[];
}

function problemOf(issue: Issue, value: unknown, name: string): ScenarioError {
  if (issue.code === "unrecognized_keys" && issue.keys !== undefined) {
    const path = [...issue.path, issue.keys[0] as string];
    return new ScenarioError(name, null, formatPath(path), "unknown field");
  }
  let found: unknown = value;
  for (const part of issue.path) {
    found =
      typeof found === "object" && found !== null
        ? (found as { [key: PropertyKey]: unknown })[part]
        : undefined;
  }
  const expected =
    issue.code === "invalid_type" && issue.expected !== undefined
      ? `expected ${issue.expected}`
      : issue.message;
  const message = `${expected}, found ${shown(found)}`;
  return new ScenarioError(name, null, formatPath(issue.path), message);
}

function shown(value: unknown): string {
  if (value === undefined) return "nothing";
  const text = JSON.stringify(value);
  return text.length > 60 ? `${text.slice(0, 57)}...` : text;
}
