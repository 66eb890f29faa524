/** `kafka-consumer-groups`: who reads, how far, and from where next. */
import { errorName } from "../../protocol/errors.ts";
import type { KafkaClient } from "../client/client.ts";
import { KafkaError } from "../client/errors.ts";
import {
  deleteGroup,
  deleteOffsets,
  describeGroup,
  type GroupDescription,
  listGroups,
} from "../client/groups.ts";
import { groupLag, type PartitionLag } from "../client/lag.ts";
import { inOrder } from "../client/partitions.ts";
import { describeTopics } from "../client/topics.ts";
import { type GroupOptions, readTopicSpec, resetOffsets } from "./reset-offsets.ts";
import {
  columns,
  connecting,
  integer,
  oneAction,
  several,
  type Terminal,
  ToolError,
  tool,
  withClient,
} from "./tool.ts";

const ACTIONS = ["list", "describe", "delete", "resetOffsets", "deleteOffsets"] as const;

export const consumerGroups = tool<GroupOptions>(
  "consumer-groups",
  "lists, describes, resets and deletes consumer groups",
  (command) =>
    connecting(command)
      .option("--list", "all groups")
      .option("--describe", "offsets and lag; or --members, or --state")
      .option("--delete", "groups without members")
      .option("--delete-offsets", "what the group committed for --topic")
      .option("--reset-offsets", "set where the group reads on; needs --execute")
      .addOption(several("--group <id>", "which; may be repeated"))
      .option("--all-groups", "instead of --group")
      .addOption(several("--topic <topic>", "such as orders or orders:0,1; may be repeated"))
      .option("--all-topics", "instead of --topic: all that the group has committed for")
      .option("--members", "with --describe: who is in the group")
      .option("--offsets", "with --describe: offsets and lag, as without it")
      .option("--state [states]", "with --describe: the state; with --list: also filters by these")
      .option("--type [types]", "with --list: accepted, all groups are classic")
      .option("--verbose", "more columns")
      .option("--timeout <ms>", "accepted", integer)
      .option("--dry-run", "say only what --reset-offsets would do")
      .option("--execute", "do it")
      .option("--export", "as CSV, for --from-file")
      .option("--to-earliest", "to the first record")
      .option("--to-latest", "to the end")
      .option("--to-current", "to where it is")
      .option("--to-offset <offset>", "to this one", integer)
      .option("--to-datetime <time>", "such as 2026-01-31T12:00:00.000")
      .option("--by-duration <duration>", "such as PT1H: that long before now")
      .option("--shift-by <number>", "so many records on, or back when negative", integer)
      .option("--from-file <csv>", "topic,partition,offset on each line")
      .option("--validate-regex <regex>", "say whether members may subscribe with it"),
  async (options, terminal) => {
    if (options.validateRegex !== undefined) {
      terminal.out(
        `The regular expression \`${options.validateRegex}\` ${validity(options.validateRegex)}.\n`,
      );
      return 0;
    }
    const action = oneAction({ ...options }, ACTIONS);
    if (action !== "list" && options.group.length === 0 && !options.allGroups) {
      throw new ToolError("Option [group] or [all-groups] is needed");
    }
    return withClient(options, terminal, async (client) => {
      const ids = options.allGroups
        ? (await listGroups(client)).map(({ groupId }) => groupId)
        : options.group;
      await DO[action](client, ids, options, terminal);
      return 0;
    });
  },
);

