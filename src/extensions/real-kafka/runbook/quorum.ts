/** How the user's servers reach the controllers. What their files do not say gets an example value. */
import {
  idOf,
  mergedProperties,
  type Properties,
  serverFiles,
} from "../../../scenario/rollout/files.ts";
import { controllerCount, hasDynamicVoters } from "../../../scenario/rollout/steps.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import type { EditedFile } from "./edited-file.ts";
import {
  CONTROLLER_LISTENERS,
  interBrokerListener,
  itemsOf,
  listenerNames,
  protocolOf,
} from "./listeners.ts";

const VOTERS = "controller.quorum.voters";
const BOOTSTRAP_SERVERS = "controller.quorum.bootstrap.servers";
const MECHANISM = "sasl.mechanism.controller.protocol";
/** These are the values in Kafka's guide. */
export const EXAMPLE_PORT = 9093;
const EXAMPLE_ID = 3000;

export interface Quorum {
  readonly size: number;
  readonly firstId: string;
  readonly listener: string;
  readonly protocol: string;
  /** The SASL mechanism, unless it is Kafka's default. */
  readonly mechanism: string | undefined;
  /** The setting that lists the controllers, with its value. */
  readonly addresses: readonly [name: string, value: string];
}

export function quorumOf(scenario: Scenario): Quorum {
  const broker = mergedProperties(scenario.rollout, "broker");
  const controller = mergedProperties(scenario.rollout, "controller");
  const written = { ...broker, ...controller };
  const [named] = itemsOf(written[CONTROLLER_LISTENERS]);
  const listener = named ?? (listenerNames(broker).includes("CONTROLLER") ? "KRAFT" : "CONTROLLER");
  // A new listener is as secure as the one between the brokers.
  const protocol =
    named === undefined
      ? protocolOf(broker, interBrokerListener(broker))
      : protocolOf(CONTROLLER_LISTENERS in controller ? controller : broker, named);
  const mechanism = written[named ? MECHANISM : "sasl.mechanism.inter.broker.protocol"];
  const ids = serverFiles(scenario.rollout, "broker").map((file) => Number(idOf(file.properties)));
  const freeId = Math.max(EXAMPLE_ID - 1, ...ids.filter(Number.isInteger)) + 1;
  const firstId = idOf(controller) ?? /^\d+/.exec(written[VOTERS] ?? "")?.[0] ?? `${freeId}`;
  return {
    size: controllerCount(scenario),
    firstId,
    listener,
    protocol: protocol ?? "PLAINTEXT",
    mechanism: protocol?.startsWith("SASL") ? mechanism : undefined,
    addresses: addressesOf(scenario, written, Number(firstId)),
  };
}

function addressesOf(
  scenario: Scenario,
  written: Properties,
  firstId: number,
): Quorum["addresses"] {
  for (const name of [VOTERS, BOOTSTRAP_SERVERS]) {
    const value = written[name];
    if (value) return [name, value];
  }
  const length = controllerCount(scenario);
  const hosts = Array.from({ length }, (_, i) => `<controller${i + 1}>:${EXAMPLE_PORT}`);
  if (hasDynamicVoters(scenario)) return [BOOTSTRAP_SERVERS, hosts.join()];
  return [VOTERS, hosts.map((host, i) => `${firstId + i}@${host}`).join()];
}

/** Adds what a file lacks to reach the quorum. */
export function addQuorum(file: EditedFile, quorum: Quorum): void {
  const { properties } = file;
  if (!properties[VOTERS] && !properties[BOOTSTRAP_SERVERS]) file.set(...quorum.addresses);
  const idsIn = (voters: string | undefined): string =>
    itemsOf(voters)
      .map((voter) => voter.replace(/@.*/, ""))
      .sort()
      .join();
  const [name, addresses] = quorum.addresses;
  if (name === VOTERS && properties[VOTERS] && idsIn(properties[VOTERS]) !== idsIn(addresses))
    file.set(VOTERS, addresses, "the other servers list these voters");
  if (quorum.mechanism !== undefined) file.setIfAbsent(MECHANISM, quorum.mechanism);
  if (CONTROLLER_LISTENERS in properties) return;
  file.set(CONTROLLER_LISTENERS, quorum.listener);
  file.mapListener(quorum.listener, quorum.protocol);
  secureListener(file, quorum);
}

/** A new listener does not inherit the credentials of the one whose protocol it takes. */
function secureListener(file: EditedFile, { listener, protocol, mechanism, size }: Quorum): void {
  if (protocol === "PLAINTEXT") return;
  const prefixOf = (name: string): string => `listener.name.${name.toLowerCase()}.`;
  const [model, own] = [prefixOf(interBrokerListener(file.properties)), prefixOf(listener)];
  const needsPlain = size > 1 && mechanism?.startsWith("SCRAM") === true;
  const reason = `the listener ${listener} needs its own credentials`;
  for (const [name, value] of Object.entries(file.properties)) {
    const copy = name.replace(model, own);
    if (!(copy in file.properties) && !(needsPlain && name.includes("sasl.")))
      file.set(copy, value, reason);
  }
  if (!needsPlain) return;
  file.set(MECHANISM, "PLAIN", "controllers cannot use SCRAM before they have elected a leader");
  file.set(`${own}sasl.enabled.mechanisms`, "PLAIN", reason);
  file.set(`${own}plain.sasl.jaas.config`, "<login>", reason);
}
