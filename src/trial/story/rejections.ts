/** Counts the error responses that clients and brokers got, and tells each series of them in one sentence. */
import { brokerName } from "../../observe/state/roles.ts";
import { ErrorCode, errorName } from "../../protocol/errors.ts";
import { formatTime, type Micros, SECOND, type World } from "../../sim/index.ts";
import { distinctBy } from "../../util/group-by.ts";
import { plural } from "../../util/numbers.ts";
import { PRIORITY, type Sentence } from "./sentence.ts";

interface Rejection {
  /** The API, or else what was asked for. */
  readonly request: string;
  readonly error: string;
  readonly sender?: string;
  readonly server?: string;
  readonly partition?: string;
}

interface Series extends Rejection {
  readonly from: Micros;
  to: Micros;
  count: number;
}

/** A longer pause starts a new series. A broker that cannot register backs off for longer than a client. */
const RETRIED_WITHIN: Micros = 5 * SECOND;
const REGISTRATION_RETRIED_WITHIN: Micros = 30 * SECOND;
/** Every start and every failover has shorter series. */
const LASTING: Micros = SECOND;
/** An error that lasts this long fills a log. A short story has the most persistent ones. */
const PERSISTENT = { times: 5, lasting: 2 * SECOND };
const ERRORS_SHOWN = 2;
const REGISTRATIONS: readonly string[] = ["registration", "BrokerRegistration"];
/** These errors are steps of a rebalance that succeeds. */
const ROUTINE: readonly string[] = ["MEMBER_ID_REQUIRED", "REBALANCE_IN_PROGRESS"];
/** After these errors, the request may still take effect. */
const INDEFINITE: readonly string[] = ["REQUEST_TIMED_OUT", "NOT_ENOUGH_REPLICAS_AFTER_APPEND"];

export class Rejections {
  readonly #all: Series[] = [];
  readonly #latest = new Map<string, Series>();
  readonly #world: World;

  constructor(world: World) {
    const { observers } = world;
    this.#world = world;
    const nameOf = (node: number): string => world.node(node).name;
    observers.on("ProduceAnswered", ({ errorCode, topic, partition: index }, node, at) => {
      if (errorCode === ErrorCode.NONE) return;
      const partition = `${topic}-${index}`;
      this.#add(
        { request: "write", error: errorName(errorCode), server: nameOf(node), partition },
        at,
      );
    });
    observers.on("OffsetCommitAnswered", ({ errorCode, client: sender }, node, at) => {
      if (errorCode === ErrorCode.NONE) return;
      this.#add(
        { request: "OffsetCommit", error: errorName(errorCode), sender, server: nameOf(node) },
        at,
      );
    });
    for (const kind of ["RequestRejected", "PartRejected"] as const) {
      observers.onStep(kind, ({ api: request, errorCode, client }, node, at) => {
        this.#add(
          { request, error: errorName(errorCode), sender: nameOf(client), server: nameOf(node) },
          at,
        );
      });
    }
    observers.onStep("ControllerRejected", ({ api: request, errorCode, controller }, node, at) => {
      this.#add(
        { request, error: errorName(errorCode), sender: nameOf(node), server: nameOf(controller) },
        at,
      );
    });
    observers.onStep("RegistrationRejected", (_step, node, at) => {
      this.#add(
        { request: "registration", error: "NodeExists", sender: nameOf(node), server: "ZooKeeper" },
        at,
      );
    });
    observers.onStep(
      "IsrProposalFailed",
      ({ errorCode, broker, topic, partition: index }, _node, at) => {
        if (errorCode === ErrorCode.OPERATION_NOT_ATTEMPTED) return;
        const partition = `${topic}-${index}`;
        this.#add(
          {
            request: "ISR change",
            error: errorName(errorCode),
            sender: brokerName(broker),
            partition,
          },
          at,
        );
      },
    );
  }

  #add(rejection: Rejection, at: Micros): void {
    const { request, error, sender, server, partition } = rejection;
    const key = `${request} ${error} ${sender} ${server} ${partition}`;
    const latest = this.#latest.get(key);
    const pause = REGISTRATIONS.includes(request) ? REGISTRATION_RETRIED_WITHIN : RETRIED_WITHIN;
    if (latest !== undefined && at - latest.to <= pause) {
      // A commit has one observation for each of its partitions.
      if (request !== "OffsetCommit" || at > latest.to) latest.count++;
      latest.to = at;
      return;
    }
    const series = { ...rejection, from: at, to: at, count: 1 };
    this.#latest.set(key, series);
    this.#all.push(series);
  }

  sentences(): Sentence[] {
    // A short story needs an error only once, however many nodes returned it.
    const keyOf = ({ request, error, partition }: Series): string =>
      `${request} ${error} ${partition}`;
    const byCount = this.#all.toSorted((a, b) => a.count - b.count);
    const longest = new Map(byCount.map((series) => [keyOf(series), series]));
    const isRepeat = (series: Series): boolean => longest.get(keyOf(series)) !== series;
    const persistent = this.#all
      .filter((series) => this.#isPersistent(series))
      .sort((a, b) => b.to - b.from - (a.to - a.from));
    const symptoms = distinctBy(persistent, ({ error }) => error).slice(0, ERRORS_SHOWN);
    return this.#all.map((series) => ({
      at: series.from,
      kind: "rejection",
      description: describe(series),
      priority: Math.max(priorityOf(series), isRepeat(series) ? PRIORITY.background : 0),
      partition: series.partition,
      ...(symptoms.includes(series) && { symptom: series.error }),
    }));
  }

  /** True if a client, or a broker that tried to register, kept getting the error. */
  #isPersistent(series: Series): boolean {
    const { request, sender, from, to, count } = series;
    const isOfClient = sender === undefined || this.#world.nodeNamed(sender)?.group === "client";
    const isRepeated = isOfClient ? count >= PERSISTENT.times : REGISTRATIONS.includes(request);
    return isRepeated && to - from >= PERSISTENT.lasting && priorityOf(series) < PRIORITY.minor;
  }
}

function describe({ request, error, sender, server, partition, from, to, count }: Series): string {
  const until = formatTime(to) === formatTime(from) ? "" : `, until ${formatTime(to)}`;
  const times = count === 1 ? "" : ` ${plural(count, "time")}`;
  if (server === undefined)
    return `${sender}'s ${request} for ${partition} fails${times}: ${error}${until}`;
  const what =
    sender === undefined
      ? `${plural(count, request)} to ${partition}`
      : `${sender}'s ${request}${times}`;
  return `${server} ${INDEFINITE.includes(error) ? "fails" : "rejects"} ${what}: ${error}${until}`;
}

function priorityOf({ request, error, sender, from, to, count }: Series): number {
  // The operator's own sentences say which operation was rejected.
  if (ROUTINE.includes(error) || sender === "operator") return PRIORITY.minor;
  // While the quorum has no leader, every node asks every voter.
  if (request === "FetchMetadata") return PRIORITY.minor;
  if (REGISTRATIONS.includes(request)) return PRIORITY.input;
  if (error === "STALE_CONTROLLER_EPOCH") return PRIORITY.major;
  if (to - from >= LASTING && count > 2)
    return request === "write" ? PRIORITY.major : PRIORITY.useful;
  return request === "write" ? PRIORITY.background : PRIORITY.minor;
}
