/**
 * The machines for `services:`. Applications reach these databases over the simulated network, and
 * faults affect them like any other machine.
 */

import type { Cluster } from "../../../../src/cluster/cluster.ts";
import { listenTcp } from "../../../../src/cluster/tcp.ts";
import {
  kindOfService,
  machineOfService,
  nameOfService,
  portOfService,
  type ServiceSpec,
} from "../../../../src/scenario/applications/services-schema.ts";
import { applicationNames } from "../../../../src/scenario/facts.ts";
import { type Requirement, untested } from "../../../../src/scenario/requirement.ts";
import type { Scenario } from "../../../../src/scenario/scenario.ts";
import type { ProcessContext, SimNode } from "../../../../src/sim/index.ts";
import type { ServiceEngine } from "../../../../src/trial/applications/records.ts";
import type { ApplicationRuntime } from "../application-runtime.ts";
import type { Secrets } from "../secrets.ts";
import type { Addresses } from "./addresses.ts";
import { isRejected } from "./rejections.ts";
import type {
  ChosenEngine,
  KeyWrite,
  ServiceData,
  ServiceHost,
  ServiceWritten,
} from "./service-host.ts";
import { codeOf, describeTransaction, requestName, writesIn } from "./statements.ts";
import { StoreReaders } from "./store-readers.ts";

interface ServicesParts {
  readonly cluster: Cluster;
  readonly scenario: Scenario;
  readonly runtime: ApplicationRuntime;
  readonly addresses: Addresses;
  readonly secrets: Secrets;
  readonly stuck: (why: string) => void;
}

interface Service {
  readonly node: SimNode;
  readonly data: ServiceData;
  readonly engine: ChosenEngine;
}

export class Services {
  /** They are kept only for `effects`. */
  readonly keyWrites = new Set<KeyWrite>();
  /** With `compare`: the committed statements that may have changed something, without their literals. */
  readonly changes: string[] = [];
  readonly readers: StoreReaders;
  /** By client: when its last write was committed. */
  readonly lastWrites = new Map<string, number>();
  readonly #services: readonly Service[];
  readonly #parts: ServicesParts;
  readonly #unseen: Requirement[] = [];
  #whyUnfaithful: string | null = null;

  constructor(parts: ServicesParts) {
    this.#parts = parts;
    this.readers = new StoreReaders(parts.cluster.world);
    const { services } = parts.scenario;
    // This comes first, so that nothing is created if a server is missing.
    const engines = services.map((spec) => parts.runtime.engine(spec));
    this.#services = services.map((spec, i) => {
      const earlier = services
        .slice(0, i)
        .filter((one) => kindOfService(one) === kindOfService(spec));
      return this.#add(spec, earlier.length, engines[i] as ChosenEngine);
    });
  }

  get nodes(): readonly SimNode[] {
    return this.#services.map(({ node }) => node);
  }

  get engines(): readonly ServiceEngine[] {
    return this.#services.map(({ engine: { name, engine, version, title } }) => ({
      name,
      engine,
      version,
      title,
    }));
  }

  /** The machines that run Redis. */
  get keyStores(): string[] {
    const { services } = this.#parts.scenario;
    return services.filter((one) => kindOfService(one) === "redis").map(machineOfService);
  }

  /** How the engines that ran differ from those that the scenario names. */
  get limits(): readonly string[] {
    return this.#services.flatMap(({ engine }) => engine.warnings);
  }

  /** The versions that did not run, and the writes that were not seen. */
  get requirements(): readonly Requirement[] {
    return [...this.#services.flatMap(({ engine }) => engine.untested ?? []), ...this.#unseen];
  }

  /** The machine of a service that is still starting, or null. */
  get starting(): string | null {
    return this.#services.find(({ data }) => data.isReady === false)?.node.name ?? null;
  }

  /** The first delay that the real server might not have had, or null. */
  get whyUnfaithful(): string | null {
    return this.#whyUnfaithful;
  }

  #add(spec: ServiceSpec, place: number, engine: ChosenEngine): Service {
    const { cluster, runtime, addresses } = this.#parts;
    const data = runtime.service(spec, place, cluster.world);
    const node = cluster.world.addNode({
      name: machineOfService(spec),
      group: "service",
      ...(data.disk === undefined ? {} : { disk: data.disk }),
      factory: (context) => data.launch(this.#hostOf(spec, engine, context)),
    });
    addresses.add(node, [nameOfService(spec)], spec);
    addresses.listens(node, portOfService(spec));
    return { node, data, engine };
  }

  #hostOf(spec: ServiceSpec, engine: ChosenEngine, context: ProcessContext): ServiceHost {
    const { scenario, cluster, secrets, stuck } = this.#parts;
    const { name } = context;
    const port = portOfService(spec);
    const applicationOf = (client: string) =>
      scenario.apps.find((_, i) => applicationNames(scenario, i).includes(client));
    const gap = (what: string) =>
      `the embedded engine of ${name} ${what}. Install the real server (${engine.installHint}) and set engine: real`;
    return {
      context,
      spec,
      port,
      applicationOf: (client) => secrets.reveal(applicationOf(client)),
      encrypts: (client) => !/\.[cm]?[jt]sx?$/.test(applicationOf(client)?.module ?? "check.js"),
      listen: (accept) => {
        listenTcp(context, port, (socket, from) => accept(socket, cluster.world.node(from).name));
      },
      print: (text) =>
        context.observe({
          kind: "ApplicationPrinted",
          text: secrets.mask(text),
          stream: "out",
        } as never),
      committed: (client, write) => {
        const parts = [write].flat().map((part) => secrets.mask(part));
        const what = typeof write === "string" ? parts.join() : describeTransaction(parts);
        const writes = [...new Set(parts.flatMap(writesIn))];
        const fact: ServiceWritten = {
          kind: "ServiceWritten",
          service: name,
          client,
          what,
          writes,
        };
        this.lastWrites.set(client, context.now());
        context.observe(fact);
      },
      changed: (statements) => {
        if (scenario.compare) this.changes.push(...statements.map(codeOf));
      },
      rejects: (statement) =>
        isRejected(context, statement && requestName(secrets.mask(statement))),
      wroteKey: (client, command) => {
        const write = {
          client,
          command: command.map((one) => secrets.traffic.mask(one)),
          at: context.now(),
        };
        if (scenario.effects !== undefined) this.keyWrites.add(write);
        return () => void this.keyWrites.delete(write);
      },
      ...this.readers.offersOf(context),
      inconclusive: stuck,
      failed: (why) => stuck(`${name} cannot start: ${why}`),
      unsupported: (what) => stuck(gap(what)),
      unseen: (what) => {
        const reason = `some steps were not checked, because the embedded engine of ${name} cannot see ${what}`;
        const remedy = `Install the real server (${engine.installHint})`;
        this.#unseen.push(untested({ kind: "check", name: reason }, { reason, remedy }));
      },
      delayed: (what) => {
        this.#whyUnfaithful ??= gap(what);
      },
    };
  }
}
