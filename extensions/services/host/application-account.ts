/**
 * Tracks what each application instance did, and explains why a trial is inconclusive if one did
 * nothing: its topics had no producer, its server got no requests, a dependency was missing, or it
 * never started.
 */
import type { AppliedFault } from "../../../src/faults/injector.ts";
import { isInternal } from "../../../src/model/protocol/internal-topics.ts";
import type { ApiName, RequestBody, ResponseBody } from "../../../src/protocol/apis.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import type { Micros } from "../../../src/sim/index.ts";
import type { ApplicationActivity, InstanceActivity } from "./application-activity.ts";
import { LONGEST_QUOTE, toneOf } from "./effects/printed.ts";
import { exitReason, type Line, lastException, placeOfFailure } from "./exit-reason.ts";
import { type Address, missingNeighbor } from "./missing-neighbors.ts";
import { type Obstacle, type ObstacleKind, obstacleOf } from "./obstacle.ts";
import { Readiness } from "./readiness.ts";

/** Enough for a Java stack trace with several causes. */
const LINES_KEPT = 500;

export class InstanceAccount implements InstanceActivity {
  readonly name: string;
  /** The application that this is an instance of. */
  readonly activity: ApplicationActivity;
  readonly readiness = new Readiness();
  hasStarted = false;
  linesPrinted = 0;
  worked = false;
  /** True once another application has connected to it. */
  hasClients = false;
  /** True once it has joined a consumer group. */
  joined = false;
  readonly topics = new Set<string>();
  readonly refused = new Map<string, Address>();
  readonly neighbors = new Set<string>();
  /** The first request that a broker could not parse, or null. */
  unreadable: string | null = null;
  failure: string | null = null;
  failedAt: string | null = null;
  exit: string | null = null;
  #lines: Line[] = [];
  readonly #incarnations: { readonly from: Micros; to: Micros }[] = [];

  constructor(name: string, activity: ApplicationActivity) {
    this.name = name;
    this.activity = activity;
  }

  requested(api: ApiName, request: RequestBody[ApiName], now: Micros): void {
    this.readiness.requested(api, now);
    if (this.activity.kafka.requested(api, request)) this.readiness.stepped(now);
    if (api === "Fetch") this.readiness.consumes();
    if (api !== "Metadata") return;
    for (const { name } of (request as RequestBody["Metadata"]).topics ?? []) this.topics.add(name);
  }

  responded(
    api: ApiName,
    request: RequestBody[ApiName],
    response: ResponseBody[ApiName],
    now: Micros,
  ): void {
    this.readiness.responded(api, now);
    if (api === "ListOffsets") {
      this.activity.kafka.listed(
        request as RequestBody["ListOffsets"],
        response as ResponseBody["ListOffsets"],
      );
    } else if (api === "SyncGroup" || api === "ConsumerGroupHeartbeat") {
      this.joined ||= (response as ResponseBody["SyncGroup"]).errorCode === ErrorCode.NONE;
      if (this.joined) this.readiness.consumes();
    }
  }

  listens(port: number, now: Micros): void {
    this.activity.countListener(port, 1);
    this.readiness.stepped(now);
  }

  /** `neighbor` is the machine at that address, or null if there is none. */
  connects(host: string, port: number, neighbor: string | null): void {
    if (neighbor === null) this.refused.set(`${host}:${port}`, { host, port });
    else {
      this.refused.delete(`${host}:${port}`);
      this.neighbors.add(neighbor);
    }
  }

  started(now: Micros): void {
    this.hasStarted = true;
    this.exit = null;
    this.readiness.started(now);
    this.#lines = [];
    this.#incarnations.push({ from: now, to: Number.POSITIVE_INFINITY });
  }

  ended(now: Micros): void {
    const last = this.#incarnations.at(-1);
    if (last !== undefined) last.to = Math.min(last.to, now);
  }

