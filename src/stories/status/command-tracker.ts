/** Follows each story command to its outcome, also if the command does not wait for its response. */
import type { ModelDriver } from "../../cluster/driver/model-driver.ts";
import type { Pending } from "../../cluster/driver/types.ts";
import type { Frame } from "../../model/protocol/frame.ts";
import { errorName } from "../../protocol/errors.ts";
import type { SimNode } from "../../sim/index.ts";
import { Arguments } from "../arguments.ts";
import { NO_RESPONSE } from "../notation.ts";

export interface CommandOutcome {
  readonly command: string;
  /** An `unanswered` request may still take effect. An `ignored` command needs a client that is down. */
  readonly state: "pending" | "done" | "failed" | "unanswered" | "ignored";
  /** The name of Kafka's error, or of the client that is down. */
  readonly reason: string;
}

type Result = Omit<CommandOutcome, "command">;

const DONE: Result = { state: "done", reason: "" };
/** The errors that these commands print are not their own. */
const REPORTS = ["outcomes", "responses", "events", "show", "findings", "run", "wait", "converge"];
const CLIENT_CALLS = ["send", "poll", "transaction"];
/** The requests of the commands that use the admin client and need not wait for it. */
const CHANGES = ["CreatePartitions", "IncrementalAlterConfigs"];
/** `topic` and `unregister` print UNKNOWN_SERVER_ERROR if there is no response. */
const INCONCLUSIVE = [NO_RESPONSE, "REQUEST_TIMED_OUT", "TIMEOUT", "UNKNOWN_SERVER_ERROR"];
const PRINTED_ERROR = new RegExp(`(?:^|: )([A-Z][A-Z_]+|${NO_RESPONSE})$`);

function resultOf(error: string | undefined): Result {
  if (error === undefined) return DONE;
  return { state: INCONCLUSIVE.includes(error) ? "unanswered" : "failed", reason: error };
}

/** Returns the first error at any depth of a response. */
function errorIn(body: unknown): string | undefined {
  if (typeof body !== "object" || body === null) return undefined;
  if ("errorCode" in body && body.errorCode !== 0) return errorName(body.errorCode as number);
  return Object.values(body)
    .map(errorIn)
    .find((error) => error !== undefined);
}

function resultOfResponse(response: unknown): Result {
  return resultOf(response === null ? NO_RESPONSE : errorIn(response));
}

export class CommandTracker {
  readonly #driver: ModelDriver;
  /** `result` returns null while the command is pending. */
  readonly #entries: { readonly command: string; result: () => Result | null }[] = [];
  /** The last response to a change that each node has received. */
  readonly #responses = new Map<number, unknown>();
  #lastRequest: Pending<unknown> | null = null;

  constructor(driver: ModelDriver) {
    this.#driver = driver;
    // The driver discards the response to a raw request for which it does not wait.
    const send = driver.send.bind(driver);
    driver.send = (...request) => {
      const pending = send(...request);
      this.#lastRequest = pending;
      return pending;
    };
  }

  /** One for each call of `track`, in order. */
  get outcomes(): CommandOutcome[] {
    return this.#entries.map(({ command, result }) => ({
      command,
      ...(result() ?? { state: "pending", reason: "" }),
    }));
  }

  /** Call this from the network's tap. */
  noteArrival(node: number, message: unknown): void {
    const frame = message as Frame | null;
    if (frame?.response && CHANGES.includes(frame.api)) this.#responses.set(node, frame.body);
  }

  /** Calls `execute`, which runs the command, and returns what that has printed. */
  track(command: string, execute: () => string[]): string[] {
    const { world } = this.#driver;
    const args = new Arguments(command);
    const client = CLIENT_CALLS.includes(args.command) ? world.nodeNamed(args.peek() ?? "") : null;
    const ignored: Result | null =
      client?.running === false ? { state: "ignored", reason: client.name } : null;
    const entry = { command, result: (): Result | null => ignored };
    this.#entries.push(entry);
    const { length } = world.nodes;
    const lines = execute();
    if (ignored !== null) return lines;
    if (lines[0] === "requested") entry.result = this.#awaited(world.nodes[length]);
    else {
      const own = REPORTS.includes(args.command) ? [] : lines;
      const result = resultOf(own.flatMap((line) => PRINTED_ERROR.exec(line)?.[1] ?? [])[0]);
      entry.result = () => result;
    }
    return lines;
  }

  /** `operator` runs the command's admin client, which retries until it exits. */
  #awaited(operator: SimNode | undefined): () => Result | null {
    if (operator !== undefined)
      return () =>
        operator.running ? null : resultOfResponse(this.#responses.get(operator.id) ?? null);
    const request = this.#lastRequest;
    return () => (request?.response === undefined ? null : resultOfResponse(request.response));
  }
}
