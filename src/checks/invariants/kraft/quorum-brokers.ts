/**
 * BrokersComeAndGo: the KRaft controller unfences a broker that has caught up, keeps it unfenced
 * while it sends heartbeats [BRK-10], and lets it shut down once the others know that it leads
 * nothing [BRK-8].
 */
import { MILLISECOND, type Micros, SECOND, formatTime as time } from "../../../sim/index.ts";
import { failure } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { ServerHealth } from "../server-health.ts";
import { machineOf } from "../shadow/machines.ts";

/** A broker that has been fenced since it registered. */
interface Outside {
  /** The end offset of its registration record. */
  readonly offset: number;
  /** When it applied that record. */
  readySince: Micros;
  /** Each broker is reported once. */
  reported: boolean;
}

const NEVER = Number.POSITIVE_INFINITY;
const LINGERS_TOO_LONG =
  "that brokers are unfenced, because their requests time out while the controller lingers";

export const COMING_AND_GOING = {
  guarantees: {
    BrokersComeAndGo: {
      description:
        "A broker is unfenced once it has caught up, stays unfenced while it sends heartbeats, and may shut down once the others know.",
      source: "[BRK-8], [BRK-10], KAFKA-13959, KAFKA-14292, KAFKA-15019",
      promisedWhen: "no fault affects the brokers and controllers involved",
      clauses: ["K-10", "K-19"],
    },
  },
  watch: watchComingAndGoing,
} satisfies Invariants;

function watchComingAndGoing(context: CheckContext): void {
  watchComing(context);
  watchStaying(context);
  watchGoing(context);
  watchApprovals(context);
}

function watchComing(context: CheckContext): void {
  const { observers, kafka, facts, check } = context;
  const { quorum } = kafka.view;
  const comeAndGo = check("BrokersComeAndGo");
  const sound = new ServerHealth(context);
  const { heartbeat, session, linger } = facts.patience;
  // The response to a heartbeat waits for pending writes, and so does the record that unfences.
  const patience = 3 * heartbeat + Math.max(SECOND, 3 * linger);
  const outside = new Map<number, Outside>();
  /** When the current controller became active. */
  let term: Micros = NEVER;

  // Its next incarnation registers again.
  observers.on("BrokerStarting", ({ broker }) => outside.delete(broker));
  observers.on("ControllerElected", (_o, _node, at) => {
    term = at;
  });
  const vacant = () => {
    term = NEVER;
  };
  /** When the last clock that was set back catches up. Timers based on it resume then. */
  let caughtUp: Micros = 0;
  observers.on("QuorumClockSetBack", ({ by }, _node, at) => {
    caughtUp = Math.max(caughtUp, at + by * MILLISECOND);
  });
  observers.on("ControllerResigned", vacant);
  // A crashed controller does not resign. The next quorum leader becomes active a little later.
  observers.on("QuorumRoleChanged", ({ role }) => {
    if (role === "leader") vacant();
  });
  observers.on("MetadataApplied", ({ broker, offset }, _node, at) => {
    const one = outside.get(broker);
    if (one !== undefined && offset >= one.offset) one.readySince = Math.min(one.readySince, at);
  });
  quorum.onCommitted(({ baseOffset, records }, at) => {
    for (const [index, record] of records.entries()) {
      if (record.type === "BrokerRegistrationChange" && record.fenced !== undefined) {
        outside.delete(record.brokerId);
      } else if (record.type === "RegisterBroker") {
        const offset = baseOffset + index + 1;
        outside.delete(record.brokerId);
        if (record.fenced) {
          outside.set(record.brokerId, { offset, readySince: NEVER, reported: false });
        }
      }
    }
    for (const [broker, one] of outside) evaluate(broker, one, at);
  });

  /** Fails once all nodes involved have been healthy long enough to retry lost requests. */
  function evaluate(broker: number, one: Outside, at: Micros): void {
    if (one.reported || at - one.readySince <= patience) return;
    if (2 * linger >= session) {
      comeAndGo.suspend(LINGERS_TOO_LONG);
      return;
    }
    comeAndGo.evaluated++;
    const controllers = [...quorum.voters.keys()].map((id) => sound.since(machineOf(kafka, id)));
    const calm = Math.max(term, caughtUp, sound.since(`b${broker}`), ...controllers);
    // A request times out after half a session, and the backoff can last a whole session.
    if (at - calm <= 1.5 * session) return;
    one.reported = true;
    const observed = `broker ${broker} applied its registration at ${time(one.readySince)} and is still fenced`;
    comeAndGo.fail(at, failure("still-fenced", observed), { brokers: [broker] });
  }
}

