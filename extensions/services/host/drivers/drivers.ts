/**
 * Runs a scenario's workloads on a real client library. Each client machine runs the library's driver as an
 * application, and the workload's calls become requests to that driver. The workloads, the history and the
 * checks are therefore the same as with the model's clients.
 */

import { NOT_EXERCISED } from "../../../../src/checks/catalogue-entry.ts";
import { LIBRARY_CHECKS, type LibraryCheck } from "../../../../src/checks/library-polls.ts";
import type { Cluster } from "../../../../src/cluster/cluster.ts";
import { TrialInconclusive } from "../../../../src/cluster/errors.ts";
import type { RealEvidence } from "../../../../src/cluster/real-evidence.ts";
import type { Clients } from "../../../../src/scenario/clients/clients-schema.ts";
import { formatClients } from "../../../../src/scenario/clients/format-clients.ts";
import { stringify } from "../../../../src/scenario/facts.ts";
import type { Scenario } from "../../../../src/scenario/scenario.ts";
import {
  type Process,
  type ProcessContext,
  type ProcessFactory,
  SECOND,
  type SimNode,
} from "../../../../src/sim/index.ts";
import type { Contribution, Participant } from "../../../../src/trial/participant.ts";
import type { ClientFactory, ClientLibrary } from "../../../../src/workloads/client-factory.ts";
import { noteHostPart } from "../../../runtime/host-parts.ts";
import { ApplicationMachines } from "../application-machine.ts";
import type { ApplicationRuntime, HostParts, PreparedDriver } from "../application-runtime.ts";
import { Secrets } from "../secrets.ts";
import { DriverLink } from "./link.ts";
import { RemoteConsumer } from "./remote-consumer.ts";
import { RemoteProducer } from "./remote-producer.ts";
import type { DriverSession, LibraryResults } from "./session.ts";
import { ClientTraffic } from "./traffic.ts";
import { untestedByDriver } from "./untested.ts";

const TRIAL = { host: "127.0.0.1", port: 7070 };
const BROKER_PORT = 9092;
const CONNECTS_WITHIN = 30 * SECOND;
const LINES_KEPT = 8;

/** The checks rely on these settings, so a trial in which one has no effect proves nothing. */
const REQUIRED_SETTINGS: readonly string[] = [
  "bootstrap.servers",
  "client.id",
  "acks",
  "enable.idempotence",
  "transactional.id",
  "auto.offset.reset",
  "isolation.level",
  "group.id",
  "enable.auto.commit",
];

export class Drivers implements ClientLibrary, Participant {
  readonly #cluster: Cluster;
  readonly #scenario: Scenario;
  readonly #clients: Clients;
  readonly #runtime: ApplicationRuntime;
  readonly #seed: string;
  readonly #results: LibraryResults;
  /** Null if the driver cannot run. */
  readonly #program: PreparedDriver | null = null;
  readonly #sessions = new WeakMap<ProcessContext, DriverSession>();
  readonly #ignored = new Set<string>();
  /** The settings that describe the model's clients of some release. A library has its own behavior. */
  readonly #features = new Set<string>();
  readonly #probes = new Set<number>();

  constructor(clients: Clients, parts: HostParts) {
    const { cluster, scenario, seed, runtime, report, record, recorder } = parts;
    const results = { report, record, joins: recorder.joins };
    this.#runtime = runtime;
    this.#cluster = cluster;
    this.#scenario = scenario;
    this.#clients = clients;
    this.#seed = seed;
    this.#results = results;
    for (const check of Object.keys(LIBRARY_CHECKS) as LibraryCheck[])
      results.record(check, NOT_EXERCISED);
    const isCold = cluster.jvmStart === "cold" && clients.library === "java";
    const wanted = isCold ? { ...clients, cold: true } : clients;
    const program = runtime.driver(wanted, cluster.evidence?.instrumented);
    if (typeof program === "string") {
      this.#giveUp(program);
      return;
    }
    this.#program = program;
    if (program.digest !== undefined)
      noteHostPart(cluster.world, "the client driver", program.digest);
    const hung = (name: string, seconds: number): Error =>
      new TrialInconclusive(`${name} ran for ${seconds} s of real time without yielding`);
    runtime.watch(cluster.world, [program], hung);
  }

