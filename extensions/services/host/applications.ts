/**
 * Runs a scenario's applications on client machines named `shop1`, `shop2` and so on.
 *
 * Applications start before the load, and keep running while the cluster heals and converges, until they
 * have no work left. Load generators stop when the workload ends. The scenario's checks then inspect what
 * the applications did.
 */

import type { Finding } from "../../../src/checks/finding.ts";
import type { Cluster } from "../../../src/cluster/cluster.ts";
import { every } from "../../../src/cluster/convergence.ts";
import { TrialInconclusive } from "../../../src/cluster/errors.ts";
import { onProcessEnd } from "../../../src/cluster/process-ends.ts";
import type { FaultInjector } from "../../../src/faults/injector.ts";
import { effectsOf } from "../../../src/faults/plan.ts";
import { isInternal } from "../../../src/model/protocol/internal-topics.ts";
import { nameOfModule } from "../../../src/scenario/applications/apps-schema.ts";
import { applicationNames } from "../../../src/scenario/facts.ts";
import { type Micros, parseDuration, SECOND, type SimNode } from "../../../src/sim/index.ts";
import type { Followed } from "../../../src/trial/applications/followed.ts";
import type {
  Dependencies,
  HttpExchange,
  HttpSeen,
  ServiceEngine,
} from "../../../src/trial/applications/records.ts";
import type { ApplicationWork } from "../../../src/trial/applications/work.ts";
import { whyUnfired } from "../../../src/trial/judge/warnings.ts";
import type { Polled, UnreadInput } from "../../../src/trial/participant.ts";
import { messageShape } from "../../../src/util/message-shape.ts";
import type { InputScript } from "../../../src/workloads/input-script.ts";
import { InstanceAccount } from "./application-account.ts";
import { ApplicationActivity } from "./application-activity.ts";
import { ApplicationHistory } from "./application-history.ts";
import { ApplicationMachines, type Role } from "./application-machine.ts";
import * as remarks from "./application-notes.ts";
import { type Application, type HostParts, isBrief } from "./application-runtime.ts";
import { ApplicationTransactions } from "./application-transactions.ts";
import { checkedHttp, checkedRecords } from "./checked-traffic.ts";
import { StoreTraffic } from "./comparison/store-traffic.ts";
import { Completion, LONG_QUIET, longestIdle } from "./completion.ts";
import { dependenciesOfTrial } from "./dependencies.ts";
import { hasUniformInputs } from "./effects/baseline.ts";
import { EFFECT_CHECKS } from "./effects/check.ts";
import { Effects, type Ending } from "./effects/effects.ts";
import { NO_EFFECTS } from "./effects/gaps.ts";
import { type Item, idsIn, itemsOfKeys } from "./effects/items.ts";
import type { Lesson } from "./effects/lesson.ts";
import { EffectNames } from "./effects/names.ts";
import { type Printed, toneOf } from "./effects/printed.ts";
import { Exits, type Instance } from "./exits.ts";
import type { Subscribers } from "./kafka-usage.ts";
import { noteMinIsrRequest } from "./min-isr-requests.ts";
import { withoutCredentials } from "./neighbors/credential-headers.ts";
import type { RequestsSent } from "./neighbors/http-load.ts";
import { Neighbors } from "./neighbors/neighbors.ts";
import { type Obstacle, obstacleOf } from "./obstacle.ts";
import { type HeadersAt, RecordHeaders } from "./record-headers.ts";
import { RecordIdentities } from "./record-identities.ts";
import type { RecordSchemas } from "./schemas/record-schemas.ts";
import { Secrets } from "./secrets.ts";
import { startInOrder } from "./start-order.ts";
import { StepLog } from "./steps/step-log.ts";
import { workOf } from "./steps/work.ts";
import { Supervisor } from "./supervisor.ts";
import { type RecordsByTopic, recordsByTopic } from "./topic-records.ts";
import { logEnds, type UnfinishedInput, unfinishedInput } from "./unfinished-input.ts";
import { unreadInput } from "./unread-input.ts";
import { UserChecks } from "./user-checks.ts";

interface ApplicationParts extends HostParts {
  readonly schemas: RecordSchemas;
}

/** What exists only if the scenario has applications, checks or services. */
interface Host {
  readonly machines: ApplicationMachines;
  readonly supervisor: Supervisor;
  readonly completion: Completion;
  readonly exits: Exits;
}

