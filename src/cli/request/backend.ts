/** Selects the cluster that a command's trials run on: the model or real Kafka. */

import { EXTENSIONS } from "../../../entries/extensions.ts";
import type { RealKafka } from "../../cluster/backend.ts";
import type { Io } from "../io.ts";
import type { Backend } from "./real-option.ts";

export type { Backend };

/**
 * Installs the wanted real Kafka, if any. `logs` is a folder for keeping the servers' files. Throws
 * UsageError that names any missing tools.
 */
export async function backendFor(
  wanted: RealKafka | null,
  io: Pick<Io, "err" | "terminal">,
  logs: string | null = null,
): Promise<Backend> {
  if (wanted === null) return { backend: { extensions: EXTENSIONS }, kafka: null };
  const { realBackend } = await import("../../../extensions/real-kafka/cli/real-setup.ts");
  const real = await realBackend(wanted, io, logs);
  return { ...real, backend: { ...real.backend, extensions: EXTENSIONS } };
}

/** The default time limit of a command that searches through many trials. */
export function searchBudgetMs(kafka: RealKafka | null): number {
  return kafka === null ? 60_000 : 600_000;
}
