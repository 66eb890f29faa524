/** Writes the advice for a running cluster as commands for Kafka's tools. The audit never runs them. */

import { MIN_ISR, UNCLEAN } from "../../../src/advice/settings.ts";
import { shellWord } from "../../../src/campaign/shell-word.ts";
import type { Changed } from "../changes.ts";
import { RECOVERY } from "../edits.ts";
import type { System } from "../system.ts";
import { keepsRacks, newBrokerIds, reassignmentOf } from "./reassignment.ts";

export interface Connection {
  readonly bootstrapServer?: string;
  readonly commandConfig?: string;
}

/** The other broker settings that an audit changes need a restart. */
export const DYNAMIC_SETTINGS: readonly string[] = [MIN_ISR, UNCLEAN];

/**
 * Returns the commands in the order in which to run them. The replicas come before the settings that need
 * them. `save` stores the plan of a reassignment, and returns its path.
 */
export function toolCommands(
  before: System,
  { system: after, edits }: Changed,
  { bootstrapServer, commandConfig }: Connection,
  save: (plan: string) => string,
): string[] {
  const server = bootstrapServer === undefined ? '"$BOOTSTRAP_SERVER"' : shellWord(bootstrapServer);
  const login = commandConfig === undefined ? "" : ` --command-config ${shellWord(commandConfig)}`;
  const tool = (name: string): string => `kafka-${name}.sh --bootstrap-server ${server}${login}`;
  const commands: string[] = [];
  const has = (wanted: string): boolean => edits.some(({ setting }) => setting === wanted);
  if (has(RECOVERY))
    commands.push(
      `${tool("topics")} --describe --under-replicated-partitions # until it lists none`,
    );
  const partitions = reassignmentOf(before, after);
  if (partitions.length > 0) {
    const file = shellWord(save(`${JSON.stringify({ version: 1, partitions })}\n`));
    const reassign = `${tool("reassign-partitions")} --reassignment-json-file ${file}`;
    const added = newBrokerIds(after);
    if (added.length > 0)
      commands.push(`# The plan gives the new brokers these IDs: ${added.join(", ")}.`);
    commands.push(`${reassign} --execute`, `${reassign} --verify # until it is complete`);
  }
  for (const { setting, value, topics } of edits) {
    if (!DYNAMIC_SETTINGS.includes(setting)) continue;
    const entities = topics?.map((name) => `topics --entity-name ${shellWord(name)}`) ?? [
      "brokers --entity-default",
    ];
    for (const entity of entities)
      commands.push(
        `${tool("configs")} --alter --entity-type ${entity} --add-config ${setting}=${value}`,
      );
  }
  if (has("racks") && !keepsRacks(before, after))
    commands.push(
      "# When the brokers have their racks, audit again for a plan that spreads the replicas.",
    );
  return commands;
}
