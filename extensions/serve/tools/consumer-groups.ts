/** `kafka-consumer-groups`: lists, describes, resets and deletes consumer groups. */
import { errorName } from "../../../src/protocol/errors.ts";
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
  "list, describe, reset and delete consumer groups",
  (command) =>
    connecting(command)
      .option("--list", "list all groups")
      .option("--describe", "show offsets and lag; see also --members and --state")
      .option("--delete", "delete groups that have no members")
      .option("--delete-offsets", "delete the group's committed offsets for --topic")
      .option("--reset-offsets", "reset the group's offsets; requires --execute")
      .addOption(several("--group <id>", "the group; may be repeated"))
      .option("--all-groups", "apply to all groups instead of --group")
      .addOption(several("--topic <topic>", "such as orders or orders:0,1; may be repeated"))
      .option("--all-topics", "apply to all topics with committed offsets instead of --topic")
      .option("--members", "with --describe: show the members")
      .option("--offsets", "with --describe: show offsets and lag (the default)")
      .option(
        "--state [states]",
        "with --describe: show the state; with --list: filter by these states",
      )
      .option("--type [types]", "with --list: only classic is supported")
      .option("--verbose", "show more columns")
      .option("--timeout <ms>", "ignored", integer)
      .option("--dry-run", "only show what --reset-offsets would do")
      .option("--execute", "apply --reset-offsets")
      .option("--export", "print CSV for --from-file")
      .option("--to-earliest", "reset to the earliest offset")
      .option("--to-latest", "reset to the latest offset")
      .option("--to-current", "reset to the current offset")
      .option("--to-offset <offset>", "reset to this offset", integer)
      .option("--to-datetime <time>", "reset to a time such as 2026-01-31T12:00:00.000")
      .option("--by-duration <duration>", "reset to this long ago, such as PT1H")
      .option("--shift-by <number>", "shift offsets forward, or back if negative", integer)
      .option("--from-file <csv>", "reset from a file with topic,partition,offset on each line")
      .option("--validate-regex <regex>", "check whether a subscription pattern is valid"),
  async (options, terminal) => {
    if (options.validateRegex !== undefined) {
      terminal.out(
        `The regular expression \`${options.validateRegex}\` ${validity(options.validateRegex)}.\n`,
      );
      return 0;
    }
    if (typeof options.type === "string" && options.type.toLowerCase() !== "classic")
      throw new ToolError("Option [type] supports only classic");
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

/** Brokers match subscriptions with RE2, which has no lookaround or backreferences. */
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

/** Prints a notice about the group's state, and returns false if the group does not exist. */
function isThere({ groupId, state }: GroupDescription, { out, err }: Terminal): boolean {
  if (state === "Dead") {
    out(`\nError: Consumer group '${groupId}' does not exist.\n`);
    return false;
  }
  if (state === "Empty") err(`\nConsumer group '${groupId}' has no active members.\n`);
  else if (state !== "Stable") err(`\nWarning: Consumer group '${groupId}' is rebalancing.\n`);
  return true;
}

/** Each column is as wide as its widest cell, with a minimum of 15. */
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
  // The separator before the omitted last column is still printed.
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
  // Kafka sizes the first column by the contents of the second.
  const widths = [widthOf([coordinator], 25), 25, 20, 15];
  const header = ["GROUP", "COORDINATOR (ID)", "ASSIGNMENT-STRATEGY", "STATE", "#MEMBERS"];
  const { groupId, assignor, state, members } = group;
  const row = [groupId, coordinator, assignor, state, members.length];
  for (const cells of [header, row]) out(`\n${columns(cells, widths)}`);
  out("\n");
}
