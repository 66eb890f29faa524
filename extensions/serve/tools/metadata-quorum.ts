/** `kafka-metadata-quorum`: describes the KRaft quorum and each replica's progress. */
import type { KafkaClient } from "../client/client.ts";
import { describeQuorum, type QuorumDescription, type QuorumReplica } from "../client/quorum.ts";
import { type Connecting, connecting, type Terminal, ToolError, tool, withClient } from "./tool.ts";

interface Options extends Connecting {
  readonly status?: true;
  readonly replication?: true;
  readonly humanReadable?: true;
}

const NO_UUID = "AAAAAAAAAAAAAAAAAAAAAA";

export const metadataQuorum = tool<Options>(
  "metadata-quorum",
  "describe the KRaft controller quorum",
  (command) =>
    connecting(command)
      .argument("<action>", "describe")
      .option("--status", "show the leader and the followers' lag")
      .option("--replication", "show one line per controller and broker")
      .option("--human-readable", "with --replication: show relative times"),
  async (options, terminal, [action]) => {
    if (action !== "describe") throw new ToolError(`expected describe, found ${action}`);
    const { status, replication } = options;
    if (status === replication) {
      const rule = status ? "Only one" : "One";
      const verb = status ? "should be" : "must be";
      throw new ToolError(
        `${rule} of --status or --replication ${verb} specified with describe sub-command`,
      );
    }
    await withClient(options, terminal, async (client) => {
      const quorum = await describeQuorum(client);
      if (replication) describeReplication(quorum, options.humanReadable === true, terminal);
      else await describeStatus(client, quorum, terminal);
    });
    return 0;
  },
);

function leaderOf({ leaderId, currentVoters }: QuorumDescription): QuorumReplica | undefined {
  return currentVoters.find(({ replicaId }) => replicaId === leaderId);
}

async function describeStatus(
  client: KafkaClient,
  quorum: QuorumDescription,
  { out }: Terminal,
): Promise<void> {
  const { leaderId, leaderEpoch, highWatermark, currentVoters, observers, nodes } = quorum;
  const leader = leaderOf(quorum);
  const least = (field: "logEndOffset" | "lastCaughtUpTimestamp") =>
    Math.min(...currentVoters.map((voter) => voter[field]));
  const behind = (field: "logEndOffset" | "lastCaughtUpTimestamp") =>
    leader === undefined || least(field) < 0 ? -1 : leader[field] - least(field);
  const written = ({ replicaId, replicaDirectoryId: id }: QuorumReplica) => {
    const listeners = nodes.find(({ nodeId }) => nodeId === replicaId)?.listeners ?? [];
    const endpoints = listeners.map(({ name, host, port }) => `"${name}://${host}:${port}"`);
    const directory = id === NO_UUID ? "null" : `"${id}"`;
    const where = endpoints.length === 0 ? "" : `, "endpoints": [${endpoints.join(", ")}]`;
    return `{"id": ${replicaId}, "directoryId": ${directory}${where}}`;
  };
  const lines: readonly (readonly [string, unknown])[] = [
    ["ClusterId", (await client.metadata([])).clusterId],
    ["LeaderId", leaderId],
    ["LeaderEpoch", leaderEpoch],
    ["HighWatermark", highWatermark],
    ["MaxFollowerLag", behind("logEndOffset")],
    ["MaxFollowerLagTimeMs", behind("lastCaughtUpTimestamp")],
    ["CurrentVoters", `[${currentVoters.map(written).join(", ")}]`],
    ["CurrentObservers", `[${observers.map(written).join(", ")}]`],
  ];
  for (const [name, value] of lines) out(`${`${name}:`.padEnd(23)} ${value}\n`);
}

function describeReplication(quorum: QuorumDescription, isHuman: boolean, { out }: Terminal): void {
  const { currentVoters, observers } = quorum;
  const leader = leaderOf(quorum);
  const now = Date.now();
  const time = (at: number) => (isHuman ? `${now - at} ms ago` : `${at}`);
  const row = (status: string) => (replica: QuorumReplica) => [
    `${replica.replicaId}`,
    replica.replicaDirectoryId,
    `${replica.logEndOffset}`,
    `${(leader?.logEndOffset ?? replica.logEndOffset) - replica.logEndOffset}`,
    time(replica.lastFetchTimestamp),
    time(replica.lastCaughtUpTimestamp),
    status,
  ];
  const header =
    "NodeId,DirectoryId,LogEndOffset,Lag,LastFetchTimestamp,LastCaughtUpTimestamp,Status";
  const followers = currentVoters.filter((voter) => voter !== leader);
  const rows = [
    header.split(","),
    ...(leader === undefined ? [] : [row("Leader")(leader)]),
    ...followers.map(row("Follower")),
    ...observers.map(row("Observer")),
  ];
  const widths = rows[0]?.map((_, i) => Math.max(...rows.map((cells) => cells[i]?.length ?? 0)));
  for (const cells of rows) {
    out(`${cells.map((cell, i) => `${cell.padEnd(widths?.[i] ?? 0)}\t`).join("")}\n`);
  }
}
