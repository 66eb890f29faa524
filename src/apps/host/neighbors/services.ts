/**
 * The machines of `services:`: databases that applications reach over the simulated network, and that are killed,
 * paused, cut off and switched off as any other machine.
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

/** Shorter waits are counted, and not told in the log. */
const TOLD_FROM = 100 * MILLISECOND;

export class Services {
  readonly nodes: readonly SimNode[];
  readonly #notes = new Set<string>();
  #waits = 0;
  #longest: Micros = 0;
  /** Who waited longest, for whom. */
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

  /** What readers should know about the answers that applications got. */
  get notes(): readonly string[] {
    if (this.#waits === 0) return [...this.#notes];
    const times = this.#waits === 1 ? "Once a client" : `${this.#waits} times a client`;
    return [
      ...this.#notes,
      `${times} waited for a transaction of another one, at most ${formatDuration(this.#longest)}: ` +
        `${this.#words}. This database works for one transaction at a time; others do unless both want the same rows`,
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
        if (duration >= TOLD_FROM) print(`${words}, for ${formatDuration(duration)}`);
        this.#waits++;
        if (duration <= this.#longest) return;
        this.#longest = duration;
        this.#words = words;
      },
      stuck: (words) =>
        this.#parts.stuck(
          `${words}: ${name} works for one transaction at a time, and this one does not end`,
        ),
    };
  }
}
