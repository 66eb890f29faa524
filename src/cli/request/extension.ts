/** What an extension can add on the way from flags to a trial. */

import type { Extension } from "../../campaign/extension.ts";
import type { RealKafka } from "../../cluster/backend.ts";
import type { ChangedCode } from "../../cluster/real-evidence.ts";
import type { TrialOptions } from "../../trial/trial.ts";
import type { OutputFiles } from "../output-files.ts";
import type { Terminal } from "../terminal.ts";

export interface RequestExtension extends Extension {
  /**
   * Installs real Kafka. `logs` is a folder for keeping the servers' files. Throws UsageError that names any
   * missing tools.
   */
  installBackend?(
    wanted: RealKafka,
    terminal: Pick<Terminal, "err" | "terminal"> & { readonly outputs: OutputFiles },
    logs: string | null,
  ): Promise<Backend>;
}

/** The cluster that a command's trials run on. */
export interface Backend {
  /** The trial options that select the cluster. They are empty for the model. */
  readonly backend: Pick<TrialOptions, "cluster" | "startDate" | "extensions">;
  /** Null for the model. Its JVMs start cold if they cannot start warm on this machine. */
  readonly kafka: RealKafka | null;
  /** Absent without a patch or a base. */
  readonly changedCode?: ChangedCode | undefined;
}
