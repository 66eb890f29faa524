/** The failure file of a test that operates a `SimulatedCluster`. It lists the calls that led to the failure. */
import { existsSync, statSync } from "node:fs";
import { resolve } from "node:path";
import * as z from "zod";
import { isJsonFile } from "../../campaign/files/paths.ts";
import { Store } from "../../campaign/files/store.ts";
import { readText } from "../../campaign/library.ts";
import { shellWord } from "../../campaign/shell-word.ts";
import { TOOL } from "../../campaign/version.ts";
import { formatPath, ScenarioError } from "../../scenario/scenario-error.ts";
import { formatTime, type Micros } from "../../sim/index.ts";
import { TRIAL_COMMAND } from "../../util/trial-command.ts";

const FORMAT = "kafka-trial calls";
/** The names of the methods whose calls are recorded. */
const METHODS = [
  "produce",
  "consume",
  "kill",
  "powerOff",
  "stop",
  "pause",
  "start",
  "partition",
  "reassign",
  "advance",
  "heal",
  "finish",
] as const;

/** A method of `SimulatedCluster` whose calls are recorded. */
export type Method = (typeof METHODS)[number];

/** One call of a `SimulatedCluster` method. */
export interface Call {
  /** When the call started, in simulated microseconds. */
  readonly at: Micros;
  readonly method: Method;
  readonly args: readonly unknown[];
  readonly result?: unknown;
  /** The first line of the error, if the call threw one. */
  readonly error?: string;
  /** The leader and ISR of each partition after the call. */
  readonly states: readonly { readonly leader: string | null; readonly isr: readonly string[] }[];
}

/** The results are not stored, because a replay computes them again. */
export interface CallFile {
  /** The arguments of the cluster's constructor, which validates them. */
  readonly options: object;
  readonly calls: readonly Pick<Call, "method" | "args">[];
  readonly fingerprint: string;
  /** Why the test failed. */
  readonly message: string;
}

const schema = z.strictObject({
  format: z.literal(FORMAT),
  formatVersion: z.literal(1),
  tool: z.strictObject({ version: z.string(), build: z.string() }),
  message: z.string(),
  fingerprint: z.string().regex(/^[0-9a-f]{16}$/, "expected sixteen hex digits"),
  options: z.record(z.string(), z.unknown()),
  calls: z.array(z.strictObject({ method: z.enum(METHODS), args: z.array(z.unknown()) })),
});

/** Stores the calls, and returns a report with the commands that repeat them. */
export function saveCalls(
  failure: CallFile & { readonly calls: readonly Call[] },
  cwd: string,
  folder: string,
): string {
  const { message, fingerprint, options } = failure;
  const calls = failure.calls.map(({ method, args }) => ({ method, args }));
  const file = {
    format: FORMAT,
    formatVersion: 1,
    tool: TOOL,
    message,
    fingerprint,
    options,
    calls,
  };
  const store = new Store(cwd);
  const path = store.writeCounterexample(
    COMMANDS_FOLDER,
    folder,
    null,
    `${JSON.stringify(file, null, 2)}\n`,
  );
  const commands =
    path === null
      ? [`The failure could not be saved: ${store.problem}`]
      : [
          `Replay       ${TRIAL_COMMAND} replay ${shellWord(path)}`,
          `View         ${TRIAL_COMMAND} view ${shellWord(path)}`,
        ];
  const lines = [...callLines(failure.calls), `Fingerprint  ${fingerprint}`, ...commands];
  return [`The test failed: ${message}`, ...lines.map((line) => `  ${line}`)].join("\n");
}

/** Returns null unless the argument names a file of this format. Throws ScenarioError if it is malformed. */
export function readCallFile(argument: string, cwd: string): CallFile | null {
  const path = resolve(cwd, argument);
  if (!existsSync(path) || statSync(path).size > MAX_BYTES || !isJsonFile(argument)) return null;
  let value: { readonly format?: unknown } | null;
  try {
    value = JSON.parse(readText(path, argument, "failure file"));
  } catch {
    // The reader of ordinary failure files reports this.
    return null;
  }
  if (value?.format !== FORMAT) return null;
  const { data, error } = schema.safeParse(value);
  if (data !== undefined) return data;
  const [issue] = error.issues;
  throw new ScenarioError(argument, null, formatPath(issue?.path ?? []), issue?.message ?? "");
}

/** A larger file is the recording of a served cluster, which would be slow to parse twice. */
const MAX_BYTES = 50_000_000;

export function formatCall({ method, args }: Call): string {
  return `${method}(${args.map((one) => JSON.stringify(one)).join(", ")})`;
}

export function formatResult({ method, result, error }: Call): string {
  if (error !== undefined) return `threw: ${error}`;
  if (result === false) return method === "reassign" ? "rejected, or no response" : "no effect";
  if (result === null) return "no response";
  if (Array.isArray(result)) return JSON.stringify(result.map(({ value }) => value));
  return typeof result === "object" ? Object.values(result).join(" ") : "";
}

export function formatStates({ states }: Call): string[] {
  return states.map(
    ({ leader, isr }, i) =>
      `orders-${i}: leader ${leader ?? "none"}, ISR ${isr.join(", ") || "empty"}`,
  );
}

/** One line per call, followed by the partitions whose leader or ISR it changed. */
export function callLines(calls: readonly Call[]): string[] {
  return calls.flatMap((call, i) => {
    const before = i === 0 ? [] : formatStates(calls[i - 1] as Call);
    const changes = formatStates(call).filter((state) => !before.includes(state));
    const line = `${formatTime(call.at).padEnd(12)} ${formatCall(call)}  ${formatResult(call)}`;
    return [line.trimEnd(), ...changes.map((state) => `${" ".repeat(15)}${state}`)];
  });
}

/** The folder of these files in the store. */
export const COMMANDS_FOLDER = "commands";
