/** `kafka-leader-election`: asks the controller to elect leaders now. */
import { ErrorCode, errorName } from "../../../src/protocol/errors.ts";
import { nameOf, type TopicPartition } from "../client/partitions.ts";
import { electLeaders } from "../client/placement.ts";
import { readPartitionsFile } from "./partitions-file.ts";
import { type Connecting, connecting, integer, ToolError, tool, withClient } from "./tool.ts";

interface Options extends Connecting {
  readonly electionType?: string;
  readonly topic?: string;
  readonly partition?: number;
  readonly allTopicPartitions?: true;
  readonly pathToJsonFile?: string;
  readonly "admin.config"?: string;
}

export const leaderElection = tool<Options>(
  "leader-election",
  "trigger a preferred or unclean leader election",
  (command) =>
    connecting(command)
      .option("--election-type <type>", "preferred or unclean")
      .option("--topic <name>", "with --partition")
      .option("--partition <number>", "with --topic", integer)
      .option("--all-topic-partitions", "all partitions that need an election")
      .option("--admin.config <file>", "alias for --command-config")
      .option(
        "--path-to-json-file <file>",
        'such as {"partitions": [{"topic": "t", "partition": 0}]}',
      ),
  async (options, terminal) => {
    const type = options.electionType?.toLowerCase();
    if (type !== "preferred" && type !== "unclean") {
      throw new ToolError(
        `--election-type: expected preferred or unclean, found ${type ?? "nothing"}`,
      );
    }
    const partitions = readTargets(options, terminal.cwd);
    const config = options.commandConfig ?? options["admin.config"];
    const connection = { ...options, ...(config === undefined ? {} : { commandConfig: config }) };
    return withClient(connection, terminal, async (client) => {
      const outcomes = await electLeaders(client, type, partitions);
      const names = (those: readonly TopicPartition[]) => those.map(nameOf).join(", ");
      const elected = outcomes.filter(({ errorCode }) => errorCode === 0);
      const kept = outcomes.filter(({ errorCode }) => errorCode === ErrorCode.ELECTION_NOT_NEEDED);
      const failed = outcomes.filter((one) => !elected.includes(one) && !kept.includes(one));
      const kind = type.toUpperCase();
      if (elected.length > 0) {
        const done = `Successfully completed leader election (${kind}) for partitions`;
        terminal.out(`${done} ${names(elected)}\n`);
      }
      // Without an explicit list, Kafka's tool reports only the partitions that needed an election.
      if (kept.length > 0 && partitions !== null) {
        terminal.out(`Valid replica already elected for partitions ${names(kept)}\n`);
      }
      for (const one of failed) {
        const why = one.errorMessage ?? errorName(one.errorCode);
        const what = `Error completing leader election (${kind}) for partition`;
        terminal.out(`${what}: ${nameOf(one)}: ${why}\n`);
      }
      if (failed.length === 0) return 0;
      throw new ToolError(`${failed.length} replica(s) could not be elected`);
    });
  },
);

/** Returns null for all partitions. */
function readTargets(options: Options, cwd: string): TopicPartition[] | null {
  const { topic, partition, allTopicPartitions, pathToJsonFile } = options;
  const given = [topic, allTopicPartitions, pathToJsonFile].filter((one) => one !== undefined);
  if (given.length !== 1) {
    throw new ToolError(
      "One and only one of the following options is required: --topic, --all-topic-partitions, " +
        "--path-to-json-file",
    );
  }
  if (pathToJsonFile !== undefined) return readPartitionsFile(pathToJsonFile, cwd);
  if (topic === undefined) return null;
  if (partition === undefined) throw new ToolError('Missing required argument "[partition]"');
  return [{ topic, partition }];
}