const FIRST_PROCESS = 50_000_000;
const PROCESSES_PER_INSTANCE = 1_000_000;
/** How long busy applications may run after the load. A rebalance that is still under way doubles it. */
const PATIENCE = 200 * SECOND;

export class Applications {
  readonly nodes: readonly SimNode[];
  /** One for each of the scenario's applications. */
  readonly activities: readonly ApplicationActivity[];
  /** For each check of `effects`: why it was skipped, or null if it was evaluated. */
  readonly coverage = new Map<string, string | null>();
  /** Each reason that it has given for an inconclusive trial. */
  readonly obstacles: Obstacle[] = [];
  /** The failures of the user's checks that may be due to an application that was stopped early. */
  readonly doubted: Finding[] = [];
  /** True if no input was followed, so that only the comparison with a twin can support a pass. */
  needsComparison = false;
  /** It is empty unless the scenario has `effects`. */
  readonly steps: StepLog;
  readonly script: InputScript | undefined;
  readonly #instances: readonly Instance[];
  readonly #checks: UserChecks;
  readonly #parts: ApplicationParts;
  readonly #host: Host | null;
  readonly #neighbours: Neighbors | null;
  /** Instances that have exited successfully or have not started yet. */
  readonly #done = new Set<SimNode>();
  readonly #headers = new RecordHeaders();
  readonly #taken = new remarks.TakenRemarks();
  /** The printed lines that contain IDs or errors. They are kept only for `effects`. */
  readonly #output: Printed[] = [];
  #ending: Ending | null = null;
  #unfinished: readonly UnfinishedInput[] = [];
  /** Null unless the scenario has `effects` and the final reads are done. */
  effects: Effects | null = null;
  /** The values in Redis after the final reads, or why they are not compared. */
  keys: readonly Item[] | string = "compare.redis is not true";
  /** Null until then. */
  stores: StoreTraffic | null = null;
  #followed: Omit<Followed, "faults"> = { inputs: [] };
  #nextProcess = FIRST_PROCESS;

  constructor(parts: ApplicationParts) {
    this.#parts = parts;
    const { cluster, scenario, seed } = parts;
    const { apps, checks } = scenario;
    this.steps = new StepLog(cluster.world, parts.script);
    this.script = parts.script;
    if (this.script !== undefined) this.#headers.watch(cluster.world.observers);
    const isUsed = apps.length + checks.length + scenario.services.length > 0;
    this.#host = isUsed ? this.#prepare(cluster, seed) : null;
    const subscribers: Subscribers = new Map();
    this.activities = apps.map(
      ({ name, module }) => new ApplicationActivity(name ?? nameOfModule(module), subscribers),
    );
    this.#neighbours =
      this.#host === null
        ? null
        : new Neighbors({
            cluster,
            scenario,
            runtime: parts.runtime,
            script: parts.script,
            schemas: parts.schemas,
            addresses: this.#host.machines.addresses,
            secrets: this.#host.machines.secrets,
            stuck: (why) => this.#giveUp(obstacleOf(this.#host?.machines.secrets.mask(why) ?? why)),
            first: this.activities[apps.findIndex(({ load }) => !load)]?.name ?? "",
          });
    this.#instances = apps.flatMap((application, i) =>
      applicationNames(scenario, i).map((name) =>
        this.#add(application, name, this.activities[i] as ApplicationActivity),
      ),
    );
    this.nodes = this.#instances.map(({ node }) => node);
    const addMachine = (name: string, role: Role): SimNode =>
      this.#addMachine(name, "client", role);
    const report = (finding: Finding): void => this.#checkFailed(finding);
    this.#checks = new UserChecks(checks, { ...parts, world: cluster.world, addMachine, report });
    for (const node of this.#checks.nodes) this.#done.add(node);
    if (scenario.effects === undefined) return;
    for (const check of Object.keys(EFFECT_CHECKS))
      this.coverage.set(check, "the trial ended early");
  }

  /** The machines that run databases and other services. */
  get services(): readonly SimNode[] {
    return this.#neighbours?.servers ?? [];
  }

  /** The engine of each of the scenario's services. */
  get engines(): readonly ServiceEngine[] {
    return this.#neighbours?.services.engines ?? [];
  }

  /** The machine of a service that does not accept connections yet, or null. */
  get startingService(): string | null {
    return this.#neighbours?.services.starting ?? null;
  }

