/** `trial doctor`: lists what this machine can run, and what the rest needs. */

import { checkTools } from "../extensions/real-kafka/install/required-tools.ts";
import { findEngine } from "../extensions/runtime/cli/engine.ts";
import { installation } from "../extensions/runtime/jvm/installation.ts";
import { NoJava } from "../extensions/runtime/jvm/run-tool.ts";
import { CannotRun, kernelPath } from "../extensions/runtime/native/kernel-installation.ts";
import { isInContainer, systemName, USE_CONTAINER } from "../extensions/runtime/platform.ts";
import { prebuildRuntimes } from "../extensions/runtime/prebuild.ts";
import { obstacleOfLibrary } from "../extensions/services/clients/platform.ts";
import { obstacleOfServer, REAL_SERVERS } from "../extensions/services/databases/index.ts";
import { ExitCode } from "../src/cli/exit-code.ts";
import type { Io } from "../src/cli/io.ts";
import { CannotRunKafka } from "../src/cluster/errors.ts";
import { CLIENT_LIBRARIES } from "../src/scenario/clients/clients-schema.ts";
import { TRIAL_COMMAND } from "../src/util/trial-command.ts";
import { UsageError } from "../src/util/usage-error.ts";

export interface DoctorOptions {
  readonly json?: boolean;
  readonly prebuild?: boolean;
}

/** `check` returns or throws the reason why the feature cannot run. */
type Feature = readonly [name: string, check: () => unknown];

const FEATURES: readonly Feature[] = [
  ["The model, audits, serve and services in plain JavaScript", () => null],
  ["Java services", () => void installation()],
  ["Real Kafka (--real and compare)", () => void [checkTools(), installation()]],
  ["Python, Go and other programs (command:)", () => void kernelPath()],
  ...CLIENT_LIBRARIES.map(
    (library): Feature => [`--clients ${library}`, () => obstacleOfLibrary(library)],
  ),
  ...REAL_SERVERS.map(
    ({ kind, title }): Feature => [`Real ${title}`, () => obstacleOfServer(kind)],
  ),
];

const ENGINE: Feature = ["--container", () => (findEngine() as { obstacle?: string }).obstacle];

function obstacleOf(check: () => unknown): string | null {
  try {
    return (check() as string | undefined) ?? null;
  } catch (error) {
    const kinds = [NoJava, CannotRunKafka, CannotRun, UsageError];
    if (kinds.some((kind) => error instanceof kind)) return (error as Error).message;
    throw error;
  }
}

/** Compiles the runtimes if necessary, because only that shows whether the compiler works. */
export function doctorCommandLine({ json, prebuild }: DoctorOptions, io: Io): ExitCode {
  if (prebuild === true) prebuildRuntimes();
  const say = json === true ? io.err : io.out;
  say(`${systemName()} on ${process.arch}, Node ${process.versions.node}\n\n`);
  const features = [...FEATURES, ...(isInContainer() ? [] : [ENGINE])].map(([name, check]) => {
    const obstacle = obstacleOf(check);
    say(obstacle === null ? `  yes  ${name}\n` : `  no   ${name}\n       ${obstacle}\n`);
    return { name, available: obstacle === null, obstacle };
  });
  if (features.some(({ obstacle }) => obstacle?.includes(USE_CONTAINER))) {
    const when = features.at(-1)?.available ? "To" : "Once Docker or Podman is running, to";
    say(`\n${when} see what runs in the container: ${TRIAL_COMMAND} --container doctor\n`);
  }
  const { platform, arch } = process;
  if (json === true) io.out(`${JSON.stringify({ platform, arch, features })}\n`);
  return ExitCode.HELD;
}
