/**
 * Shared code for the Kafka-compatible tools. They match the flags and output of Kafka's own, and
 * exit with 0 or 1.
 */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { Command, CommanderError, InvalidArgumentError, Option } from "commander";
import { clientFileMistake } from "../../settings-files/java-readings.ts";
import { readProperties as readEntries } from "../../settings-files/text/properties.ts";
import { KafkaClient } from "../client/client.ts";

/** A tool's environment. */
export interface Terminal {
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
  /** Standard input, line by line. */
  readonly lines: () => AsyncIterable<string>;
  /** Whether the input is interactive. */
  readonly prompts: boolean;
  readonly cwd: string;
  /** Registers a Ctrl-C listener and returns a function that removes it. */
  readonly onInterrupt: (listener: () => void) => () => void;
}

export interface Tool {
  /** The name of Kafka's tool, without `kafka-`. */
  readonly name: string;
  readonly description: string;
  readonly run: (words: readonly string[], terminal: Terminal) => Promise<number>;
}

/** A user error, printed without a stack trace. */
export class ToolError extends Error {}

/** Scripts parse the first word. */
const VERSION = "3.9.2 (kafka-trial; also accepts Kafka 4 option names)";

/**
 * Defines a tool. `define` adds options and arguments to the command, and `run` receives their
 * values.
 */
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
        .helpOption("--help", "show this help")
        .version(VERSION, "--version", "show the Kafka version that these options match")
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

/** Adds the connection options. */
export function connecting(command: Command): Command {
  return command
    .option("--bootstrap-server <servers>", "comma-separated host:port of brokers")
    .addOption(new Option("--broker-list <servers>", "alias for --bootstrap-server").hideHelp())
    .option("--command-config <file>", "a file of client properties")
    .addOption(several("--command-property <key=value>", "a client property; may be repeated"));
}

/** Merges the client properties. Command-line values take precedence over files. */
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

/** Creates a client. Throws ToolError if no bootstrap server is given. */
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
    throw new ToolError(`security.protocol=${protocol}: these tools support only PLAINTEXT`);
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

/** Runs an action with a client and closes the client afterward. */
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

/** Reads a properties file, or returns an empty map if none is given. Throws ToolError. */
export function readProperties(file: string | undefined, { cwd }: Terminal): Map<string, string> {
  if (file === undefined) return new Map();
  const entries = readEntries(readText(file, cwd));
  const mistake = clientFileMistake(entries, file);
  if (mistake !== null) throw new ToolError(mistake);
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

/**
 * Parses `key=value` pairs, preserving whitespace because a separator may be a space. Throws
 * ToolError.
 */
export function pairs(words: readonly string[]): Map<string, string> {
  return new Map(
    words.map((word) => {
      const at = word.indexOf("=");
      if (at < 1) throw new ToolError(`expected key=value, found "${word}"`);
      return [word.slice(0, at), word.slice(at + 1)];
    }),
  );
}

/** Creates a repeatable option. */
export function several(flags: string, description: string): Option {
  return new Option(flags, description)
    .argParser((value: string, before: readonly string[]) => [...before, value])
    .default([], "none");
}

export function integer(text: string): number {
  if (!/^-?\d+$/.test(text)) throw new InvalidArgumentError("expected an integer.");
  return Number(text);
}

/** Returns the one action that was given. Throws ToolError if there are none or several. */
export function oneAction<A extends string>(
  options: { readonly [name: string]: unknown },
  actions: readonly A[],
): A {
  const given = actions.filter((action) => options[action] !== undefined);
  if (given.length === 1) return given[0] as A;
  const flags = actions.map((action) => `--${action.replaceAll(/[A-Z]/g, "-$&").toLowerCase()}`);
  throw new ToolError(`Command must include exactly one action: ${flags.join(", ")}`);
}

/** Compiles a comma-separated list of regular expressions, such as `orders,pay.*`. Throws ToolError. */
export function matching(list: string): (name: string) => boolean {
  const source = list.trim().replaceAll(",", "|").replaceAll(/["']/g, "").replaceAll(/\s/g, "");
  try {
    const pattern = new RegExp(`^(?:${source})$`);
    return (name) => pattern.test(name);
  } catch {
    throw new ToolError(`${list} is an invalid regex.`);
  }
}

/** Pads cells to the given column widths. The last column is not padded. */
export function columns(cells: readonly (string | number)[], widths: readonly number[]): string {
  return cells.map((cell, i) => `${cell}`.padEnd(widths[i] ?? 0)).join(" ");
}
