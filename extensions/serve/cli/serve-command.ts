/**
 * `trial serve` exposes a simulated cluster to real clients, and `trial fault` injects faults into
 * it.
 */

import { isIP } from "node:net";
import { failureFile, failureFileParts } from "../../../src/analysis/replay/failure-file.ts";
import { withUntested } from "../../../src/analysis/replay/untested-file.ts";
import { withDecision } from "../../../src/analysis/summary/decided-summary.ts";
import { summarize } from "../../../src/analysis/summary/summary.ts";
import { Store } from "../../../src/campaign/files/store.ts";
import { findScenario } from "../../../src/campaign/library.ts";
import { prepare } from "../../../src/campaign/trial-request.ts";
import { TOOL } from "../../../src/campaign/version.ts";
import { ExitCode } from "../../../src/cli/exit-code.ts";
import type { Io } from "../../../src/cli/io.ts";
import { readCount, readSeed, readVariant } from "../../../src/cli/options.ts";
import { type Output, outputOf, warnAboutStore } from "../../../src/cli/output.ts";
import {
  readSettingsOptions,
  type SettingsOptions,
} from "../../../src/cli/request/settings-option.ts";
import { toWritten } from "../../../src/faults/written.ts";
import type { Override } from "../../../src/scenario/overrides.ts";
import type { Requirement } from "../../../src/scenario/requirement.ts";
import { expectedAnywhere } from "../../../src/trial/failure/requirements.ts";
import type { Decision } from "../../../src/trial/gate/decide.ts";
import { decideTrial } from "../../../src/trial/gate/question.ts";
import type { TrialResult } from "../../../src/trial/result.ts";
import { commandLines, replayCommand } from "../../../src/ui/report/terminal/commands.ts";
import { field } from "../../../src/ui/report/terminal/fields.ts";
import { planLines } from "../../../src/ui/report/terminal/plan-lines.ts";
import { type RunScreen, runLines } from "../../../src/ui/report/terminal/run-screen.ts";
import { settingLines } from "../../../src/ui/report/terminal/setting-lines.ts";
import { setupLines } from "../../../src/ui/report/terminal/setup-lines.ts";
import { paint } from "../../../src/ui/report/terminal/text.ts";
import { TRIAL_COMMAND } from "../../../src/util/trial-command.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { serveControl } from "../server/control.ts";
import { DEVELOPMENT, developmentSettings } from "../server/development.ts";
import { FaultTextError, readFaultText } from "../server/fault-text.ts";
import { MOST_RECORDED, ServedCluster } from "../server/served-cluster.ts";

export interface ServeCommandOptions extends SettingsOptions {
  readonly seed?: string;
  readonly variant?: string;
  readonly allowKnownBugs?: boolean;
  readonly host: string;
  readonly advertisedHost?: string;
  readonly port: string;
  readonly saslPort?: string;
  readonly controlPort: string;
  readonly user?: readonly string[];
}

const FIRST_FAULT = `${TRIAL_COMMAND} fault "kill controller" --for 10s`;
const NAME = /^[\w.-]+$/;
const LOOPBACK = /^(127\.\d+\.\d+\.\d+|localhost|::1)$/;

export async function serveCommandLine(
  argument: string | undefined,
  options: ServeCommandOptions,
  io: Io,
): Promise<ExitCode> {
  const { overrides, notes, brokerIds } = readSettingsOptions(options, io);
  const variant = readVariant(options.variant, io.cwd);
  const { seed } = readSeed(options.seed);
  const source =
    argument === undefined ? DEVELOPMENT : findScenario(argument, io.cwd, io.extensions);
  const own = argument === undefined ? developmentSettings(overrides, brokerIds) : [];
  const request = { source, variant, overrides: [...own, ...overrides], notes, isServed: true };
  const resolved = prepare({ ...request, extensions: io.extensions }).trialFor(seed).scenario;
  const ports = readListeners(options, resolved.scenario.cluster.brokers);
  const controlPort = readCount("--control-port", options.controlPort, 0) as number;
  const { host, advertisedHost } = options;
  if (advertisedHost !== undefined && !isIP(advertisedHost) && !NAME.test(advertisedHost)) {
    throw new UsageError(
      `--advertised-host: expected a name or address without a port, found "${advertisedHost}"`,
    );
  }
  const named = advertisedHost === undefined ? {} : { advertisedHost };
  const { user: accounts = [] } = options;
  const known = accounts.length === 0 ? {} : { users: new Map(accounts.map(readAccount)) };
  const from = io.now();
  const hint = (text: string) => io.err(`hint: ${text}\n`);
  const given = { scenario: resolved, seed, variant, host, hint, ...ports, ...named, ...known };
  const cluster = await listening(Object.values(ports).join(), () => ServedCluster.start(given));
  const control = await listening(`${controlPort}`, () =>
    serveControl(cluster, host, controlPort),
  ).catch(async (error) => {
    // Its listeners would keep the process alive.
    await cluster.close();
    throw error;
  });
  const say = (lines: readonly string[]) => io.out(`${lines.join("\n")}\n`);
  const colors = paint(io.color);
  const address = control.address() as { readonly port: number };
  const controlUrl = `http://${cluster.advertisedHost}:${address.port}`;

  // A script may send its signal as soon as it has read READY.
  const stopped = interrupted(io);
  // Scripts read the addresses from these lines, so their labels must not change.
  say([
    ...settingLines(resolved.notes ?? []),
    ...setupLines({ resolved, seed, variant, real: null }, false),
    ...planLines(resolved.scenario, cluster.trial.nemesis),
    "",
    `${colors.green("READY")}  after ${Math.round(io.now() - from)} ms; press Ctrl-C to stop and run the checks`,
    field("bootstrap", colors.bold(cluster.bootstrapServers)),
    ...(accounts.length === 0
      ? []
      : [field("log in", "SASL_PLAINTEXT with PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512")]),
    ...(cluster.saslServers === "" ? [] : [field("log in at", cluster.saslServers)]),
    field("control", controlUrl),
    field("try a fault", `${FIRST_FAULT} --control ${controlUrl}`),
  ]);
  if (!LOOPBACK.test(host)) {
    io.err(
      `warning: ${host} is not a loopback address: anyone who can reach it can use and break this cluster\n`,
    );
  }
  await stopped;
  control.close();
  const result = await cluster.finish();
  const decision = decideServed(result, resolved, options);
  const recorded = record(cluster, { result, decision }, overrides, io);
  return printServed({ result, resolved, decision, recorded }, options, outputOf({}, io));
}

