/** How the user's servers reach the controllers. What their files do not say gets an example value. */
import {
  idOf,
  mergedProperties,
  type Properties,
  serverFiles,
} from "../../../src/scenario/rollout/files.ts";
import { controllerCount, hasDynamicVoters } from "../../../src/scenario/rollout/steps.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import {
  copyCredentials,
  MECHANISM,
  replaceScram,
  requireKeyStore,
  requiresCertificate,
} from "./credentials.ts";
import type { EditedFile } from "./edited-file.ts";
import {
  CONTROLLER_LISTENERS,
  controllerEndpoints,
  endpointsIn,
  interBrokerListener,
  itemsOf,
  listenerNames,
  protocolOf,
} from "./listeners.ts";

export const VOTERS = "controller.quorum.voters";
export const BOOTSTRAP_SERVERS = "controller.quorum.bootstrap.servers";
/** These are the values in Kafka's guide. */
const EXAMPLE_PORT = "9093";
const EXAMPLE_ID = 3000;

export interface Quorum {
  readonly size: number;
  readonly firstId: string;
  readonly listener: string;
  readonly port: string;
  readonly protocol: string;
  /** The SASL mechanism, unless it is Kafka's default. */
  readonly mechanism: string | undefined;
  /** True if the files would use SCRAM with a quorum that does not exist yet. */
  readonly replacesScram: boolean;
  readonly requiresCertificate: boolean;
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
  const mechanisms = [controller[MECHANISM], broker[MECHANISM]];
  if (named === undefined) mechanisms.push(written["sasl.mechanism.inter.broker.protocol"]);
  const mechanism = protocol?.startsWith("SASL") ? mechanisms.find(Boolean) : undefined;
  const isNew = scenario.cluster.zookeeper > 0 || named === undefined;
  const ids = serverFiles(scenario.rollout, "broker").map((file) => Number(idOf(file.properties)));
  const freeId = Math.max(EXAMPLE_ID - 1, ...ids.filter(Number.isInteger)) + 1;
  const firstId = idOf(controller) ?? /^\d+/.exec(written[VOTERS] ?? "")?.[0] ?? `${freeId}`;
  const listed = endpointsIn(written[VOTERS] || written[BOOTSTRAP_SERVERS]);
  const endpoint =
    controllerEndpoints(controller)[0] ??
    listed.find(({ label }) => label === firstId) ??
    listed[0];
  const port = endpoint?.port ?? EXAMPLE_PORT;
  return {
    size: controllerCount(scenario),
    firstId,
    listener,
    port,
    protocol: protocol ?? "PLAINTEXT",
    mechanism,
    replacesScram: isNew && mechanism?.startsWith("SCRAM") === true,
    requiresCertificate: requiresCertificate(controller, listener),
    addresses: addressesOf(scenario, written, Number(firstId), port),
  };
}

function addressesOf(
  scenario: Scenario,
  written: Properties,
  firstId: number,
  port: string,
): Quorum["addresses"] {
  for (const name of [VOTERS, BOOTSTRAP_SERVERS]) {
    const value = written[name];
    if (value) return [name, value];
  }
  const length = controllerCount(scenario);
  const hosts = Array.from({ length }, (_, i) => `<controller${i + 1}>:${port}`);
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
  const { listener, protocol, mechanism, replacesScram } = quorum;
  if (mechanism !== undefined) file.setIfAbsent(MECHANISM, mechanism);
  if (!(CONTROLLER_LISTENERS in properties)) {
    file.set(CONTROLLER_LISTENERS, listener);
    file.mapListener(listener, protocol);
    if (protocol !== "PLAINTEXT") copyCredentials(file, listener, !replacesScram);
  }
  if (replacesScram) replaceScram(file, listener);
  if (quorum.requiresCertificate) requireKeyStore(file, listener);
}
