/** Writes the output of Kafka's tools for a cluster, and resolves a scenario with such files. */
import type { TestFolder } from "../../../../entries/testing/captured.ts";
import { prepareText } from "../../../../entries/testing/scenarios.ts";
import { readRequest } from "../../../../src/cli/request/request-options.ts";
import type { UntestedRequirement } from "../../../../src/scenario/requirement.ts";
import type { Scenario } from "../../../../src/scenario/scenario.ts";
import { untestedSettings } from "../../../../src/scenario/settings/setting-requirements.ts";
import { notesOfTrial } from "../../../../src/trial/judge/settings.ts";

export interface StoredTopic {
  readonly name: string;
  readonly replicas: readonly (readonly number[])[];
  readonly size: readonly number[];
}

/** The output of `kafka-log-dirs --describe` for these brokers. */
export function logDirsOutput(brokers: readonly number[], topics: readonly StoredTopic[]): string {
  const listed = brokers.map((broker) => {
    const partitions = topics.flatMap(({ name, replicas, size }) =>
      replicas.flatMap((ids, i) =>
        ids.includes(broker)
          ? { partition: `${name}-${i}`, size: size[i], offsetLag: 0, isFuture: false }
          : [],
      ),
    );
    return { broker, logDirs: [{ partitions, error: null, logDir: "/data" }] };
  });
  return `Querying brokers for log directories information
Received log directory information from brokers ${brokers}
${JSON.stringify({ brokers: listed, version: 1 })}
`;
}

/** The output of `kafka-topics --describe`. */
export function topicsOutput(topics: readonly Omit<StoredTopic, "size">[], configs = ""): string {
  const lines = topics.flatMap(({ name, replicas }) => [
    `Topic: ${name}\tPartitionCount: ${replicas.length}\tReplicationFactor: ${replicas[0]?.length}\tConfigs: ${configs}`,
    ...replicas.map(
      (ids, i) =>
        `\tTopic: ${name}\tPartition: ${i}\tLeader: ${ids[0]}\tReplicas: ${ids}\tIsr: ${ids}`,
    ),
  ]);
  return `${lines.join("\n")}\n`;
}

/** Resolves a scenario as `--config` would with each of `files`. */
export function resolveWith(
  folder: TestFolder,
  scenario: string,
  files: { readonly [name: string]: string },
  { set = [], seed = "1" }: { readonly set?: string[]; readonly seed?: string } = {},
): Scenario & { untested: UntestedRequirement[] } {
  for (const [name, text] of Object.entries(files)) folder.write(name, text);
  const io = { cwd: folder.path, extensions: folder.extensions };
  const flags = readRequest({ config: Object.keys(files), set }, io, [
    { file: "a.yaml", text: scenario },
  ]);
  const resolved = prepareText(scenario, "a.yaml", flags).scenarioFor(seed);
  const notes = [...(resolved.notes ?? []), ...notesOfTrial(resolved, undefined)];
  return { ...resolved.scenario, untested: untestedSettings(notes) };
}
