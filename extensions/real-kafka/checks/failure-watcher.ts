/**
 * The KafkaStaysUp check: reports exits, fatal faults, unexpected exceptions, failed assertions, dead
 * threads, uncleanable partitions and UNKNOWN_SERVER_ERROR in real brokers and controllers, unless an
 * injected fault explains them.
 */
import { KAFKA_STAYS_UP } from "../../../src/checks/catalogue.ts";
import type { Finding } from "../../../src/checks/finding.ts";
import { onDisturbance } from "../../../src/checks/invariants/quiet-period.ts";
import { MILLISECOND, type Micros, type SimNode, type World } from "../../../src/sim/index.ts";
import { getOrCreate } from "../../../src/util/maps.ts";
import { ASSERTION, describeError, ErrorLog, type LoggedError } from "../decode/error-log.ts";
import type { Report } from "../decode/probe-reports.ts";
import { DiskDamage } from "../nodes/disk-damage.ts";
import type { FailureSubject, KnownFailures } from "./known-failures.ts";

/** Every error of these loggers is a failure. Others log errors in normal operation. */
const FAILURES = new Map([
  ["ProcessTerminatingFaultHandler", "had a fatal fault"],
  ["KafkaScheduler", "had an uncaught exception"],
]);
/** Only a bug throws these, so an error that has one is a failure, whoever logs it. */
const BUG =
  /^(Caused by: )?java\.\w+\.(NullPointer|ClassCast|\w*IndexOutOfBounds|ConcurrentModification)Exception/;
/** The logger of the main class. */
const MAIN = "Kafka$";

/** How the agent rejects a write. */
const REJECTED_WRITE = /No space left on device|Input\/output error/;
/** ZooKeeper is unreachable, has expired the session, or still has the previous incarnation's. */
const ZOOKEEPER_SESSION =
  /ZooKeeperClient(Timeout|Expired)Exception|KeeperException\$(NodeExists|SessionExpired|ConnectionLoss)/;
/** A starting broker has waited too long for ZooKeeper to return /feature. */
const FEATURES_UNREAD = /Timed out .* for FeatureCache to be updated/;
const NOT_CONNECTED = /ZooKeeperClientTimeoutException: Timed out waiting for connection/;
/** A broker exits after `initial.broker.registration.timeout.ms`. */
const NOT_REGISTERED = "unable to register with the controller quorum";
/** A controller exits on purpose if its copy of the metadata fails. The previous error has the reason. */
const COPY_ABORTED = "Aborting the ZK migration";
const DEPOSED = "NotControllerException";
const FAILED_START = "Fatal error during KafkaServer startup";
/** After a failed start, older releases announce their exit without the exception. */
const BARE_EXIT = "Exiting Kafka.";
/** After a failed start, a ZooKeeper-mode broker closes an acceptor that never opened its socket. */
const UNOPENED_ACCEPTOR = /^ERROR DataPlaneAcceptor .*Acceptor\.serverChannel\(\)" is null/;
const UNCLEANABLE = "marked a partition as uncleanable";
/** A shutdown stops the scheduler before the cleaner. Only Kafka 2.8 then rejects the cleaner's tasks. */
const SCHEDULER_STOPPED = "Kafka scheduler is not running";
/** The controller can confirm a move between log directories that has already ended. Kafka only logs that. */
const ENDED_MOVE = /PromotionState\.withAssignment.*ConcurrentHashMap\.get\(Object\)" is null/;

/** Kafka names the API of a request that it failed to handle, as in `CREATE_PARTITIONS` or `AlterPartition`. */
const FAILED_REQUEST = /(?:apiKey=|Error when processing )(\w+)/;
/** Each read of the clock takes a microsecond, so a turn takes some time. */
const SAME_TURN = MILLISECOND;

export interface Circumstances extends FailureSubject {
  /** The broker that sent the request. */
  readonly caller?: number;
}

