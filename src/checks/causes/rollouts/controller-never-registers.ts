/** A migration starts, and feature levels rise, only when every controller has registered. */
import { controllerName } from "../../../observe/state/roles.ts";
import { defineCause, time, type Waiver } from "../cause.ts";

/** The releases from before the fix. */
const AFFECTED = /^(3\.9\.[0-2]|4\.[01]\.[01]|4\.2\.0)$/;

export const CONTROLLER_NEVER_REGISTERS = defineCause({
  name: "controller-never-registers",
  clause: "C-66",
  reason: "a controller never retried its registration",
  fact: "a controller's registration timed out after a fault, and the quorum has committed none for its process",
  reach:
    "the start of a migration and changes of feature levels, until the controller registers or restarts",
  waives: ["RolloutCompletes"],
  bug: {
    summary:
      "A controller does not retry a registration that timed out, so a migration never starts.",
    versions: "3.9",
    harm: "blocks a migration",
    evidence: "upstream",
    ticket: "KAFKA-20247",
    scenario: "docs/finds/controller-never-registers.yaml",
    command: "trial run controller-never-registers --seed 1 --real",
    needs: { has: ["migration"] },
    isOnlyReal: true,
  },
  watch({ observers, shadow, waive }) {
    const { quorum, planes } = shadow.view;
    /** The affected processes that have not registered, each with its waiver once it has timed out. */
    const unregistered = new Map<number, Waiver | null>();
    let hasHadFault = false;
    const forget = (controller: number, at: number): void => {
      unregistered.get(controller)?.close(at);
      unregistered.delete(controller);
    };
    observers.on("FaultStarted", () => {
      hasHadFault = true;
    });
    observers.onStep("ControllerDeployed", ({ controller, release }, _node, at) => {
      forget(controller, at);
      if (AFFECTED.test(release)) unregistered.set(controller, null);
    });
    quorum.onCommitted(({ records }, at) => {
      for (const record of records)
        if (record.type === "NoOp") forget(record.registeredController ?? -1, at);
    });
    observers.onStep("ControllerRegistrationTimedOut", ({ controller }, _node, at) => {
      if (!hasHadFault || unregistered.get(controller) !== null) return;
      const because = `the registration of ${controllerName(controller)} timed out at ${time(at)}, and it has not registered since`;
      const blocked = planes.inCharge === "zookeeper" ? "metadata-not-copied" : "features-not-set";
      unregistered.set(controller, waive({ at, because, checks: [blocked] }));
    });
  },
});
