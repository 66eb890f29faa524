/** `trial audit --bootstrap-server`: takes a snapshot of a running cluster, for the audit to read like a file. */
import { resolve } from "node:path";
import { readText } from "../../../src/campaign/library.ts";
import { orElse } from "../../../src/util/or-else.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { readServers } from "../../serve/client/client.ts";
import { takeSnapshot } from "../../serve/describe/take-snapshot.ts";
import type { NamedText } from "../../settings-files/contents.ts";
import { clientFileMistake } from "../../settings-files/java-readings.ts";
import { snapshotText } from "../../settings-files/snapshot/snapshot.ts";
import { readProperties } from "../../settings-files/text/properties.ts";

export interface LiveOptions {
  readonly bootstrapServer?: string;
  readonly commandConfig?: string;
  readonly snapshot?: string;
}

/** Returns undefined without `--bootstrap-server`. Throws UsageError or ScenarioError. */
export async function readLiveCluster(
  options: LiveOptions,
  cwd: string,
): Promise<NamedText | undefined> {
  const { bootstrapServer, commandConfig: file, snapshot } = options;
  if (bootstrapServer === undefined) {
    if (file !== undefined) throw new UsageError("--command-config needs --bootstrap-server");
    if (snapshot === undefined) return undefined;
    throw new UsageError(
      `--snapshot needs --bootstrap-server. To read a snapshot, run trial audit ${snapshot}`,
    );
  }
  // Kafka's tools accept a listener's name before an address, and ignore it.
  const servers = orElse(() => readServers(bootstrapServer.replace(/\w+:\/\//g, "")), null);
  if (servers === null)
    throw new UsageError(
      "--bootstrap-server: expected HOST:PORT, or several with commas between them",
    );
  const text = file === undefined ? "" : readText(resolve(cwd, file), file, "properties file");
  const mistake = clientFileMistake(readProperties(text), file ?? "");
  if (mistake !== null) throw new UsageError(mistake);
  // Only a live audit pays for loading the library that reads key stores.
  const { readCommandConfig } = await import("../../serve/client/security/command-config.ts");
  const config = readCommandConfig(text, file ?? "", cwd, process.env["KAFKA_OPTS"]);
  const taken = await takeSnapshot(servers, config);
  return { file: "the running cluster", text: snapshotText(taken) };
}