interface Incarnation {
  readonly errors: ErrorLog;
  /** The errors of this turn, whose stack traces may still be incomplete. */
  readonly logged: LoggedError[];
  /** The failures that the probe has reported in this turn. The log lines about them come later. */
  readonly reported: string[];
  /** By API: its latest failed request. Other threads can log errors before the response is sent. */
  readonly failedRequests: Map<string, { readonly at: Micros; readonly error: LoggedError }>;
  /** The error with which Kafka announced its exit. Its shutdown may log others afterward. */
  exitError: LoggedError | null;
  isStopping: boolean;
  hasRejectedWrite: boolean;
  hasGivenUpRegistering: boolean;
  startError: LoggedError | null;
}

export class FailureWatcher {
  readonly #world: World;
  readonly #report: (finding: Finding) => void;
  readonly #incarnations = new Map<number, Incarnation>();
  readonly #damage: DiskDamage;
  readonly #known: KnownFailures | undefined;
  #hasFaults = false;

  constructor(
    world: World,
    report: (finding: Finding) => void,
    damage = new DiskDamage(world),
    known?: KnownFailures,
  ) {
    this.#known = known;
    this.#world = world;
    this.#damage = damage;
    this.#report = report;
    const { observers } = world;
    observers.on("NodeStarted", (_, id) => void this.#incarnations.delete(id));
    observers.on("NodeStopping", (_, id) => {
      this.#incarnation(id).isStopping = true;
    });
    onDisturbance(observers, () => {
      this.#hasFaults = true;
    });
  }

  logged(node: SimNode, line: string): void {
    const incarnation = this.#incarnation(node.id);
    if (REJECTED_WRITE.test(line)) incarnation.hasRejectedWrite = true;
    if (line.includes(NOT_REGISTERED)) incarnation.hasGivenUpRegistering = true;
    const previous = incarnation.errors.last;
    const error = incarnation.errors.add(line);
    if (error === null) return;
    if (error.message.includes(COPY_ABORTED) && previous?.logger === "KRaftMigrationDriver")
      error.trace.push(...previous.trace);
    // The broker continues its shutdown, and the exit that follows is checked.
    if (incarnation.startError !== null && UNOPENED_ACCEPTOR.test(line)) return;
    if (line.includes(FAILED_START)) incarnation.startError = error;
    if (error.logger === MAIN)
      incarnation.exitError ??=
        error.message.trim() === BARE_EXIT ? (incarnation.startError ?? error) : error;
    const [, api] = FAILED_REQUEST.exec(error.message) ?? [];
    if (api !== undefined)
      incarnation.failedRequests.set(keyOf(api), { at: this.#world.now, error });
    incarnation.logged.push(error);
    this.#known?.logged(node, error);
  }

  reported(node: SimNode, report: Report): void {
    const { reported, isStopping } = this.#incarnation(node.id);
    if (report.kind === "died") reported.push(`lost the thread ${report.thread}`);
    else if (report.kind === "uncleanable" && !isStopping) reported.push(UNCLEANABLE);
  }

  /** Returns whether the turn had a failure. */
  turnEnded(node: SimNode): boolean {
    const { errors, logged, reported, isStopping, startError } = this.#incarnation(node.id);
    if (logged.length === 0 && reported.length === 0) return false;
    // A broker also shuts down after a failed start, and the exit that follows is checked.
    const isCleanerCutOff =
      startError !== null &&
      errors.lastWithTrace?.trace.some((line) => line.includes(SCHEDULER_STOPPED)) === true;
    const failures = reported
      .splice(0)
      .filter((what) => what !== UNCLEANABLE || !isCleanerCutOff)
      .map((what) => ({ what, error: errors.lastWithTrace }));
    for (const error of logged.splice(0)) {
      const what = failureOf(error, isStopping);
      if (what !== null && !failures.some((one) => one.error === error))
        failures.push({ what, error });
    }
    for (const { what, error } of failures) {
      this.#failed(node, error === null ? what : `${what}: ${describeError(error)}`, error);
    }
    return failures.length > 0;
  }

  /** The node has responded to a request of this API with UNKNOWN_SERVER_ERROR. */
  sentServerError(node: SimNode, api: string, circumstances: Circumstances = {}): void {
    const { errors, failedRequests, isStopping } = this.#incarnation(node.id);
    // A graceful shutdown closes components while requests are still in flight.
    if (isStopping) return;
    const own = failedRequests.get(keyOf(api));
    const last =
      own !== undefined && this.#world.now - own.at <= SAME_TURN ? own.error : errors.last;
    if (api === "AlterPartition" && last !== null && this.#known?.isDeposed(node, last)) return;
    const reason =
      last === null ? "it logged no error" : `its last error was: ${describeError(last)}`;
    this.#failed(
      node,
      `responded to ${api} with UNKNOWN_SERVER_ERROR; ${reason}`,
      last,
      circumstances,
    );
  }

  /** `crash` is the reason if the JVM itself crashed, which is not Kafka's failure. */
  exited(node: SimNode, code: number, crash: string | null): void {
    const { errors, exitError, isStopping } = this.#incarnation(node.id);
    if (this.turnEnded(node) || isStopping || crash !== null) return;
    const error = exitError ?? errors.last;
    const reason = error === null ? "it logged no error" : `it logged: ${describeError(error)}`;
    this.#failed(node, `exited with code ${code}; ${reason}`, error);
  }

  #failed(
    node: SimNode,
    what: string,
    error: LoggedError | null,
    { caller = -1, ...excuse }: Circumstances = {},
  ): void {
    if (node.group === "zookeeper" || this.#isExplained(node, error)) return;
    const { name: check, description } = KAFKA_STAYS_UP;
    const finding = { check, at: this.#world.now, description, observed: `${node.name} ${what}` };
    this.#report({
      ...finding,
      ...this.#known?.ofError(node, error, caller, excuse.group),
      ...excuse,
    });
  }

  #isExplained(node: SimNode, error: LoggedError | null): boolean {
    // All servers boot at once, and a broker's first attempt to connect can use up a short timeout.
    const isBooting = node.incarnation === 1 && this.#incarnation(node.id).startError !== null;
    if (isBooting && error?.trace.some((line) => NOT_CONNECTED.test(line))) return true;
    if (!this.#hasFaults) return false;
    const { hasRejectedWrite, hasGivenUpRegistering } = this.#incarnation(node.id);
    const { full, failing, failingPrefixes } = node.disk;
    if (hasRejectedWrite || full || failing || failingPrefixes.length > 0) return true;
    if (hasGivenUpRegistering) return true;
    if (error?.trace.some((line) => ZOOKEEPER_SESSION.test(line) || FEATURES_UNREAD.test(line)))
      return true;
    if (error?.message.includes(COPY_ABORTED) && error.trace.some((line) => line.includes(DEPOSED)))
      return true;
    return this.#damage.affects(node);
  }

  #incarnation(id: number): Incarnation {
    return getOrCreate(this.#incarnations, id, () => ({
      errors: new ErrorLog(),
      logged: [],
      reported: [],
      failedRequests: new Map(),
      exitError: null,
      isStopping: false,
      hasRejectedWrite: false,
      hasGivenUpRegistering: false,
      startError: null,
    }));
  }
}

function keyOf(api: string): string {
  return api.replaceAll("_", "").toLowerCase();
}

/** Returns null for an error that Kafka handles. */
function failureOf({ logger, message, trace }: LoggedError, isStopping: boolean): string | null {
  const known = FAILURES.get(logger);
  if (known !== undefined) return known;
  if ([message, ...trace].some((line) => ASSERTION.test(line))) return "failed an assertion";
  if (logger === "AssignmentsManager" && ENDED_MOVE.test(trace[0] ?? "")) return null;
  // A graceful shutdown clears fields that other threads still use.
  return !isStopping && trace.some((line) => BUG.test(line)) ? "had an unexpected exception" : null;
}
