/** Exceptions in the controller. Each retry of the request deposes it, so the whole cluster is affected. */
import type { Context, ObservationOf, Waive, Waiver } from "../cause.ts";
import { recoveryTime, STALLED, time } from "../cause.ts";

export const LOCKOUT = {
  clause: "K-31",
  reason: "every controller fails on a broker's request",
  reach: "the cluster, until that broker is unfenced",
  waives: [...STALLED, "BrokersComeAndGo", "LoneControllerLeads"],
} as const;

export class Lockouts {
  /** The cause that answers for each exception that the controller is known to throw. */
  readonly causes = new Map<ObservationOf<"ControllerFault">["problem"], Waive>();

  constructor({ observers, facts, shadow }: Context) {
    const lockedOut = new Map<number, Waiver>();
    observers.on("ControllerFault", ({ caller, problem, reason }, _node, at) => {
      const open = this.causes.get(problem);
      if (open === undefined || lockedOut.has(caller)) return;
      const request = caller < 0 ? "" : ` on a request from broker ${caller}`;
      const because = `the controller failed${request} at ${time(at)} and resigned: ${reason}`;
      const waiver = open({ at, because });
      if (caller < 0) waiver.close(at + recoveryTime(facts));
      else lockedOut.set(caller, waiver);
    });
    shadow.view.quorum.onCommitted(({ records }, at) => {
      if (lockedOut.size === 0) return;
      for (const record of records) {
        if (record.type !== "BrokerRegistrationChange" || record.fenced !== false) continue;
        lockedOut.get(record.brokerId)?.close(at + recoveryTime(facts));
        lockedOut.delete(record.brokerId);
      }
    });
  }
}
