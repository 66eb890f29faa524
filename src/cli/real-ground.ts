/** Kafka's own code as what the trials of a command run on. Loaded only where it is asked for. */

import { NoJava } from "../apps/jvm/index.ts";
import { onRealKafka } from "../campaign/real-trial.ts";
import { type Installation, installKafka } from "../real-kafka/installation.ts";
import { CannotRunKafka } from "../real-kafka/limits.ts";
import type { TrialOptions } from "../trial/trial.ts";
import { UsageError } from "../util/usage-error.ts";
import type { Io } from "./io.ts";

/** `code`: a release or a folder. Fetches what is not there yet; throws UsageError with what is missing. */
export async function installReal(code: string, io: Pick<Io, "err">): Promise<Installation> {
  try {
    return await installKafka(code, (text) => io.err(`${text}\n`));
  } catch (error) {
    const isFixable = error instanceof NoJava || error instanceof CannotRunKafka;
    throw isFixable ? new UsageError(error.message) : error;
  }
}

/** What makes the trials of a command those of Kafka's own code. `logs`: where their files are kept. */
export async function realGround(
  code: string,
  io: Pick<Io, "err">,
  logs: string | null = null,
): Promise<Pick<TrialOptions, "cluster" | "startDate">> {
  const installation = await installReal(code, io);
  return onRealKafka(installation, { logs, say: (text) => io.err(`${text}\n`) });
}
