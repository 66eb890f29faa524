/**
 * The machines for `services:`. Applications reach these databases over the simulated network, and
 * faults affect them like any other machine.
 */

import type { Cluster } from "../../../cluster/cluster.ts";
import { applicationNames } from "../../../scenario/facts.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import {
  kindOfService,
  machineOfService,
  nameOfService,
  SERVICES,
  type ServiceKind,
} from "../../../scenario/services-schema.ts";
import {
  formatDuration,
  MILLISECOND,
  type Micros,
  type ProcessContext,
  type SimNode,
} from "../../../sim/index.ts";
import type { ApplicationRuntime } from "../application-runtime.ts";
import type { Addresses } from "./addresses.ts";
import type { ServiceData, ServiceHost, ServiceWritten } from "./service-host.ts";
import { listenTcp } from "./tcp.ts";

interface ServicesParts {
  readonly cluster: Cluster;
  readonly scenario: Scenario;
  readonly runtime: ApplicationRuntime;
  readonly addresses: Addresses;
  readonly stuck: (why: string) => void;
}

/** Shorter waits are counted but not logged. */
const MIN_LOGGED_WAIT = 100 * MILLISECOND;

export class Services {
  readonly nodes: readonly SimNode[];
  readonly #notes = new Set<string>();
  #waits = 0;
  #longest: Micros = 0;
  /** A description of the longest wait. */
  #words = "";
  readonly #parts: ServicesParts;

  constructor(parts: ServicesParts) {
    this.#parts = parts;
    const places = new Map<ServiceKind, number>();
    this.nodes = parts.scenario.services.map((service) => {
      const kind = kindOfService(service);
      const place = places.get(kind) ?? 0;
      places.set(kind, place + 1);
      const data = parts.runtime.service(kind, place, service.init ?? []);
      const port = service.port ?? SERVICES[kind].port;
      const node = this.#add(machineOfService(service), port, data);
      parts.addresses.add(node, [nameOfService(service)]);
      parts.addresses.listens(node, port);
      return node;
    });
  }

  /** Notes on where the services behaved differently from the real ones. */
  get notes(): readonly string[] {
    if (this.#waits === 0) return [...this.#notes];
    const times = this.#waits === 1 ? "Once a client" : `${this.#waits} times a client`;
    return [
      ...this.#notes,
      `${times} waited for another client's transaction, at most ${formatDuration(this.#longest)}: ` +
        `${this.#words}. This database runs one transaction at a time; a real one blocks only on conflicting rows`,
    ];
  }

  #add(name: string, port: number, data: ServiceData): SimNode {
    return this.#parts.cluster.world.addNode({
      name,
      group: "service",
      factory: (context) => data.launch(this.#hostOf(name, port, context)),
    });
  }

  #hostOf(name: string, port: number, context: ProcessContext): ServiceHost {
    const { world } = this.#parts.cluster;
    const { scenario } = this.#parts;
    const print = (text: string) =>
      context.observe({ kind: "ApplicationPrinted", text, stream: "out" } as never);
    return {
      context,
      print,
      port,
      encrypts: (client) =>
        scenario.apps.some(
          ({ module }, i) =>
            !/\.[cm]?[jt]sx?$/.test(module) && applicationNames(scenario, i).includes(client),
        ),
      note: (text) => void this.#notes.add(text),
      failed: (why) => this.#parts.stuck(`${name} cannot start: ${why}`),
      listen: (accept) => {
        listenTcp(context, port, (socket, from) => accept(socket, world.node(from).name));
      },
      committed: (client, what) => {
        const fact: ServiceWritten = { kind: "ServiceWritten", service: name, client, what };
        context.observe(fact);
      },
      waited: (words, duration) => {
        if (duration >= MIN_LOGGED_WAIT) print(`${words}, for ${formatDuration(duration)}`);
        this.#waits++;
        if (duration <= this.#longest) return;
        this.#longest = duration;
        this.#words = words;
      },
      stuck: (words) =>
        this.#parts.stuck(
          `${words}: ${name} runs one transaction at a time, and this one never ends`,
        ),
    };
  }
}