interface Served extends Pick<RunScreen, "result" | "resolved"> {
  readonly decision: Decision;
  /** The path of the recording, or null. */
  readonly recorded: string | null;
}

function printServed(
  { result, resolved, decision, recorded }: Served,
  { allowKnownBugs }: ServeCommandOptions,
  { say, colors }: Output,
): ExitCode {
  const summary = withDecision(summarize(result), decision);
  say(["", ...runLines({ result, resolved, summary, details: null }, colors)]);
  if (recorded !== null)
    say(["", ...commandLines([["Replay", replayCommand(recorded, { allowKnownBugs })]])]);
  return decision.exitCode;
}

function decideServed(
  result: TrialResult,
  resolved: Served["resolved"],
  { allowKnownBugs }: ServeCommandOptions,
): Decision {
  const { isShipped } = resolved;
  const expected = expectedAnywhere(resolved.expected, isShipped);
  const requirements = result.requirements.map(withServedRemedy);
  return decideTrial({ allowKnownBugs, isShipped, expected }, { ...result, requirements });
}

/** A served cluster runs until it is stopped, whatever the scenario's `duration`. */
function withServedRemedy(requirement: Requirement): Requirement {
  return requirement.state === "untested" && /^(Raise|Set) duration/.test(requirement.remedy)
    ? { ...requirement, remedy: "Let the cluster run for longer before you stop it" }
    : requirement;
}

function interrupted(io: Io): Promise<void> {
  return new Promise((ended) => {
    const release = io.onInterrupt(() => {
      release();
      ended();
    });
  });
}

/** Stores the recording for replay. Returns its path, or prints a warning and returns null. */
function record(
  cluster: ServedCluster,
  { result, decision }: Pick<Served, "result" | "decision">,
  overrides: readonly Override[],
  io: Io,
): string | null {
  if (!cluster.isRecorded) {
    const most = Math.round(MOST_RECORDED / 1_048_576);
    io.err(`not recorded: clients sent more than ${most} MiB, so this run cannot be replayed\n`);
    return null;
  }
  const { scenario, seed, variant } = result;
  const store = new Store(io.cwd);
  const name = variant === null ? seed : `${seed}+${variant}`;
  const parts = failureFileParts(
    withUntested(failureFile(result, TOOL, overrides, process.cwd()), decision),
  );
  const recorded = store.writeRecording(scenario.name, name, parts);
  warnAboutStore(store, io);
  return recorded;
}

function readListeners({ port, saslPort, user = [] }: ServeCommandOptions, brokers: number) {
  const read = (option: string, text: string) => {
    const ports = text.split(",").map((one) => readCount(option, one.trim(), 0) as number);
    if (ports.length <= brokers) return ports;
    throw new UsageError(`${option} ${text}: more ports than brokers (${brokers})`);
  };
  if (saslPort === undefined) return { port: read("--port", port) };
  if (user.length === 0) throw new UsageError("--sasl-port: needs at least one --user");
  return { port: read("--port", port), saslPort: read("--sasl-port", saslPort) };
}

function readAccount(text: string): [name: string, password: string] {
  const colon = text.indexOf(":");
  if (colon < 1) throw new UsageError("--user: expected name:password");
  return [text.slice(0, colon), text.slice(colon + 1)];
}

/** Starts a listener, converting port and address errors into UsageError. */
async function listening<T>(port: string, begin: () => Promise<T>): Promise<T> {
  try {
    return await begin();
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === "EADDRINUSE") {
      throw new UsageError(
        `port ${port} or one of the following ports is in use; port 0 picks a free one`,
      );
    }
    if (code === "ERR_SOCKET_BAD_PORT")
      throw new UsageError(`port ${port}: expected at most 65535`);
    if (code === "EADDRNOTAVAIL" || code === "ENOTFOUND")
      throw new UsageError(`--host: ${message}`);
    throw error;
  }
}

export interface FaultCommandOptions {
  readonly for?: string;
  readonly control: string;
}

export async function faultCommandLine(
  text: string,
  options: FaultCommandOptions,
  io: Io,
): Promise<ExitCode> {
  let body: string;
  try {
    const { at: _, ...written } = toWritten(readFaultText(text, options.for));
    body = JSON.stringify(written);
  } catch (error) {
    if (error instanceof FaultTextError) throw new UsageError(error.message);
    throw error;
  }
  const url = new URL("/faults", options.control);
  let response: Response;
  try {
    response = await fetch(url, { method: "POST", body });
  } catch {
    throw new UsageError(`no cluster is running at ${options.control}: start one with trial serve`);
  }
  const answer = (await response.json()) as { readonly error?: string; readonly fault?: string };
  if (answer.error !== undefined) throw new UsageError(answer.error);
  io.out(`${answer.fault}\n`);
  return ExitCode.HELD;
}
