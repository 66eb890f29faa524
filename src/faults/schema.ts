/**
 * Parses faults in the YAML notation of scenarios and in the JSON form of failure files.
 *
 *     - kill: leader(orders-0)        {"kind": "kill", "at": 10000000, "duration": 5000000,
 *       at: 10s                        "target": "leader(orders-0)"}
 *       for: 5s
 *
 * In YAML the kind is the key of the target, durations have units, and rates are percentages. JSON
 * holds the `Fault` itself and round-trips exactly. The `kind` field tells the two apart.
 */

import * as z from "zod";
import { type Micros, parseDuration } from "../sim/index.ts";
import { readByteRate } from "../util/bytes.ts";
import { suggestion } from "../util/nearest.ts";
import { kindSuggestion, splitTarget } from "./kind-hints.ts";
import { integer } from "./kinds/fields.ts";
import { EVER, type Field, type Trigger } from "./kinds/kind.ts";
import {
  FAULT_KINDS,
  type Fault,
  type FaultKind,
  type FaultPlan,
  isFaultKind,
  KINDS,
  PERMANENT_KINDS,
} from "./plan.ts";
import { parseTarget, TargetError } from "./targets.ts";
import { checkTrigger, TriggerError } from "./triggers/index.ts";
import { IN_SYNC, NEEDS_START, PATIENCE_DESCRIPTION, waitNamed } from "./waits.ts";
import { writeNumber } from "./written.ts";

export { formatFault, toWritten } from "./written.ts";

/** A problem with one field. `field` is empty if the problem is with the whole fault. */
export interface FaultProblem {
  readonly field: string;
  readonly message: string;
}

/** The `repeat` field of a fault that waits for a trigger. */
const REPEAT: Field = {
  name: "repeat",
  written: "repeat",
  ...integer("The maximum number of times that the trigger fires", { least: 1, most: 1_000_000 }),
};

type Raw = { readonly [key: string]: unknown };
type Value = string | number | true | Trigger | null;

const ONLY_PERMANENT = `only ${PERMANENT_KINDS.join(", ")} can last for ever`.replace(
  /,(?!.*,)/,
  " and",
);

/** Parses one fault in either form, or returns its problems. */
export function readFault(value: unknown): { fault: Fault } | { problems: FaultProblem[] } {
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    return problem("", `expected a fault such as { kill: b1, at: 10s, for: 5s }`);
  }
  const split = splitTarget(value);
  if (split !== null)
    return problem(
      split.field,
      `YAML splits this target at its comma. Put it in quotes: "${split.text}"`,
    );
  return "kind" in value ? readJson(value as Raw) : readWritten(value as Raw);
}

/** Zod schema of one fault as in a scenario file (or in JSON). */
export const faultFileSchema = z
  .unknown()
  .meta({
    description:
      "One fault: its kind and target, its start and duration, and the fields of its kind",
    anyOf: FAULT_KINDS.map(jsonSchemaOf),
  })
  .transform((value, context): Fault => {
    const read = readFault(value);
    if ("fault" in read) return read.fault;
    for (const { field, message } of read.problems) {
      const path = field === "" ? [] : [field];
      context.issues.push({ code: "custom", message, input: value, path });
    }
    return z.NEVER;
  });

/** Zod schema of a plan in a failure file. */
export const faultPlanSchema = z.strictObject({ faults: z.array(faultFileSchema).readonly() });

const triggerSchema = z.strictObject({
  moment: z.string().refine((moment) => wrongTrigger(moment) === null, {
    error: (issue) => wrongTrigger(issue.input) ?? "no moment",
  }),
  after: z.int().min(0),
  repeat: z.int().min(1),
  patience: z.int().min(1).optional(),
});

/** The plan of a failure file. Throws a ZodError. */
export function planFromJson(value: unknown): FaultPlan {
  return faultPlanSchema.parse(value);
}

/** Plain data for `JSON.stringify`, from which `planFromJson` restores an equal plan. */
export function planToJson(plan: FaultPlan): { faults: readonly Fault[] } {
  return { faults: plan.faults };
}

// --- as people write it -------------------------------------------------------------------------