  contribution(): Contribution {
    const name = formatClients(this.#clients);
    return {
      requirements: untestedByDriver(name, this.#scenario, [...this.#ignored].sort()),
      notes: [
        ...[...this.#features].map((key) => `${key} applies only to the model's clients`),
        ...this.#javaNotes(name),
      ],
      setup: this.#setup(),
    };
  }

  #javaNotes(name: string): string[] {
    const java = this.#program?.java;
    if (java === undefined) return [];
    const isUnmeasured = this.#cluster.evidence?.instrumented !== undefined && !java.sharesChanges;
    return [
      ...(java.obstacle === undefined ? [] : [`${name} started cold, because ${java.obstacle}`]),
      ...(isUnmeasured
        ? [`Change coverage leaves out ${name}, whose release or patch is not that of the brokers`]
        : []),
    ];
  }

  /** The result's fields that depend on the Java driver. A replay must start it in the same way. */
  #setup(): { readonly scenario?: Scenario } & Pick<RealEvidence, "executed"> {
    const { start, code } = this.#program?.java ?? {};
    const probes = [...this.#probes].sort((a, b) => a - b);
    const clients = { ...this.#clients, cold: true };
    return {
      ...(start === "cold" && { scenario: { ...this.#scenario, clients } }),
      ...(code &&
        this.#cluster.evidence?.instrumented === undefined && { executed: { code, probes } }),
    };
  }

  #probed(probe: number): void {
    if (this.#program?.java?.sharesChanges) this.#cluster.evidence?.instrumented?.probed(probe);
    else this.#probes.add(probe);
  }

  producer({ context, config = {} }: Parameters<ClientFactory["producer"]>[0]): RemoteProducer {
    return new RemoteProducer(this.#sessions.get(context) as DriverSession, config);
  }

  consumer({ context, config = {} }: Parameters<ClientFactory["consumer"]>[0]): RemoteConsumer {
    return new RemoteConsumer(this.#sessions.get(context) as DriverSession, config);
  }

  /** Adds a client machine that runs a driver next to the workload. */
  addNode(name: string, workload: ProcessFactory): SimNode {
    const { world } = this.#cluster;
    const program = this.#program;
    const factory: ProcessFactory = (context) => {
      if (program === null) return {};
      const driver = this.#launch(program, context);
      return { ...workload(context), ended: () => driver.ended?.() };
    };
    const disk = program?.command && { disk: this.#runtime.commandDisk(world, name) };
    return world.addNode({ name, group: "client", factory, ...disk });
  }

  #launch(program: PreparedDriver, context: ProcessContext): Process {
    const broken = (why: string): void =>
      this.#giveUp(`the driver of ${context.name} (${formatClients(this.#clients)}) ${why}`);
    const link = new DriverLink(context, broken);
    const traffic = new ClientTraffic(context, this.#results.joins);
    const open: DriverSession["open"] = (op, config, topics) => {
      const options = this.#clients[op] ?? {};
      const request = { op, config: this.#settingsOf(config, context), options };
      const reply = link.request(topics === undefined ? request : { ...request, topics });
      reply.onSettled(() => {
        const { ignored } = reply.value ?? {};
        if (link.refusal !== null) broken(link.refusal);
        for (const setting of ignored ?? []) this.#ignored.add(setting);
        const unmet = Object.entries(request.config)
          .filter(([name]) => REQUIRED_SETTINGS.includes(name) && ignored?.includes(name))
          .map(([name, value]) => `${name}=${value}`);
        if (unmet.length > 0) broken(`cannot apply ${unmet.join(", ")}, which the checks rely on`);
      });
    };
    const { library } = this.#clients;
    this.#sessions.set(context, { context, library, link, traffic, open, ...this.#results });
    context.after(CONNECTS_WITHIN, () => {
      if (!link.hasGreeted) broken("did not connect to TRIAL_ADDRESS and send its first message");
    });
    const output: string[] = [];
    const role = {
      ...program,
      env: { ...program.env, TRIAL_ADDRESS: `${TRIAL.host}:${TRIAL.port}` },
      asserted: (observed: string) => broken(`failed an assertion: ${observed}`),
      printed: ({ text }: { readonly text: string }) => {
        // A Go panic and a Java exception start with their cause, and a Python traceback ends with it.
        if (output.push(text) > 2 * LINES_KEPT) output.splice(LINES_KEPT, 1);
      },
      exit: (code: number, reason: string | null) => {
        const why = [`exited with code ${code}`, reason ?? output.join("\n")].filter(Boolean);
        broken(link.refusal ?? why.join(": "));
      },
    };
    return this.#machinesWith(link).launch(role, traffic, context);
  }

  /** Empty values are the model's way to leave a setting out, and `feature.*` only exists in the model. */
  #settingsOf(config: object, { name }: ProcessContext): { [name: string]: string } {
    const given = Object.entries(stringify(config)).filter(([, value]) => value !== "");
    for (const [key] of given) if (key.startsWith("feature.")) this.#features.add(key);
    const brokers = this.#cluster.brokers.map((broker) => `${broker.name}:${BROKER_PORT}`);
    return {
      "bootstrap.servers": brokers.join(","),
      "client.id": name,
      ...Object.fromEntries(given.filter(([key]) => !key.startsWith("feature."))),
    };
  }

  #machinesWith(link: DriverLink): ApplicationMachines {
    const runtime = this.#runtime;
    const launch: typeof runtime.launch = (machine) =>
      runtime.launch({
        ...machine,
        isShipped: this.#clients.library !== undefined,
        isWarm: this.#program?.java?.start === "warm",
        probed: (probe) => this.#probed(probe),
        connect: (host, port, handler) =>
          port === TRIAL.port ? link.accept(handler) : machine.connect(host, port, handler),
      });
    const { kafka, faults, nemesis } = this.#scenario;
    return new ApplicationMachines(
      this.#cluster,
      { ...runtime, launch },
      {
        seed: this.#seed,
        kafka,
        secrets: new Secrets(runtime.secrets(this.#scenario)),
        isBrief: false,
        seesRealHost: this.#scenario.hostView === "real",
        faults: JSON.stringify([[...new Set(faults.map(({ kind }) => kind))].sort(), nemesis]),
        giveUp: (why) => this.#giveUp(why),
      },
    );
  }

  #giveUp(why: string): void {
    const { world } = this.#cluster;
    world.at(world.now, () => {
      throw new TrialInconclusive(why);
    });
  }
}
