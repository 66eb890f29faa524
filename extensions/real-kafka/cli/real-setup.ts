/** Sets up real Kafka for a command. This module is only imported when real Kafka is used. */

import type { Io } from "../../../src/cli/io.ts";
import { progressBar } from "../../../src/cli/progress-line.ts";
import type { Backend } from "../../../src/cli/request/extension.ts";
import { changesOf, type JvmStart, type RealKafka } from "../../../src/cluster/backend.ts";
import { CannotRunKafka } from "../../../src/cluster/errors.ts";
import { ESCAPE } from "../../../src/ui/report/terminal/safe-output.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { NoJava } from "../../runtime/jvm/index.ts";
import { type InstallOptions, installKafka } from "../install/installation.ts";
import { progressLines } from "../install/progress-lines.ts";
import { checkLogsFolder } from "../logs-folder.ts";
import { jvmStartOf } from "../nodes/kafka-jvm.ts";
import { onRealKafka } from "../real-trial.ts";

/** See `backendFor`. */
export async function realBackend(
  wanted: RealKafka,
  io: Pick<Io, "err" | "terminal" | "outputs">,
  logs: string | null,
): Promise<Backend> {
  if (logs !== null) checkLogsFolder(logs);
  try {
    const installation = await installKafka(wanted.real, {
      ...installOptions(wanted.jvmStart, io),
      changes: changesOf(wanted),
    });
    const kafka = { ...wanted, jvmStart: jvmStartOf(installation) };
    return {
      backend: onRealKafka(installation, { logs, attempt: (copy) => io.outputs.attempt(copy) }),
      kafka,
      changedCode: installation.changedCode,
    };
  } catch (error) {
    const isFixable = error instanceof NoJava || error instanceof CannotRunKafka;
    throw isFixable ? new UsageError(error.message) : error;
  }
}

/** Returns options that report on stderr, with a progress bar if it is a terminal. */
export function installOptions(start: JvmStart, io: Pick<Io, "err" | "terminal">): InstallOptions {
  const say = (text: string) => io.err(`${text}\n`);
  const drawBar = (task: string, percent: number) => {
    const bar = progressBar(percent / 100);
    io.err(`${ESCAPE}[G${ESCAPE}[K${percent === 100 ? "" : `${bar} ${percent}%  ${task}`}`);
  };
  return { start, say, progress: io.terminal ? drawBar : progressLines(say) };
}