function readWritten(raw: Raw): { fault: Fault } | { problems: FaultProblem[] } {
  const keys = Object.keys(raw);
  const kinds = keys.filter(isFaultKind);
  const kind = kinds[0];
  if (kind === undefined) {
    const others = keys.filter((key) => key !== "at" && key !== "for");
    const hint = others.length === 0 ? "" : kindSuggestion(others[0] as string);
    return problem(others[0] ?? "", `names no kind of fault.${hint}`);
  }
  if (kinds.length > 1) {
    return problem("", `names two kinds of fault: ${kinds.join(" and ")}; write them one by one`);
  }
  const entry = KINDS[kind];
  const problems: FaultProblem[] = [];
  const own = entry.fields.map((field) => field.written);
  const known = [kind, "at", "for", "when", ...fieldsOfWhen(raw["when"]), ...own];
  for (const key of keys) {
    if (known.includes(key)) continue;
    const hint =
      key === "patience" ? ` It needs when: ${IN_SYNC}.` : suggestion(key, known.slice(1));
    const message = `${kind} has no field "${key}".${hint}`;
    problems.push({ field: key, message });
  }
  const fault: { [key: string]: Value } = { kind };
  const target = checkTarget(raw[kind]);
  if (target === null) fault["target"] = raw[kind] as string;
  else problems.push({ field: kind, message: target });

  const at = readDuration(raw["at"] ?? (raw["when"] === undefined ? undefined : "0s"));
  if (typeof at === "number") fault["at"] = at;
  else problems.push({ field: "at", message: raw["at"] === undefined ? `missing: ${at}` : at });
  if (raw["when"] !== undefined) fault["when"] = readTrigger(raw, problems);

  const duration = readFor(kind, raw["for"]);
  if (typeof duration === "string") problems.push({ field: "for", message: duration });
  else fault["duration"] = duration;
  if (raw["for"] === EVER) fault["isPermanent"] = true;

  for (const field of entry.fields) {
    const given = raw[field.written];
    if (field.isRare && (given ?? field.fallback) === field.fallback) continue;
    if (given === undefined && field.fallback !== undefined) {
      fault[field.name] = field.fallback;
      continue;
    }
    const result = given === undefined ? { message: "missing" } : readField(field, given);
    if ("value" in result) fault[field.name] = result.value;
    else
      problems.push({ field: field.written, message: `${result.message} (${field.description})` });
  }
  return problems.length > 0 ? { problems } : { fault: fault as unknown as Fault };
}

/** A fault ends by itself, so only a wait for the partitions takes patience. */
function fieldsOfWhen(when: unknown): string[] {
  if (when === undefined) return [];
  const wait = waitNamed(when);
  if (wait === null) return ["after", "repeat"];
  return wait.needsSync ? ["after", "patience"] : ["after"];
}

/** Parses `when`, `after`, `repeat` and `patience`. */
function readTrigger(raw: Raw, problems: FaultProblem[]): Trigger {
  const moment = raw["when"];
  const wrong = wrongTrigger(moment);
  if (wrong !== null) problems.push({ field: "when", message: wrong });
  const after = raw["after"] === undefined ? 0 : readDuration(raw["after"]);
  if (typeof after === "string") problems.push({ field: "after", message: after });
  const repeat = readField(REPEAT, raw["repeat"] ?? 1);
  if (!("value" in repeat)) problems.push({ field: "repeat", message: repeat.message });
  if (moment === IN_SYNC && raw["at"] === undefined)
    problems.push({ field: "at", message: `missing: ${NEEDS_START}` });
  const patience = raw["patience"] === undefined ? undefined : readDuration(raw["patience"]);
  if (typeof patience === "string" || patience === 0)
    problems.push({ field: "patience", message: patience || "expected a duration above zero" });
  return {
    moment: String(moment),
    after: Number(after),
    repeat: Number(raw["repeat"] ?? 1),
    ...(typeof patience === "number" && { patience }),
  };
}

/** Why the value is not a valid trigger, or null if it is. */
function wrongTrigger(moment: unknown): string | null {
  if (typeof moment !== "string")
    return `expected a moment such as isr(orders-0) is 1${butGot(moment)}`;
  if (waitNamed(moment) !== null) return null;
  try {
    checkTrigger(moment);
    return null;
  } catch (error) {
    if (error instanceof TriggerError) return error.message;
    throw error;
  }
}

/** Returns microseconds, or an error message. */
function readDuration(given: unknown): Micros | string {
  const duration = typeof given === "string" ? parseDuration(given) : null;
  return duration ?? `expected a duration such as 500ms, 10s or 2m${butGot(given)}`;
}