/** Brokers match subscriptions with RE2, which looks neither ahead nor back. */
function validity(regex: string): string {
  if (/\(\?<?[=!]|\\[1-9]/.test(regex)) return "is invalid: invalid or unsupported Perl syntax";
  try {
    new RegExp(regex, "u");
    return "is valid";
  } catch (error) {
    return `is invalid: ${String((error as Error).message).replace(/^.*: /, "")}`;
  }
}

type Act = (
  client: KafkaClient,
  ids: readonly string[],
  options: GroupOptions,
  terminal: Terminal,
) => Promise<void>;

const DO: { readonly [A in (typeof ACTIONS)[number]]: Act } = {
  async list(client, _ids, { state }, { out }) {
    const states = typeof state === "string" ? state.split(",").map((one) => one.trim()) : [];
    const groups = await listGroups(client, states);
    if (state === undefined) {
      out(groups.map(({ groupId }) => `${groupId}\n`).join(""));
      return;
    }
    const width = Math.max(15, ...groups.map(({ groupId }) => groupId.length)) + 10;
    const line = (a: string, b: string) => out(`${columns([a, b], [width, 20])}\n`);
    line("GROUP", "STATE");
    for (const group of groups) line(group.groupId, group.state);
  },

  async describe(client, ids, options, terminal) {
    for (const id of [...ids].sort()) {
      const group = await describeGroup(client, id);
      if (!isThere(group, terminal)) continue;
      if (options.members) describeMembers(group, options.verbose === true, terminal);
      else if (options.state !== undefined && !options.offsets) {
        await describeState(client, group, terminal);
      } else describeOffsets(group, await groupLag(client, group), terminal);
    }
  },

  async delete(client, ids, _options, { out }) {
    const failed: string[] = [];
    const deleted: string[] = [];
    for (const id of ids) {
      try {
        await deleteGroup(client, id);
        deleted.push(`'${id}'`);
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error;
        failed.push(`* Group '${id}' could not be deleted due to: ${error.message}`);
      }
    }
    if (failed.length === 0) {
      out(`Deletion of requested consumer groups (${deleted.join(", ")}) was successful.\n`);
      return;
    }
    out(`\nError: Deletion of some consumer groups failed:\n${failed.join("\n")}\n`);
    if (deleted.length > 0) {
      out(`\nThese consumer groups were deleted successfully: ${deleted.join(", ")}\n`);
    }
  },

  async deleteOffsets(client, [id = ""], options, { out }) {
    const specs = options.topic.map(readTopicSpec);
    if (specs.length === 0)
      throw new ToolError("Option [delete-offsets] takes the option: [topic]");
    const topics = await describeTopics(client, [...new Set(specs.map(({ topic }) => topic))]);
    const partitions = specs.flatMap(({ topic, partitions: own }) => {
      const all = topics.find(({ name }) => name === topic)?.partitions ?? [];
      return (own ?? all.map(({ partition }) => partition)).map((partition) => ({
        topic,
        partition,
      }));
    });
    const results = (await deleteOffsets(client, id, partitions)).sort(inOrder);
    const good = results.every(({ errorCode }) => errorCode === 0);
    const names = specs.map(({ topic }) => topic).join(",");
    out(
      good
        ? `Request succeed for deleting offsets with topic ${names} group ${id}\n`
        : "\nError: Encountered some partition level error, see the follow-up details:\n",
    );
    const line = (cells: readonly (string | number)[]) => out(`\n${columns(cells, [30, 15, 15])}`);
    line(["TOPIC", "PARTITION", "STATUS"]);
    for (const { topic, partition, errorCode } of results) {
      line([topic, partition, errorCode === 0 ? "Successful" : `Error: ${errorName(errorCode)}`]);
    }
    out("\n");
  },

  resetOffsets,
};

/** Says so when there is nothing to show. */
function isThere({ groupId, state }: GroupDescription, { out, err }: Terminal): boolean {
  if (state === "Dead") {
    out(`\nError: Consumer group '${groupId}' does not exist.\n`);
    return false;
  }
  if (state === "Empty") err(`\nConsumer group '${groupId}' has no active members.\n`);
  else if (state !== "Stable") err(`\nWarning: Consumer group '${groupId}' is rebalancing.\n`);
  return true;
}

/** Columns are as wide as their widest cell, but 15 at least. */
function widthOf(cells: readonly string[], least = 15): number {
  return Math.max(least, ...cells.map(({ length }) => length));
}

function describeOffsets(
  { groupId }: GroupDescription,
  rows: readonly PartitionLag[],
  { out }: Terminal,
): void {
  if (rows.length === 0) return;
  const cells = rows.map(({ topic, partition, current, end, lag, member }) => [
    groupId,
    topic,
    `${partition}`,
    `${current ?? "-"}`,
    `${end ?? "-"}`,
    `${lag ?? "-"}`,
    member?.memberId ?? "-",
    member?.host ?? "-",
    member?.clientId ?? "-",
  ]);
  const column = (i: number) => widthOf(cells.map((row) => row[i] as string));
  const widths = [column(0), column(1), 10, 15, 15, 15, column(6), column(7)];
  const header =
    "GROUP,TOPIC,PARTITION,CURRENT-OFFSET,LOG-END-OFFSET,LAG,CONSUMER-ID,HOST,CLIENT-ID";
  for (const row of [header.split(","), ...cells]) out(`\n${columns(row, widths)}`);
  out("\n");
}

function describeMembers(group: GroupDescription, verbose: boolean, { out }: Terminal): void {
  const { groupId, members } = group;
  const isStatic = members.some(({ groupInstanceId }) => groupInstanceId !== null);
  const cells = members.map((member) => {
    const topics = new Map<string, number[]>();
    for (const { topic, partition } of member.partitions) {
      topics.set(topic, [...(topics.get(topic) ?? []), partition]);
    }
    const assignment = [...topics].map(([topic, own]) => `${topic}(${own.sort((a, b) => a - b)})`);
    return [
      groupId,
      member.memberId,
      ...(isStatic ? [member.groupInstanceId ?? ""] : []),
      member.host,
      member.clientId,
      `${member.partitions.length}`,
      ...(verbose ? [assignment.sort().join(", ") || "-"] : []),
    ];
  });
  const header = [
    "GROUP",
    "CONSUMER-ID",
    ...(isStatic ? ["GROUP-INSTANCE-ID"] : []),
    "HOST",
    "CLIENT-ID",
    "#PARTITIONS",
    ...(verbose ? ["ASSIGNMENT"] : []),
  ];
  const widths = header.map((name, i) =>
    name === "ASSIGNMENT"
      ? 0
      : widthOf(
          cells.map((row) => row[i] as string),
          name === "GROUP-INSTANCE-ID" ? 17 : 15,
        ),
  );
  // Without a last column its place is still there.
  const end = verbose ? "" : " ";
  for (const row of [header, ...cells]) out(`\n${columns(row, widths)}${end}`);
  out("\n");
}

async function describeState(
  client: KafkaClient,
  group: GroupDescription,
  { out }: Terminal,
): Promise<void> {
  const { brokers } = await client.metadata([]);
  const broker = brokers.find(({ nodeId }) => nodeId === group.coordinator);
  const coordinator = `${broker?.host}:${broker?.port}  (${group.coordinator})`;
  // The first column is as wide as the second needs to be: so it is in Kafka.
  const widths = [widthOf([coordinator], 25), 25, 20, 15];
  const header = ["GROUP", "COORDINATOR (ID)", "ASSIGNMENT-STRATEGY", "STATE", "#MEMBERS"];
  const { groupId, assignor, state, members } = group;
  const row = [groupId, coordinator, assignor, state, members.length];
  for (const cells of [header, row]) out(`\n${columns(cells, widths)}`);
  out("\n");
}
