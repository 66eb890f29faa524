/** Compares the addresses in the servers' files. A trial assigns its own, so running it shows no conflict. */
import type { FileRejection } from "../../../src/cluster/runbook.ts";
import { idOf, roleOf } from "../../../src/scenario/rollout/files.ts";
import { advertisedEndpoints, controllerEndpoints, endpointsIn } from "./listeners.ts";
import { BOOTSTRAP_SERVERS, VOTERS } from "./quorum.ts";
import type { Stage } from "./stages.ts";

interface Conflict extends FileRejection {
  /** False if something outside the files, such as a forwarded port, can make the addresses work. */
  readonly isCertain: boolean;
}

/** Reports each conflict once, at the first step that has it. */
export function addressConflicts(stages: readonly Stage[]): {
  rejections: FileRejection[];
  warnings: string[];
} {
  const conflicts = [...sharedEndpoints(stages), ...unreachableControllers(stages)]
    .sort((a, b) => a.step - b.step)
    .filter(({ reason }, i, all) => all.findIndex((other) => other.reason === reason) === i);
  return {
    rejections: conflicts.flatMap(({ isCertain, ...rejection }) => (isCertain ? rejection : [])),
    warnings: conflicts.flatMap(({ isCertain, reason }) => (isCertain ? [] : reason)),
  };
}

/** KafkaServer.createBrokerInfo rejects an endpoint that another broker has registered. */
function* sharedEndpoints(stages: readonly Stage[]): Iterable<Conflict> {
  const owners = new Map<string, string>();
  for (const { step, name, properties } of stages) {
    if (roleOf(properties) !== "broker") continue;
    for (const { host, port } of advertisedEndpoints(properties)) {
      if (host === null || port === "0") continue;
      const address = `${host}:${port}`;
      const owner = owners.get(address) ?? name;
      owners.set(address, owner);
      const reason = `${owner} and ${name} both advertise ${address}, but each broker needs its own endpoint`;
      if (owner !== name) yield { step, reason, isCertain: true };
    }
  }
}

function* unreachableControllers(stages: readonly Stage[]): Iterable<Conflict> {
  for (const controller of stages) {
    const own = controllerEndpoints(controller.properties);
    const [bound] = own;
    if (bound === undefined) continue;
    for (const { step, name, properties } of stages) {
      const setting = properties[VOTERS] ? VOTERS : BOOTSTRAP_SERVERS;
      // A bootstrap server has no ID, so any of them may be this controller.
      const listed = endpointsIn(properties[setting]).filter(
        ({ label }) => setting !== VOTERS || label === idOf(controller.properties),
      );
      const [first] = listed;
      const isReached = listed.some(({ port }) => own.some((endpoint) => endpoint.port === port));
      if (first === undefined || isReached) continue;
      yield {
        step: Math.max(step, controller.step),
        reason: `${setting} in ${name} has port ${first.port}, but ${controller.name} listens on ${bound.port}`,
        isCertain: setting === VOTERS && bound.host !== null && bound.host === first.host,
      };
    }
  }
}