  /** True if the fault was aimed at this instance, and found it running. */
  wasHitBy({ targets, at, end }: AppliedFault): boolean {
    const until = end ?? Number.POSITIVE_INFINITY;
    const overlaps = this.#incarnations.some(
      ({ from, to }) => at <= to && (from <= at || from < until),
    );
    return overlaps && targets.includes(this.name);
  }

  printed(line: Line): void {
    this.linesPrinted++;
    if (this.#lines.push(line) > 2 * LINES_KEPT) this.#lines = this.#lines.slice(-LINES_KEPT);
  }

  get lastException(): string | null {
    return lastException(this.#lines);
  }

  /** The last exception, or else the last line that reads like an error. */
  get lastError(): string | null {
    const line = this.#lines.findLast((one) => toneOf(one) === "error");
    return this.lastException ?? line?.text.trim().slice(0, LONGEST_QUOTE) ?? null;
  }

  /** Records an exit that the trial did not ask for, and returns its description. */
  exited(code: number, reason: string | null): string {
    const error = reason ?? this.lastError;
    const printed = error === null ? "and printed no error" : `and its last error was: ${error}`;
    this.exit = `${this.name} exited with code ${code}, ${printed}`;
    return this.exit;
  }

  failed(reason: string): void {
    if (this.failure !== null) return;
    this.failure = reason;
    this.failedAt = placeOfFailure(this.#lines);
  }

  /** It is ready for the load, so an earlier failure is no obstacle. Returns a note if there was one. */
  recovered(): string[] {
    const { name, failure } = this;
    this.failure = null;
    this.failedAt = null;
    return failure === null ? [] : [`${name} needed a restart before it was ready: ${failure}`];
  }

  /** Why the current incarnation exited on its own with this code. */
  reasonOf(code: number): string {
    return exitReason(this.#lines, code);
  }

  /** `predicate` completes a sentence that starts with its name. */
  obstacle(predicate: string, kind?: ObstacleKind): Obstacle {
    return obstacleOf(`${this.name} ${predicate}`, this.name, kind);
  }

  /** Adds the neighbor that it misses, unless the obstacle already names one. */
  explain(obstacle: Obstacle): Obstacle {
    const missing = missingNeighbor(this.refused.values());
    if (missing === null || obstacle.kinds.includes("missing-neighbor")) return obstacle;
    const message = `${obstacle.message.replace(/\.$/, "")}. Cause: ${missing}`;
    return { ...obstacle, message, kinds: [...obstacle.kinds, "missing-neighbor"] };
  }
}

/** Information from the rest of the trial. */
interface Surroundings {
  /** Why none of the scenario's HTTP requests succeeded. Null if some did, or if there are none. */
  readonly httpFailure: string | null;
  isWritten(topic: string): boolean;
  portsOf(node: string): readonly number[];
}

/** Explains why the applications were not tested, or returns null if they were. */
export function whyIdle(
  accounts: readonly InstanceAccount[],
  surroundings: Surroundings,
): Obstacle | null {
  const working = new Set(
    accounts
      .filter((one) => one.worked || (one.hasClients && !one.joined))
      .map((one) => one.activity),
  );
  const reasons = new Map<ApplicationActivity, Obstacle>();
  for (const account of accounts) {
    if (account.unreadable !== null && (!account.worked || surroundings.httpFailure !== null)) {
      return account.obstacle(
        `sent a request that the brokers do not support (${account.unreadable}): its Kafka client may be too old, like kafka-node`,
      );
    }
    // A spare group member, or one of several instances, may legitimately have had no work.
    if (account.worked) continue;
    const { failure, joined, activity } = account;
    // A backend needs no Kafka. Its clients are checked by themselves.
    if (account.hasClients && failure === null && !joined) continue;
    if (working.has(activity) && (joined || failure === null)) continue;
    if (!reasons.has(activity)) reasons.set(activity, reasonOf(account, surroundings));
  }
  const { httpFailure } = surroundings;
  const all = [...reasons.values()];
  if (all.length === 0) return httpFailure === null ? null : obstacleOf(httpFailure);
  return {
    message: [...new Set(all.map(({ message }) => message))].join("; "),
    instance: all[0]?.instance,
    kinds: all.flatMap(({ kinds }) => kinds),
  };
}

function reasonOf(account: InstanceAccount, surroundings: Surroundings): Obstacle {
  const { name, joined, topics, refused, failure } = account;
  const { isWritten, portsOf, httpFailure } = surroundings;
  if (failure !== null && !joined) return account.explain(account.obstacle(`failed: ${failure}`));
  const silent = [...topics].filter((topic) => !isInternal(topic) && !isWritten(topic));
  if (httpFailure === null && silent.length > 0 && joined) {
    const [first] = silent;
    const load = `producers: [{ topics: [${first}] }]`;
    return account.obstacle(
      `is waiting for records, but nothing writes to ${silent.join(", ")}: add ` +
        `${load} to the scenario, or one of your applications with "load: true" (docs/reference/your-app.md)`,
    );
  }
  const missing = missingNeighbor(refused.values());
  if (missing !== null)
    return account.obstacle(`never sent or read anything: ${missing}`, "missing-neighbor");
  if (httpFailure !== null)
    return failure === null ? obstacleOf(httpFailure) : account.obstacle(`failed: ${failure}`);
  const [port] = portsOf(name);
  if (port !== undefined) {
    return account.obstacle(
      `is waiting for requests on port ${port}, but nothing sends any: add ` +
        `http: { requests: [{ post: /orders, body: { id: "{{id}}" } }] } to the scenario ` +
        "(docs/reference/your-app.md)",
      "no-requests",
    );
  }
  const printed = account.lastError;
  if (failure === null && printed !== null)
    return account.obstacle(`never sent or read a record, and printed: ${printed}`);
  return failure === null
    ? account.obstacle(
        "never sent or read a record: it was still running when the trial ended",
        "no-work",
      )
    : account.obstacle(`never sent or read a record: ${failure}`);
}
