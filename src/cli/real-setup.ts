/** Sets up real Kafka for a command. This module is only imported when `--real` is used. */

import { NoJava } from "../apps/jvm/index.ts";
import { onRealKafka } from "../campaign/real-trial.ts";
import { type Installation, installKafka } from "../real-kafka/installation.ts";
import { CannotRunKafka } from "../real-kafka/limits.ts";
import type { TrialOptions } from "../trial/trial.ts";
import { UsageError } from "../util/usage-error.ts";
import type { Io } from "./io.ts";

/** Installs a release or a folder of jars. Throws UsageError that names any missing tools. */
export async function installReal(code: string, io: Pick<Io, "err">): Promise<Installation> {
  try {
    return await installKafka(code, (text) => io.err(`${text}\n`));
  } catch (error) {
    const isFixable = error instanceof NoJava || error instanceof CannotRunKafka;
    throw isFixable ? new UsageError(error.message) : error;
  }
}

/** Returns the trial options for real Kafka. `logs` is a folder for keeping the servers' files. */
export async function realBackend(
  code: string,
  io: Pick<Io, "err">,
  logs: string | null = null,
): Promise<Pick<TrialOptions, "cluster" | "startDate">> {
  const installation = await installReal(code, io);
  return onRealKafka(installation, { logs });
}