function readFor(kind: FaultKind, given: unknown): Micros | null | string {
  const { duration } = KINDS[kind];
  if (duration.rule === "instant") {
    return given === undefined ? 0 : `${kind} acts in an instant: leave out "for"`;
  }
  if (given === undefined) {
    if (duration.rule === "required") return `missing: ${duration.why}`;
    return duration.rule === "default" ? duration.duration : null;
  }
  const mayBePermanent = PERMANENT_KINDS.includes(kind);
  if (given === EVER)
    return mayBePermanent ? null : `expected a duration such as 10s, because ${ONLY_PERMANENT}`;
  const micros = readDuration(given);
  if (typeof micros === "string" && mayBePermanent)
    return `expected "${EVER}" or a duration such as 500ms, 10s or 2m${butGot(given)}`;
  return micros === 0 ? "expected a duration above zero" : micros;
}

type FieldResult = { readonly value: Value } | { readonly message: string };

function readField(field: Field, given: unknown): FieldResult {
  switch (field.type) {
    case "target": {
      const wrong = checkTarget(given);
      return wrong === null ? { value: given as string } : { message: wrong };
    }
    case "word":
      return readWord(field, given);
    case "text":
      if (typeof given === "string" && given !== "") return { value: given };
      return { message: `expected a text${butGot(given)}` };
    case "integer": {
      const amount =
        field.isByteRate && typeof given === "string" ? readByteRate(given) : { value: given };
      return "value" in amount ? within(field, amount.value, "a whole number", given) : amount;
    }
    case "duration": {
      const micros = readDuration(given);
      return typeof micros === "string" ? { message: micros } : within(field, micros, "", given);
    }
    case "shift": {
      const match = typeof given === "string" ? /^([+-]?)(.*)$/s.exec(given.trim()) : null;
      const micros = parseDuration(match?.[2] ?? "");
      if (micros === null)
        return { message: `expected a shift such as -200ms or +5s${butGot(given)}` };
      const signed = match?.[1] === "-" && micros !== 0 ? -micros : micros;
      return within(field, signed, "", given);
    }
    default: {
      const match = typeof given === "string" ? /^(\d+(?:\.\d)?)\s*%$/.exec(given.trim()) : null;
      const perMille = match === null ? null : Math.round(Number(match[1]) * 10);
      return within(field, perMille, "a rate such as 20% or 0.5%", given);
    }
  }
}

function readWord(field: Field, given: unknown): FieldResult {
  const words = field.words ?? [];
  if (typeof given === "string" && words.includes(given)) return { value: given };
  const hint = typeof given === "string" ? suggestion(given, words) : "";
  return { message: `expected one of ${words.join(", ")}${butGot(given)}.${hint}` };
}

function within(field: Field, value: unknown, what: string, given: unknown): FieldResult {
  const { least = 0, most = Number.MAX_SAFE_INTEGER } = field;
  if (typeof value === "number" && Number.isSafeInteger(value) && value >= least && value <= most) {
    return { value };
  }
  const bounds = `from ${writeNumber(field, least)} to ${writeNumber(field, most)}`;
  return { message: `expected ${what === "" ? "a duration" : what} ${bounds}${butGot(given)}` };
}

/** Why the value is not a valid target, or null if it is. */
function checkTarget(given: unknown): string | null {
  if (typeof given !== "string")
    return `expected a target such as b1 or controller${butGot(given)}`;
  try {
    parseTarget(given);
    return null;
  } catch (error) {
    if (error instanceof TargetError) return error.message;
    throw error;
  }
}

function butGot(given: unknown): string {
  return given === undefined ? "" : `, not ${JSON.stringify(given)}`;
}

function problem(field: string, message: string): { problems: FaultProblem[] } {
  return { problems: [{ field, message }] };
}

// --- JSON -----------------------------------------------------------------------------------------

