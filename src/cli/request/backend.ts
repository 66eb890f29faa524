/** Selects the cluster that a command's trials run on: the model or real Kafka. */

import { missingExtension } from "../../campaign/extension.ts";
import type { RealKafka } from "../../cluster/backend.ts";
import type { Io } from "../io.ts";
import type { Backend } from "./extension.ts";

export type { Backend };

/**
 * Installs the wanted real Kafka, if any. `logs` is a folder for keeping the servers' files. Throws
 * UsageError that names any missing tools.
 */
export async function backendFor(
  wanted: RealKafka | null,
  io: Pick<Io, "err" | "terminal" | "extensions" | "outputs">,
  logs: string | null = null,
): Promise<Backend> {
  const { extensions } = io;
  if (wanted === null) return { backend: { extensions }, kafka: null };
  const installer = extensions.find((extension) => extension.installBackend);
  const real = await (installer?.installBackend?.(wanted, io, logs) ??
    missingExtension("real Kafka"));
  return { ...real, backend: { ...real.backend, extensions } };
}

/** The default time limit of a command that searches through many trials. */
export function searchBudgetMs(kafka: RealKafka | null): number {
  return kafka === null ? 60_000 : 600_000;
}
