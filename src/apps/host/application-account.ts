/**
 * What an instance of an application got to do, and what to say when that proves nothing: nobody wrote to
 * its topics, nobody asked its server, something that it needs was not there, or it never started.
 */
import { isInternal } from "../../model/protocol/internal-topics.ts";
import type { Micros } from "../../sim/index.ts";

export class InstanceAccount {
  readonly name: string;
  /** Of the application that it is one of. */
  readonly application: string;
  /** It has sent or read something, answered a request, or ended well. */
  worked = false;
  /** It is a member of a group, and waits for its turn. */
  joined = false;
  /** Topics that it has asked a broker about. */
  readonly topics = new Set<string>();
  /** `host:port` of what was not there. */
  readonly refused = new Set<string>();
  /** The first request that a broker could not read; null: there was none. */
  unreadable: string | null = null;
  /** How it failed first; null: it did not. */
  failure: string | null = null;
  /** Lives in a row that failed before they turned to anybody. */
  #falseStarts = 0;
  /** When it first turned to anybody since it last failed. */
  #triedAt: Micros | null = null;

  constructor(name: string, application: string) {
    this.name = name;
    this.application = application;
  }

  /** It turns to a machine that there is: if that fails, the next time may not. */
  tries(now: Micros): void {
    this.#triedAt ??= now;
  }

  /** A life has failed; true: so would all later ones. In no time it cannot have heard from anybody. */
  cannotStart(now: Micros): boolean {
    if ((this.#triedAt ?? now) < now) this.#falseStarts = 0;
    this.#triedAt = null;
    return ++this.#falseStarts >= FALSE_STARTS;
  }
}

/** Where the trial knows more than the instance. */
interface Surroundings {
  /** Why no HTTP request of the scenario succeeded; null: some did, or there are none. */
  readonly httpFailure: string | null;
  isWritten(topic: string): boolean;
  portsOf(node: string): readonly number[];
}

/** Why the applications prove nothing; null: they do prove something. */
export function whyIdle(
  accounts: readonly InstanceAccount[],
  surroundings: Surroundings,
): string | null {
  const working = new Set(accounts.filter(({ worked }) => worked).map((one) => one.application));
  for (const account of accounts) {
    if (account.unreadable !== null && (!account.worked || surroundings.httpFailure !== null)) {
      return `${account.name} sent a request that the brokers do not take (${account.unreadable}): its Kafka client may be too old, as kafka-node is`;
    }
    // A spare member of a group has no turn, and one of several instances may have had none yet.
    if (account.worked) continue;
    const { failure, joined, application } = account;
    if (working.has(application) && (joined || failure === null)) continue;
    return reasonOf(account, surroundings);
  }
  return surroundings.httpFailure;
}

function reasonOf(
  { name, joined, topics, refused, failure }: InstanceAccount,
  { isWritten, portsOf, httpFailure }: Surroundings,
): string {
  const silent = [...topics].filter((topic) => !isInternal(topic) && !isWritten(topic));
  if (httpFailure === null && silent.length > 0 && (joined || failure !== null)) {
    const [first] = silent;
    const load = `producers: [{ topics: [${first}] }]`;
    return (
      `${name} waits for records, and nobody writes to ${silent.join(", ")}: say in a scenario who does, ` +
      `by ${load}, or by an application of yours with "load: true" (docs/your-app.md)`
    );
  }
  const [missing] = refused;
  if (missing !== undefined) {
    return `${name} never sent or read anything: nobody is there at ${missing}${hintOf(missing)}`;
  }
  if (httpFailure !== null) return failure === null ? httpFailure : `${name} failed: ${failure}`;
  const [port] = portsOf(name);
  if (port !== undefined) {
    return (
      `${name} waits for requests on port ${port}, and nobody sends any: say in a scenario who does, ` +
      `by http: { requests: [{ post: /orders, body: { id: "{{id}}" } }] } (docs/your-app.md)`
    );
  }
  return `${name} never sent or read anything: ${failure ?? "it ran to the end"}`;
}

/** Services of scenarios by the port that they are known by. */
const SERVICES: { readonly [port: string]: string } = {
  5432: "postgres: 17",
  6379: "redis: 7",
  27017: "mongodb: 7",
};

function hintOf(address: string): string {
  const service = SERVICES[address.replace(/^.*:/, "")];
  return service === undefined ? "" : `; a scenario has it by services: [{ ${service} }]`;
}

/** After so many in a row the next one would fail as well. */
const FALSE_STARTS = 3;