function readJson(raw: Raw): { fault: Fault } | { problems: FaultProblem[] } {
  const kind = raw["kind"];
  if (typeof kind !== "string" || !isFaultKind(kind)) {
    return problem("kind", `no kind of fault.${kindSuggestion(String(kind))}`);
  }
  const { fields } = KINDS[kind];
  const problems: FaultProblem[] = [];
  const own = fields.map((field) => field.name);
  const known = ["kind", "at", "duration", "isPermanent", "target", "when", ...own];
  for (const key of Object.keys(raw)) {
    if (known.includes(key)) continue;
    problems.push({ field: key, message: `${kind} has no such field.${suggestion(key, known)}` });
  }
  const { at, duration } = raw;
  if (!isTime(at)) problems.push({ field: "at", message: "expected whole microseconds from 0" });
  const wrongDuration = checkJsonDuration(kind, duration);
  if (wrongDuration !== null) problems.push({ field: "duration", message: wrongDuration });
  const target = checkTarget(raw["target"]);
  if (target !== null) problems.push({ field: "target", message: target });
  const fault: { [key: string]: unknown } = { kind, at, duration, target: raw["target"] };
  if (raw["isPermanent"] !== undefined) {
    if (raw["isPermanent"] === true && duration === null && PERMANENT_KINDS.includes(kind))
      fault["isPermanent"] = true;
    else {
      const message = `expected true with a duration of null, and ${ONLY_PERMANENT}`;
      problems.push({ field: "isPermanent", message });
    }
  }
  if (raw["when"] !== undefined) {
    const trigger = triggerSchema.safeParse(raw["when"]);
    if (trigger.success) fault["when"] = trigger.data;
    else
      problems.push({ field: "when", message: trigger.error.issues[0]?.message ?? "no trigger" });
  }
  for (const field of fields) {
    // Files from older versions may lack a field, which then has its default.
    const value = raw[field.name] === undefined ? field.fallback : raw[field.name];
    if (field.isRare && value === field.fallback) continue;
    const wrong = checkJsonField(field, value);
    if (wrong === null) fault[field.name] = value;
    else problems.push({ field: field.name, message: wrong });
  }
  return problems.length > 0 ? { problems } : { fault: fault as unknown as Fault };
}

function checkJsonDuration(kind: FaultKind, duration: unknown): string | null {
  const { rule } = KINDS[kind].duration;
  if (rule === "instant") return duration === 0 ? null : `expected 0: ${kind} acts in an instant`;
  if (duration === null && rule !== "required") return null;
  if (isTime(duration) && duration > 0) return null;
  return `expected whole microseconds from 1${rule === "required" ? "" : ", or null"}`;
}

function isTime(value: unknown): value is Micros {
  return typeof value === "number" && Number.isSafeInteger(value) && value >= 0;
}

function checkJsonField(field: Field, value: unknown): string | null {
  if (value === null && field.fallback === null) return null;
  const numeric = field.type !== "target" && field.type !== "word" && field.type !== "text";
  const result = numeric ? within(field, value, "a whole number", value) : readField(field, value);
  return "value" in result ? null : result.message;
}

// --- for editors ----------------------------------------------------------------------------------

/** The JSON Schema of one kind, in the notation of scenario files. */
function jsonSchemaOf(kind: FaultKind): unknown {
  const { description, duration, fields } = KINDS[kind];
  const time = { type: "string", pattern: "^\\d+(\\.\\d+)?\\s*(us|ms|s|m|h|d)$" };
  const properties: { [key: string]: unknown } = {
    [kind]: { type: "string", description: description },
    at: { ...time, description: "When the fault starts, measured from the start of the load" },
  };
  if (PERMANENT_KINDS.includes(kind))
    properties["for"] = {
      ...time,
      pattern: `${time.pattern}|^${EVER}$`,
      description: "How long the fault lasts. With `ever`, the node never returns",
    };
  else if (duration.rule !== "instant")
    properties["for"] = { ...time, description: "How long the fault lasts" };
  properties["when"] = {
    type: "string",
    description: "A trigger to wait for, or a state such as `in sync`, instead of a fixed time",
  };
  properties["after"] = { ...time, description: "The delay from the trigger to the fault" };
  properties["repeat"] = { type: "integer", minimum: 1, description: REPEAT.description };
  properties["patience"] = { ...time, description: PATIENCE_DESCRIPTION };
  const required: string[] = [kind];
  if (duration.rule === "required") required.push("for");
  for (const field of fields) {
    const description = field.description;
    if (field.type === "integer") {
      const bounds = { minimum: field.least, maximum: field.most };
      properties[field.written] = {
        type: field.isByteRate ? ["integer", "string"] : "integer",
        ...bounds,
        description,
      };
    } else if (field.type === "word") {
      properties[field.written] = { enum: field.words, default: field.fallback, description };
    } else properties[field.written] = { type: "string", description };
    if (field.fallback === undefined) required.push(field.written);
  }
  return { type: "object", properties, required, additionalProperties: false };
}
