/**
 * What Kafka's command lines have in common here: flags as the originals have them, their output, and 0 or 1 as
 * the exit code.
 */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { Command, CommanderError, InvalidArgumentError, Option } from "commander";
import { readProperties as readEntries } from "../../scenario/settings/properties.ts";
import { KafkaClient } from "../client/client.ts";

/** What a tool needs of its surroundings. */
export interface Terminal {
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
  /** Standard input, line by line. */
  readonly lines: () => AsyncIterable<string>;
  /** Whether a person types the input. */
  readonly prompts: boolean;
  readonly cwd: string;
  /** Calls back at Ctrl-C until the returned function is called. */
  readonly onInterrupt: (listener: () => void) => () => void;
}

export interface Tool {
  /** As the original is called, without `kafka-`. */
  readonly name: string;
  readonly description: string;
  readonly run: (words: readonly string[], terminal: Terminal) => Promise<number>;
}

/** What the user can fix; told as it is. */
export class ToolError extends Error {}

/** Scripts look at its first word. */
const VERSION = "3.9.2 (kafka-trial; names of Kafka 4 count, too)";

/** `define` puts options and arguments on the command, `run` gets their values. */
export function tool<O extends object>(
  name: string,
  description: string,
  define: (command: Command) => void,
  run: (options: O, terminal: Terminal, words: readonly string[]) => Promise<number | undefined>,
): Tool {
  return {
    name,
    description,
    async run(words, terminal) {
      const command = new Command(`kafka-${name}`);
      command
        .description(description)
        .helpOption("--help", "print this")
        .version(VERSION, "--version", "print which Kafka's flags these are")
        .exitOverride()
        .configureOutput({ writeOut: terminal.out, writeErr: terminal.err })
        .showSuggestionAfterError(true)
        .allowExcessArguments(false);
      define(command);
      try {
        command.parse([...words], { from: "user" });
        return (await run(command.opts<O>(), terminal, command.args)) ?? 0;
      } catch (error) {
        if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 1;
        terminal.err(`${(error as Error).message}\n`);
        return 1;
      }
    },
  };
}

export interface Connecting {
  readonly bootstrapServer?: string;
  readonly brokerList?: string;
  readonly commandConfig?: string;
  readonly commandProperty?: readonly string[];
}

/** The options that say where the cluster is. */
export function connecting(command: Command): Command {
  return command
    .option("--bootstrap-server <servers>", "host:port of brokers, with commas between them")
    .addOption(new Option("--broker-list <servers>", "as --bootstrap-server").hideHelp())
    .option("--command-config <file>", "properties of the client")
    .addOption(several("--command-property <key=value>", "one of them; may be repeated"));
}

/** Properties of the client: what is nearer to the user's hand counts more. */
export function propertiesOf(
  options: Connecting,
  terminal: Terminal,
  file: string | undefined = undefined,
  single: readonly string[] = [],
): Map<string, string> {
  return new Map([
    ...readProperties(options.commandConfig, terminal),
    ...readProperties(file, terminal),
    ...pairs([...(options.commandProperty ?? []), ...single]),
  ]);
}

/** Throws ToolError when nothing says where the cluster is. */
export function clientOf(
  options: Connecting,
  terminal: Terminal,
  known: ReadonlyMap<string, string> = propertiesOf(options, terminal),
): KafkaClient {
  const bootstrapServers =
    options.bootstrapServer ?? options.brokerList ?? known.get("bootstrap.servers");
  if (bootstrapServers === undefined) {
    throw new ToolError('Missing required argument "[bootstrap-server]"');
  }
  const protocol = known.get("security.protocol") ?? "PLAINTEXT";
  if (protocol !== "PLAINTEXT") {
    throw new ToolError(`security.protocol=${protocol}: these tools speak PLAINTEXT only`);
  }
  const timeout = Number(known.get("request.timeout.ms") ?? 30_000);
  const clientId = known.get("client.id");
  try {
    return new KafkaClient({
      bootstrapServers,
      timeoutMs: timeout > 0 ? timeout : 30_000,
      ...(clientId === undefined ? {} : { clientId }),
    });
  } catch (error) {
    throw new ToolError(`--bootstrap-server: ${(error as Error).message}`);
  }
}

/** Uses a client and closes it. */
export async function withClient<T>(
  options: Connecting,
  terminal: Terminal,
  use: (client: KafkaClient) => Promise<T>,
): Promise<T> {
  const client = clientOf(options, terminal);
  try {
    return await use(client);
  } finally {
    await client.close();
  }
}

/** A file of `key=value`; none: nothing. Throws ToolError. */
export function readProperties(file: string | undefined, { cwd }: Terminal): Map<string, string> {
  if (file === undefined) return new Map();
  const entries = readEntries(readText(file, cwd));
  return new Map(entries.map(({ name, value }) => [name, value]));
}

/** Throws ToolError. */
export function readText(file: string, cwd: string): string {
  try {
    return readFileSync(resolve(cwd, file), "utf8");
  } catch (error) {
    throw new ToolError(`cannot read ${file}: ${(error as NodeJS.ErrnoException).code}`);
  }
}

/** `key=value` each, with all blanks: a separator may be one. Throws ToolError. */
export function pairs(words: readonly string[]): Map<string, string> {
  return new Map(
    words.map((word) => {
      const at = word.indexOf("=");
      if (at < 1) throw new ToolError(`expected key=value, found "${word}"`);
      return [word.slice(0, at), word.slice(at + 1)];
    }),
  );
}

/** For options that may be given more than once. */
export function several(flags: string, description: string): Option {
  return new Option(flags, description)
    .argParser((value: string, before: readonly string[]) => [...before, value])
    .default([], "none");
}

export function integer(text: string): number {
  if (!/^-?\d+$/.test(text)) throw new InvalidArgumentError("expected a whole number.");
  return Number(text);
}

/** One of these must be there, and no other. Throws ToolError. */
export function oneAction<A extends string>(
  options: { readonly [name: string]: unknown },
  actions: readonly A[],
): A {
  const given = actions.filter((action) => options[action] !== undefined);
  if (given.length === 1) return given[0] as A;
  const flags = actions.map((action) => `--${action.replaceAll(/[A-Z]/g, "-$&").toLowerCase()}`);
  throw new ToolError(`Command must include exactly one action: ${flags.join(", ")}`);
}

/** The names that a list such as `orders,pay.*` means; each is a regular expression. Throws ToolError. */
export function matching(list: string): (name: string) => boolean {
  const source = list.trim().replaceAll(",", "|").replaceAll(/["']/g, "").replaceAll(/\s/g, "");
  try {
    const pattern = new RegExp(`^(?:${source})$`);
    return (name) => pattern.test(name);
  } catch {
    throw new ToolError(`${list} is an invalid regex.`);
  }
}

/** Texts in columns of given widths, the last one as long as it is. */
export function columns(cells: readonly (string | number)[], widths: readonly number[]): string {
  return cells.map((cell, i) => `${cell}`.padEnd(widths[i] ?? 0)).join(" ");
}
