/**
 * The command table of the story language, shared by `trial stories`, the playground and `trial compare`.
 * To add a command, add it to the file of its subject and to scenarios/stories/README.md.
 */
import { Arguments, noSuch } from "../arguments.ts";
import type { Command, Session } from "../session.ts";
import { ADMIN_COMMANDS } from "./admin.ts";
import { CLIENT_COMMANDS } from "./clients.ts";
import { FAULT_COMMANDS } from "./faults.ts";
import { findings } from "./findings.ts";
import { REQUEST_COMMANDS } from "./requests.ts";
import { show } from "./show.ts";
import { converge, run, wait } from "./wait.ts";
import { ZOOKEEPER_COMMANDS } from "./zookeeper.ts";

/** `cluster` is not in this table, because it creates the session. See cluster.ts. */
export const COMMANDS: { readonly [name: string]: Command } = {
  ...ADMIN_COMMANDS,
  ...REQUEST_COMMANDS,
  ...FAULT_COMMANDS,
  ...CLIENT_COMMANDS,
  ...ZOOKEEPER_COMMANDS,
  run,
  wait,
  converge,
  show,
  findings,
};

export function commandNamed(name: string): Command {
  if (Object.hasOwn(COMMANDS, name)) return COMMANDS[name] as Command;
  throw noSuch("command", name, ["cluster", ...Object.keys(COMMANDS)]);
}

/** Runs one command and returns what it prints. Throws a ClusterError. */
export function execute(session: Session, text: string): string[] {
  const args = new Arguments(text);
  const lines = commandNamed(args.command)(session, args);
  args.finish();
  return lines;
}