  /** Why a pass would say nothing about the real services, or null. */
  get whyUnfaithful(): string | null {
    return this.#neighbours?.services.whyUnfaithful ?? null;
  }

  /** True if an application runs in a process of its own, which has its own random number generators. */
  get areExternal(): boolean {
    return this.#parts.scenario.apps.some(this.#parts.runtime.isExternal);
  }

  /** The recorded HTTP traffic, or null if the scenario has none. */
  get http(): HttpSeen | null {
    return this.#neighbours?.seen ?? null;
  }

  wasDelivered(exchange: HttpExchange): boolean {
    return this.#neighbours?.wasDelivered(exchange) === true;
  }

  /** The fields of a result that describe the applications' inputs. */
  inputs(injector: FaultInjector): {
    readonly http?: HttpSeen;
    readonly followed?: Followed;
    readonly applications?: readonly ApplicationWork[];
  } {
    const seen = this.http;
    const http = seen && {
      requests: seen.requests.map(withoutCredentials),
      calls: seen.calls.map(withoutCredentials),
    };
    const own = this.#instances.filter(({ node }) => node.group === "application");
    const hits = injector.applied.filter((fault) =>
      effectsOf(fault).node?.rejectsRequests
        ? whyUnfired(fault.origin, injector) === null
        : own.some(({ account }) => account.wasHitBy(fault)),
    );
    const followed = { ...this.#followed, faults: hits.length };
    const applications = this.activities.map(({ name }) => workOf(name, this.steps.taken));
    return {
      ...(http && { http }),
      ...(this.effects && { applications }),
      ...(followed.inputs.length > 0 && { followed }),
    };
  }

  /** What each input causes, if this trial had no faults. Null if it ended early. */
  learn(): Lesson | null {
    const isUniform = hasUniformInputs(this.#parts.scenario);
    return this.effects?.learn(this.#neighbours?.services.keyStores ?? [], isUniform) ?? null;
  }

  /** What became of each of the scenario's `http.requests`. */
  get requests(): readonly RequestsSent[] {
    return this.#neighbours?.requests ?? [];
  }

  dependencies(): { readonly dependencies?: Dependencies } {
    return dependenciesOfTrial(this.#parts, this.#host?.machines.secrets);
  }

  /** What the trial could not test, and what the applications did on the way. */
  get remarks(): remarks.Remarks {
    const limits = [...(this.#host?.machines.limits ?? []), ...this.#taken.limits];
    const taken = { ...this.#taken, limits };
    return remarks.remarksOn(this.#parts, this.activities, this.#neighbours, taken);
  }

  #prepare(cluster: Cluster, seed: string): Host {
    const { world } = cluster;
    const { runtime, injector } = this.#parts;
    const { apps, faults, nemesis } = this.#parts.scenario;
    for (const application of apps) {
      const obstacle = runtime.prepare(application, isBrief(this.#parts.scenario));
      if (obstacle !== null) this.#giveUp(obstacleOf(obstacle));
    }
    const secrets = runtime.secrets(this.#parts.scenario);
    if (secrets.lack !== null) this.#giveUp(obstacleOf(secrets.lack));
    runtime.watch(world, apps, (name, seconds) => {
      const observed = `${name} ran for ${seconds} s of real time without yielding`;
      const description = "An application always returns to its event loop";
      const [at, detail] = [world.now, messageShape(name)];
      this.#parts.report({ check: "application-hangs", at, description, observed, detail });
      return new TrialInconclusive(observed);
    });
    const supervisor = new Supervisor(world, () => injector.inForce.length > 0);
    const completion = new Completion(
      world,
      this.#parts.liveness,
      cluster.view.groups.coordinators,
    );
    const giveUp = (why: Obstacle): void => this.#giveUp(why);
    return {
      machines: new ApplicationMachines(cluster, runtime, {
        seed,
        kafka: this.#parts.scenario.kafka,
        secrets: new Secrets(secrets),
        isBrief: isBrief(this.#parts.scenario),
        seesRealHost: this.#parts.scenario.hostView === "real",
        faults: JSON.stringify([[...new Set(faults.map(({ kind }) => kind))].sort(), nemesis]),
        giveUp: (why, instance) => this.#giveUp(obstacleOf(why, instance)),
      }),
      supervisor,
      completion,
      exits: new Exits({ ...this.#parts, supervisor, completion, done: this.#done, giveUp }),
    };
  }

  /**
   * Starts the applications that the load is meant for, and waits until they are ready. Applications that
   * generate their own load start with the faults instead.
   */
  startAhead(isStopped: () => boolean): void {
    const { cluster, scenario } = this.#parts;
    const { world } = cluster;
    const { producers, transfers, http, apps } = scenario;
    const hasLoad =
      producers.length + (http?.requests.length ?? 0) > 0 ||
      transfers !== undefined ||
      apps.some(({ load }) => load);
    const isReady = ({ node, account }: Instance): boolean =>
      this.#done.has(node) || (node.running && account.readiness.isReady(world.now));
    const completed = ({ node }: Instance): boolean => this.#done.has(node);
    const tested = this.#instances.filter(({ application }) => !application.load);
    this.#taken.limits.push(
      ...startInOrder(world, tested, { ready: isReady, completed }, isStopped),
    );
    const from = world.now;
    const deadlineOf = ({ application }: Instance): Micros =>
      from + (parseDuration(application.ready) as Micros);
    const awaited = this.#instances.filter(
      (one) => hasLoad && !one.application.load && deadlineOf(one) > from,
    );
    if (awaited.length === 0) return;
    for (const { node, account } of awaited) if (!account.hasStarted) world.start(node);
    while (!isStopped() && awaited.some((one) => !isReady(one) && world.now < deadlineOf(one))) {
      world.runUntilCondition(isStopped, world.now + SECOND / 4);
    }
    for (const { node, account } of awaited.filter(isReady))
      if (node.running) this.#taken.limits.push(...account.recovered());
    for (const { account, application } of awaited.filter((one) => !isReady(one))) {
      this.#taken.limits.push(
        `${account.name} was not ready after ${application.ready}, and the load started anyway`,
      );
    }
  }

  /** Leaves a gap in each sequence of the SQL databases. */
  advanceSequences(): void {
    const failure = this.#neighbours?.services.readers.advanceSequences() ?? null;
    if (failure !== null) this.#giveUp(obstacleOf(failure));
  }

  advanceSequencesAt(at: Micros): void {
    const { readers } = this.#neighbours?.services ?? {};
    this.#parts.cluster.world.at(at, () => readers?.startAdvancingSequences());
  }

  /** Starts the load, and the applications that have not started ahead of it. */
  start(): void {
    for (const { node, account } of this.#instances) {
      if (!account.hasStarted) this.#parts.cluster.world.start(node);
    }
    this.#neighbours?.startLoad();
  }

  /** Stops the load generators. */
  stopLoad(): void {
    this.#neighbours?.stopLoad();
    for (const { node, application } of this.#instances) {
      if (!application.load) continue;
      this.#done.add(node);
      this.#parts.cluster.world.stop(node);
    }
  }

  isDone(node: SimNode): boolean {
    return this.#done.has(node);
  }

  /** Lets the applications finish their work and stops them. Returns what their groups never fetched. */
  finish(isStopped: () => boolean): UnreadInput[] {
    const { world } = this.#parts.cluster;
    if (this.#host === null || this.#instances.length === 0) return [];
    const { completion, supervisor } = this.#host;
    // The last records may still be in flight.
    completion.active();
    const isPatient = this.#parts.scenario.effects !== undefined;
    const idle = longestIdle(this.#parts.scenario);
    const required = idle ?? (isPatient ? LONG_QUIET : null);
    const ends = logEnds(this.#parts.liveness);
    const committed = new Map(this.activities.map((one) => [one, new Map(one.kafka.committed)]));
    const isQuiet = (): boolean =>
      this.#neighbours?.isBusy !== true &&
      (this.nodes.every((node) => this.#done.has(node) && !node.running) ||
        completion.isDone(required));
    const done = every(50, () => isStopped() || isQuiet());
    world.runUntilCondition(done, world.now + PATIENCE + 2 * (idle ?? 0));
    if (isPatient && !isQuiet() && completion.isRebalancing)
      world.runUntilCondition(done, world.now + PATIENCE);
    this.#ending = { at: world.now, wasQuiet: isQuiet() };
    const idleFor = this.#ending.wasQuiet ? completion.idleFor : null;
    const stop = { at: world.now, idleFor, hasSetting: idle !== null, ends };
    const members = this.#instances.filter(({ node, account }) => node.running && account.joined);
    supervisor.stop();
    const loops = this.#instances.flatMap(({ node, account }) => {
      const loop = supervisor.crashLoopOf(node);
      if (loop === null) return [];
      const failed = `failed ${loop.failures} times in a row without a fault: ${loop.reason}`;
      return account.explain(account.obstacle(failed));
    });
    for (const { node } of this.#instances) world.stop(node);
    const ended = () => isStopped() || this.nodes.every(({ running }) => !running);
    world.runUntilCondition(ended, world.now + 15 * SECOND);
    const readers = [...new Set(members.map(({ account }) => account.activity))];
    this.#unfinished = readers.flatMap(
      (one) => unfinishedInput(one, { ...stop, committed: committed.get(one) ?? new Map() }) ?? [],
    );
    this.#taken.notes.push(...loops.map(({ message }) => message));
    const accounts = this.#instances.map(({ account }) => account);
    const why = remarks.whyUntested(accounts, this.#neighbours, this.#parts) ?? loops[0];
    if (why === undefined)
      this.#taken.limits.push(
        ...this.activities.flatMap(remarks.unfedLimits),
        ...this.#host.exits.last.values(),
      );
    else {
      this.obstacles.push(why);
      this.#parts.unknown(why.message);
    }
    return readers.flatMap((activity) => unreadInput(activity, ends));
  }

  /** A check of the user's proves nothing if the trial did not let an application finish. */
  #checkFailed(finding: Finding): void {
    const cut = this.#unfinished.find(({ wasCutShort }) => wasCutShort);
    if (cut === undefined) this.confirm(finding);
    else {
      const { check, observed } = finding;
      this.doubted.push(finding);
      this.#parts.unknown(`${cut.sentence}. At that point, ${check} failed: ${observed}`);
    }
  }

  confirm(finding: Finding): void {
    this.#noteUnfinished();
    this.#parts.report(finding);
  }

  #noteUnfinished(): void {
    const sentences = this.#unfinished.map(({ sentence }) => sentence);
    this.#taken.limits.push(...sentences);
  }

  /** Runs the scenario's checks on the records from the final reads. */
  judge(polled: readonly Polled[], isStopped: () => boolean): void {
    const { scenario, liveness } = this.#parts;
    if (this.#host === null || isStopped()) return;
    const existing = liveness.partitions().flatMap(({ topic }) => (isInternal(topic) ? [] : topic));
    const topics = [...scenario.topics.map(({ name }) => name), ...existing];
    const { secrets } = this.#host.machines;
    const texts = recordsByTopic(checkedRecords(polled, secrets), topics);
    const records = this.#parts.schemas.withDecoded(texts, secrets);
    this.#checkEffects(records, this.#headers.of(polled), secrets);
    this.#checks.run(records, checkedHttp(this.http, secrets), isStopped);
  }

  #checkEffects(records: RecordsByTopic, headersAt: HeadersAt, secrets: Secrets): void {
    const { scenario, cluster, report } = this.#parts;
    const { world } = cluster;
    if (typeof scenario.effects !== "object" || this.#ending === null) return;
    const rows = this.#neighbours?.services.readers.readRows() ?? [];
    if (typeof rows === "string") {
      this.#parts.unknown(rows);
      return;
    }
    const { startDate } = world;
    const evidence = {
      requests: this.requests,
      calls: this.http?.calls ?? [],
      records,
      headersAt,
      rows,
      keyWrites: [...(this.#neighbours?.services.keyWrites ?? [])],
      output: this.#output,
      lastWrites: this.#neighbours?.services.lastWrites ?? new Map<string, number>(),
      startDate,
      inputIds: this.script?.sent.flatMap(({ ids }) => ids.slice(0, 1)) ?? [],
      rules: scenario.effects,
      names: new EffectNames(secrets, scenario.effects),
    };
    if (typeof scenario.compare === "object" && scenario.compare.redis) {
      const keys = this.#neighbours?.services.readers.readKeys() ?? [];
      if (typeof keys === "string") this.#taken.requirements.push(remarks.unreadRedis(keys));
      this.keys =
        typeof keys === "string" ? keys : itemsOfKeys(keys, evidence.keyWrites, evidence.names);
    }
    const { changes = [] } = this.#neighbours?.services ?? {};
    this.stores = new StoreTraffic(changes, evidence.keyWrites, evidence.names);
    this.effects = new Effects(evidence, this.activities, this.#ending);
    const { flows } = scenario.effects;
    const rules = { ...scenario.effects, flows: flows ?? [] };
    const { findings, notes, skipped, followed, repeated, doubt } = this.effects.check(rules);
    for (const finding of findings) report({ ...finding, at: world.now });
    for (const [check, reason] of skipped) this.coverage.set(check, reason);
    this.#taken.limits.push(...notes);
    if (findings.length > 0 || followed.length === 0) this.#noteUnfinished();
    this.#followed = { inputs: followed, ...(repeated > 0 && { repeated }) };
    if (doubt !== null) this.#parts.unknown(doubt);
    if (followed.length + scenario.checks.length > 0) return;
    // Rules without `flows` ask only about the readers. An empty list means that nothing was learned.
    if (flows === undefined && skipped.get("consumer-stopped") === null)
      this.#taken.limits.push(remarks.ONLY_READERS);
    else if (scenario.compare && flows?.every(({ causes }) => Object.keys(causes).length === 0))
      this.needsComparison = true;
    else this.#parts.unknown(NO_EFFECTS);
  }

  #add(application: Application, name: string, activity: ApplicationActivity): Instance {
    const { cluster, scenario, report } = this.#parts;
    const { world } = cluster;
    const account = new InstanceAccount(name, activity);
    activity.instances.push(account);
    if (scenario.effects !== undefined) this.steps.follow(name, activity.name);
    // Load generators represent the outside world, so faults target them only on request.
    const isTarget = !application.load || scenario.nemesis?.load === true;
    const node = this.#addMachine(name, isTarget ? "application" : "load", {
      ...application,
      account,
      connected: (neighbor) => this.steps.connected(name, neighbor),
      printed: (line) => {
        if (scenario.effects === undefined) return;
        const [{ text }, tone] = [line, toneOf(line)];
        // Stopping the applications causes errors of its own.
        if (tone === "error" ? this.#ending === null : idsIn(text).length > 0)
          this.#output.push({ application: activity.name, text, tone, at: world.now });
      },
      asserted: (observed) => {
        const description = `The assertions in ${activity.name} hold`;
        report({
          check: "application-assertion",
          at: world.now,
          description,
          observed: `${name}: ${observed}`,
          detail: messageShape(`${name}: ${observed}`),
        });
      },
      exit: (code, reason) =>
        this.#host?.exits.exited(instance, code, reason, this.#ending !== null),
    });
    onProcessEnd(world, node, () => account.ended(world.now));
    const instance: Instance = { node, application, account };
    return instance;
  }

  /** Ends the trial from a control action, outside the process's current turn. */
  #giveUp(why: Obstacle): void {
    this.obstacles.push(why);
    const { world } = this.#parts.cluster;
    world.at(world.now, () => {
      throw new TrialInconclusive(why.message);
    });
  }

  #addMachine(name: string, group: string, role: Role): SimNode {
    const { cluster, recorder } = this.#parts;
    const { machines, supervisor, completion } = this.#host as Host;
    const { world } = cluster;
    const first = this.#nextProcess;
    this.#nextProcess += PROCESSES_PER_INSTANCE;
    recorder.clients.push({ name, first, count: PROCESSES_PER_INSTANCE, application: role.module });
    const { account } = role;
    const transactions = new ApplicationTransactions({
      instance: name,
      world,
      held: this.#parts.liveness.held,
      scenario: this.#parts.scenario,
      note: (text) => this.#taken.notes.push(text),
    });
    const history = new ApplicationHistory(recorder, first, transactions, {
      identities: RecordIdentities.of(this.#parts),
      fetched: (partition, next, records) => {
        account?.activity.kafka.received(partition, next);
        this.steps.fetched(name, partition, records);
      },
      now: () => {
        completion.active();
        if (account !== undefined) account.worked = true;
        return world.now;
      },
      requested: (api, request) => {
        noteMinIsrRequest(this.#parts, api, request);
        this.steps.requested(name, api, request);
        account?.requested(api, request, world.now);
      },
      responded: (api, request, response) => {
        this.steps.responded(request, response);
        account?.responded(api, request, response, world.now);
        completion.hasMembers ||= account?.joined === true;
      },
    });
    const node: SimNode = world.addNode({
      name,
      group,
      factory: (context) => {
        account?.started(world.now);
        supervisor.started(node);
        return machines.launch(role, history, context);
      },
      ...(role.command ? { disk: this.#parts.runtime.commandDisk(world, name) } : {}),
    });
    machines.addresses.add(node, account === undefined ? [] : [account.activity.name], role);
    onProcessEnd(world, node, () => history.abandon());
    return node;
  }
}