function watchStaying({ observers, facts, check }: CheckContext): void {
  const comeAndGo = check("BrokersComeAndGo");
  // Clocks may run slightly fast.
  const session = 0.9 * facts.patience.session;
  /** Each broker's last heartbeat that expired in a controller's queue. It still counts as contact there. */
  const heard = new Map<string, Micros>();
  observers.on("HeartbeatExpired", ({ broker }, node, at) => {
    heard.set(`${broker} ${node}`, at);
  });
  observers.on("BrokerFenced", ({ broker, reason }, node, at) => {
    if (reason !== "session") return;
    comeAndGo.evaluated++;
    const last = heard.get(`${broker} ${node}`) ?? Number.NEGATIVE_INFINITY;
    if (at - last >= session) return;
    const observed = `broker ${broker} was fenced for an expired session, although its heartbeat arrived at ${time(last)}`;
    comeAndGo.fail(at, failure("fenced-early", observed), { brokers: [broker] });
  });
}

function watchGoing({ observers, kafka, check }: CheckContext): void {
  const comeAndGo = check("BrokersComeAndGo");
  /**
   * For each broker in controlled shutdown, the end offset of the records that moved its
   * leaderships.
   */
  const decided = new Map<number, number>();
  kafka.view.quorum.onCommitted(({ baseOffset, records }) => {
    for (const record of records) {
      if (record.type === "RegisterBroker") decided.delete(record.brokerId);
      if (record.type !== "BrokerRegistrationChange") continue;
      if (record.inControlledShutdown) decided.set(record.brokerId, baseOffset + records.length);
    }
  });
  observers.on("ShutdownDelayed", ({ broker, offset }, _node, at) => {
    const end = decided.get(broker);
    if (end === undefined) return;
    if (comeAndGo.holds(offset < end)) return;
    const observed =
      `broker ${broker} may not stop until the others have applied metadata up to ${offset + 1}; ` +
      `it has led nothing since offset ${end}`;
    comeAndGo.fail(at, failure("cannot-stop", observed), { brokers: [broker] });
  });
}

/** A registered broker, according to the committed metadata. */
interface Registered {
  readonly brokerEpoch: number;
  fenced: boolean;
  inControlledShutdown: boolean;
  /** When it got SIGTERM. */
  stoppingSince?: Micros;
  /** The place of the record that started its controlled shutdown. */
  shutdown?: { readonly offset: number; readonly epoch: number };
}

/** A broker that stops too early is still named as a leader by the others. */
function watchApprovals({ observers, kafka, facts, check }: CheckContext): void {
  const comeAndGo = check("BrokersComeAndGo");
  const brokers = new Map<number, Registered>();
  /** By broker epoch: the highest metadata offset in its heartbeats. */
  const reported = new Map<number, number>();
  for (const kind of ["HeartbeatAccepted", "HeartbeatSent"] as const) {
    observers.onStep(kind, ({ brokerEpoch, metadataOffset }) => {
      reported.set(brokerEpoch, Math.max(metadataOffset, reported.get(brokerEpoch) ?? -1));
    });
  }
  // Such a heartbeat counts too, and its offset is not reported [QCT-6].
  observers.on("HeartbeatExpired", ({ broker }) =>
    reported.set(brokers.get(broker)?.brokerEpoch ?? -1, Number.MAX_SAFE_INTEGER),
  );
  observers.on("NodeStopping", (_, node, at) => {
    for (const [id, one] of brokers) if (kafka.nodes.get(id) === node) one.stoppingSince ??= at;
  });
  kafka.view.quorum.onForgotten(() => brokers.clear());
  kafka.view.quorum.onCommitted(({ baseOffset, epoch, records }, at) => {
    for (const [i, record] of records.entries()) {
      if (record.type === "RegisterBroker") brokers.set(record.brokerId, { ...record });
      if (record.type === "UnregisterBroker") brokers.delete(record.brokerId);
      if (record.type !== "BrokerRegistrationChange") continue;
      const broker = brokers.get(record.brokerId);
      if (broker === undefined) continue;
      if (record.inControlledShutdown) broker.shutdown = { offset: baseOffset + i, epoch };
      // A new controller has forgotten the shutdown, and a later fencing may be that of an expired session.
      const isPrompt = at - (broker.stoppingSince ?? -NEVER) < facts.patience.session / 2;
      if (record.fenced && isPrompt && broker.shutdown?.epoch === epoch)
        approved(record.brokerId, broker.shutdown.offset, at);
      if (record.fenced) {
        // A controller fences a stopped broker again when its session expires.
        delete broker.shutdown;
        delete broker.stoppingSince;
      }
      broker.fenced = record.fenced ?? broker.fenced;
      broker.inControlledShutdown ||= record.inControlledShutdown === true;
    }
  });

  function approved(broker: number, offset: number, at: Micros): void {
    for (const [id, { brokerEpoch, fenced, inControlledShutdown }] of brokers) {
      const applied = reported.get(brokerEpoch);
      if (fenced || inControlledShutdown || applied === undefined) continue;
      if (comeAndGo.holds(applied >= offset)) continue;
      const observed = `broker ${broker} was allowed to stop while broker ${id} had reported metadata only up to offset ${applied}; its leaderships moved at ${offset}`;
      comeAndGo.fail(at, failure("stopped-early", observed), { brokers: [broker] });
    }
  }
}
