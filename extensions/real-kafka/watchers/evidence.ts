/** Collects the errors and unexpected exceptions that a trial's real nodes log, and the changed code that they run. */
import type { KafkaChanges } from "../../../src/cluster/backend.ts";
import type {
  InstrumentedKafka,
  RealEvidence,
  ServerError,
} from "../../../src/cluster/real-evidence.ts";
import { type Micros, SECOND, type World } from "../../../src/sim/index.ts";
import { ErrorLog, LOG_ENTRY, type LoggedError, rootCauseOf } from "../decode/error-log.ts";
import type { Installation } from "../nodes/kafka-jvm.ts";

/** The number of earlier log entries that are kept with an error. */
const CONTEXT = 2;
/** An older entry is probably unrelated. */
const CONTEXT_AGE = 5 * SECOND;
const MAX_KINDS = 100;
const MAX_REPORTED = 10;
const MAX_LINE = 160;
/** Faults and invalid requests cause these exceptions in a correct Kafka. */
const ROUTINE = [
  /^org\.apache\.kafka\.common\.InvalidRecordException/,
  /^(java\.(io|net|nio)|org\.apache\.kafka\.common\.errors|org\.apache\.zookeeper|kafka\.zookeeper)\./,
  /^[\w.]+\.(Timeout|Interrupted|Cancellation|RejectedExecution)Exception/,
];
/** A warning with one of Kafka's exception classes is about a handled error, such as a corrupt index. */
const OWN_EXCEPTION = /^(org\.apache\.)?kafka\./;
const LEVELS = ["WARN", "ERROR", "FATAL"];
/** The logger for nonfatal faults in loading or publishing metadata. */
const METADATA_FAULTS = "LoggingFaultHandler";

interface Entry {
  readonly at: Micros;
  readonly error: LoggedError;
  readonly isWarning: boolean;
  readonly before: readonly string[];
}

interface NodeLog {
  readonly errors: ErrorLog;
  readonly recent: { readonly at: Micros; readonly line: string }[];
  /** The error whose stack trace may still be incomplete. */
  open: Entry | null;
}

export class Evidence {
  /** The installation, with probes that report to this trial. */
  readonly installation: Installation;
  changeRanAt: Micros | null = null;
  readonly #world: World;
  readonly #probes = new Set<number>();
  readonly #logs = new Map<string, NodeLog>();
  /** The first error of each kind, on any node. */
  readonly #kinds = new Map<string, ServerError>();

  constructor(world: World, installation: Installation) {
    this.#world = world;
    const probed = (probe: number): void => {
      this.changeRanAt ??= world.now;
      this.#probes.add(probe);
    };
    this.installation = { ...installation, probed };
  }

  get instrumented(): InstrumentedKafka | undefined {
    const { release, changes, changedJar: jar } = this.installation;
    if (jar === undefined) return undefined;
    return { release, patch: changes?.patch, jar, probed: (probe) => this.#probes.add(probe) };
  }

  logged(node: string, line: string): void {
    const log = this.#logs.get(node) ?? { errors: new ErrorLog(LEVELS), recent: [], open: null };
    this.#logs.set(node, log);
    const at = this.#world.now;
    const error = log.errors.add(line);
    if (error !== null) {
      this.#count(node, log);
      const before = log.recent.filter((one) => at - one.at <= CONTEXT_AGE).map((one) => one.line);
      log.open = { at, error, isWarning: line.startsWith("WARN "), before };
    }
    if (LOG_ENTRY.test(line) && log.recent.push({ at, line: shortened(line) }) > CONTEXT) {
      log.recent.shift();
    }
  }

  collect(): KafkaChanges & RealEvidence {
    for (const [node, log] of this.#logs) this.#count(node, log);
    const serverErrors = [...this.#kinds.values()]
      .sort((a, b) => Number(b.isUnexpected) - Number(a.isUnexpected) || a.at - b.at)
      .slice(0, MAX_REPORTED);
    const { changes, changedCode: code, otherTrial } = this.installation;
    const probes = [...this.#probes].sort((a, b) => a - b);
    return {
      ...changes,
      serverErrors,
      ...(code && { executed: { code, probes } }),
      ...(otherTrial && { otherTrial }),
    };
  }

  #count(node: string, log: NodeLog): void {
    if (log.open === null) return;
    const { at, error, isWarning, before } = log.open;
    log.open = null;
    const { exception, frames } = rootCauseOf(error);
    const message = shortened(error.message);
    const kind =
      exception === "" ? message.replace(/\d+/g, "") : `${exception.split(":")[0]} ${frames[0]}`;
    const isUnexpected =
      error.logger === METADATA_FAULTS ||
      (exception !== "" && !ROUTINE.some((one) => one.test(exception)));
    if (isWarning && (!isUnexpected || OWN_EXCEPTION.test(exception))) return;
    const level = isWarning && { level: "WARN" as const };
    const known = this.#kinds.get(kind);
    if (known === undefined && !isUnexpected && this.#kinds.size >= MAX_KINDS) return;
    const first =
      known !== undefined && known.at <= at
        ? known
        : {
            at,
            node,
            ...level,
            logger: error.logger,
            message,
            exception,
            frames,
            before,
            isUnexpected,
          };
    this.#kinds.set(kind, { ...first, count: (known?.count ?? 0) + 1 });
  }
}

function shortened(line: string): string {
  return line.length > MAX_LINE ? `${line.slice(0, MAX_LINE)}...` : line.trim();
}
