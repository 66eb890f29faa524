/** One cluster of a story, together with what the story's commands remember between calls. */
import type { ClusterDriver } from "../cluster/driver/driver.ts";
import { ModelDriver } from "../cluster/driver/model-driver.ts";
import { type Pending, UnsupportedError } from "../cluster/driver/types.ts";
import type { ResponseBody } from "../protocol/apis.ts";
import { type Micros, SECOND } from "../sim/index.ts";
import { type Arguments, StoryError } from "./arguments.ts";
import { Narrator } from "./narrator.ts";

/** A story command. It reads its arguments, calls the driver and returns the lines to print. */
export type Command = (session: Session, args: Arguments) => string[];

/** The extra time that real Kafka gets to catch up with the model. Its clients back off at random. */
export const GRACE: Micros = 20 * SECOND;

export class Session<Driver extends ClusterDriver = ClusterDriver> {
  readonly driver: Driver;
  readonly narrator: Narrator;
  /** How many states of each partition have been printed. */
  readonly statesShown = new Map<string, number>();
  /** Raw Produce requests whose responses have not been printed. */
  produces: { readonly record: string; readonly pending: Pending<ResponseBody["Produce"]> }[] = [];
  /** How many findings have been printed. */
  findingsShown = 0;
  /**
   * In a comparison, what the model printed for the current command. Commands use it only to decide how
   * long to wait, because timers on real Kafka fire at different moments. Otherwise null.
   */
  modelOutput: readonly string[] | null = null;

  constructor(driver: Driver) {
    this.driver = driver;
    this.narrator = new Narrator(driver.world);
  }

  /** The driver, for a command that only the model supports. `what` names it in the error. */
  model(what: string): ModelDriver {
    if (this.driver instanceof ModelDriver) return this.driver;
    throw new UnsupportedError(`${what} is not supported on real Kafka`);
  }

  /** Reads the name of a client, and returns that client. */
  client<Client extends { readonly type: string }>(args: Arguments, type: Client["type"]): Client {
    const name = args.word(`a ${type}`);
    const client = this.driver.clients.get(name);
    if (client?.type !== type) throw new StoryError(`no ${type} "${name}" in this story`, name);
    return client as Client;
  }
}
