/** Completes a project's scenario with a few runs without faults. */

import { SERVICES } from "../../../src/scenario/applications/services-schema.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import type { ScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import type { ApplicationActivity } from "../host/application-activity.ts";
import type { Lesson } from "../host/effects/lesson.ts";
import { isSchemaRegistry } from "../host/missing-neighbors.ts";
import { type Probe, probeFully, probeStartup } from "../scenarios/application-probe.ts";
import { firstErrors, neighborAdvice, producerAdvice, recordAdvice, withCause } from "./advice.ts";
import { declaredTopics } from "./compose.ts";
import { databaseOf, provideDatabase } from "./databases.ts";
import { Draft, INPUT, leavesKillsOpen } from "./draft.ts";
import {
  ASK_FOR_SAMPLE,
  type InferredRequests,
  inferProducers,
  inferRequests,
  type LoadContext,
} from "./infer-load.ts";
import type { Member } from "./lineup.ts";
import { type Json, objectOf } from "./project-files.ts";
import { absentServices, type Survey } from "./survey.ts";

export interface InferenceTools {
  /** Resolves the scenario's paths and builds its applications. */
  readonly prepare: (file: ScenarioFile) => ScenarioFile;
  readonly progress: (text: string) => void;
}

interface Baseline {
  readonly lesson: Lesson | null;
  readonly problems: readonly string[];
  /** True if the only problem reports a server that got no requests. */
  readonly awaitsRequests?: boolean;
}

/** Each round adds at least one database, registry or topic. */
const MAX_ROUNDS = 6;
/** Marks a run that only shows whether the applications start. */
const BRIEF = { missing: [] };

/** `saved` is what the user has written, which may be nothing. Throws UsageError or ScenarioError. */
export function inferScenario(
  survey: Survey,
  members: readonly Member[],
  saved: ScenarioFile,
  tools: InferenceTools,
): Draft {
  return new Inference(survey, members, saved, tools).run();
}

class Inference {
  readonly #survey: Survey;
  readonly #members: readonly Member[];
  readonly #saved: ScenarioFile;
  readonly #tools: InferenceTools;
  readonly #draft: Draft;
  readonly #context: LoadContext;

  constructor(
    survey: Survey,
    members: readonly Member[],
    saved: ScenarioFile,
    tools: InferenceTools,
  ) {
    this.#survey = survey;
    this.#members = members;
    this.#saved = saved;
    this.#tools = tools;
    const { files, compose, remarks, notCovered } = survey;
    const draft = new Draft(files.root, saved.value);
    draft.apps = members.map(({ entry }) => entry);
    draft.summary.push(...remarks);
    for (const { origin } of members)
      if (origin !== null) draft.summary.push(["Application", origin]);
    draft.notCovered.push(...notCovered, ...absentServices(compose, members));
    this.#draft = draft;
    this.#context = {
      files,
      compose,
      draft,
      folderOf: (name) => members.find(({ entry }) => entry.name === name)?.folder ?? ".",
      probe: (what, fields) => probeFully(this.#prepare(what, fields)),
    };
  }

  run(): Draft {
    const draft = this.#draft;
    // Mistakes in the user's fields are reported before anything is built.
    const apps = draft.apps.map((app) => ({ module: ".", ...app }));
    resolveScenario({ ...this.#saved, value: { ...draft.value, apps } }, "1");
    for (const { entry, obstacle } of this.#members)
      if (obstacle !== null) this.#exclude(entry.name, [obstacle]);
    if (draft.missing.length === 0) this.#build();
    if (draft.missing.length > 0) {
      Object.assign(draft, { apps: [], requests: [], producers: [] });
      return draft;
    }
    const started = this.#startWhatCan();
    if (started !== null) this.#learn(started);
    return draft;
  }

  #prepare(what: string, fields: Json = {}): ScenarioFile {
    const file = this.#tools.prepare({
      ...this.#saved,
      value: { ...this.#draft.value, ...fields },
    });
    this.#tools.progress(what);
    return file;
  }

  /** False if it is the only application, or if requests or faults may depend on it. */
  #canExclude(name: string): boolean {
    const draft = this.#draft;
    const isAddressed = draft.requests.some(({ to = draft.apps[0]?.name }) => to === name);
    const isSpare =
      !JSON.stringify(draft.saved["faults"] ?? []).includes(name) &&
      this.#members.some(({ entry, isAuxiliary }) => entry.name === name && isAuxiliary);
    return draft.apps.length > 1 && !isAddressed && (isSpare || !("faults" in draft.saved));
  }

  /** Leaves an application out if the rest can be tested without it. Returns false if they cannot. */
  #exclude(name: string, reasons: readonly string[]): boolean {
    const draft = this.#draft;
    if (!this.#canExclude(name)) {
      draft.missing.push(...reasons);
      return false;
    }
    draft.apps = draft.apps.filter((one) => one.name !== name);
    draft.notCovered.push(`${name}, because ${reasons.join("; ")}`);
    if ("apps" in draft.saved) draft.leftOut.push(name);
    draft.summary.push(["Left out", `${name}, because ${reasons[0]}`]);
    draft.isPartial = true;
    return true;
  }

  /** Modules build faster together. If that fails, the broken ones are looked for. */
  #build(): void {
    const failureOf = (apps: readonly unknown[]): UsageError | null => {
      try {
        this.#tools.prepare({
          ...this.#saved,
          value: { ...this.#draft.value, ...BRIEF, apps, http: undefined },
        });
        return null;
      } catch (error) {
        if (error instanceof UsageError) return error;
        throw error;
      }
    };
    const { apps } = this.#draft;
    const together = failureOf(apps);
    if (together === null) return;
    const failures = apps.map(
      (app) => [app.name, apps.length === 1 ? together : failureOf([app])] as const,
    );
    if (failures.every(([, failure]) => failure !== null)) throw together;
    for (const [name, failure] of failures)
      if (failure !== null)
        this.#exclude(name, [firstErrors(failure.message, this.#survey.files.root)]);
  }

  /** Returns null if nothing that can be tested starts. */
  #startWhatCan(): readonly ApplicationActivity[] | null {
    for (;;) {
      const { applications, problem } = this.#start();
      if (problem === null) return applications;
      const culprit = applications.find(({ instances }) =>
        instances.some(({ name }) => name === problem.instance),
      );
      const others = neighborAdvice(culprit ? [culprit] : []).slice(
        problem.kinds.includes("missing-neighbor") ? 1 : 0,
      );
      const reasons = [withCause(problem.message, culprit), ...new Set(others)];
      if (culprit === undefined) this.#draft.missing.push(...reasons);
      if (culprit === undefined || !this.#exclude(culprit.name, reasons)) return null;
    }
  }

  /** Starts the applications, and provides what they look for, until they need nothing more. */
  #start(): Probe {
    const isDatabase = (port: number): boolean =>
      databaseOf(this.#survey.compose, { host: "", port }) !== undefined;
    for (let round = 1; ; round++) {
      const probe = probeStartup(this.#prepare("starting the applications", BRIEF), isDatabase);
      if (round === MAX_ROUNDS || !(this.#addNeighbors(probe) || this.#addTopics(probe)))
        return probe;
    }
  }

  /** Returns true if it added a database or a schema registry. */
  #addNeighbors({ applications }: Probe): boolean {
    const draft = this.#draft;
    const before = draft.summary.length;
    for (const { name, refused } of applications) {
      for (const address of refused.filter(
        ({ port }) => !applications.some(({ ports }) => ports.has(port)),
      )) {
        const database = databaseOf(this.#survey.compose, address);
        const entry = database && provideDatabase(this.#survey, draft.services, database, address);
        const reason = `because ${name} connects to ${address.host}:${address.port}`;
        if (database && entry) {
          const scripts = entry["init"] === undefined ? "" : `, initialized with ${entry["init"]}`;
          draft.summary.push(["Database", `${SERVICES[database.kind].title}, ${reason}${scripts}`]);
        } else if (!database && isSchemaRegistry(address) && draft.schemaRegistry === undefined) {
          draft.schemaRegistry = address.port;
          draft.summary.push(["Registry", `a schema registry, ${reason}`]);
        }
      }
    }
    return draft.summary.length > before;
  }

  /** Adds the topics that the applications expect to exist. Returns true if they should start again. */
  #addTopics({ applications, problem }: Probe): boolean {
    const draft = this.#draft;
    const declared = declaredTopics(this.#survey.files, this.#survey.compose);
    const add = (topics: readonly string[], reason: string): number => {
      const added = topics
        .filter((topic) => !applications.some(({ kafka }) => kafka.created.has(topic)))
        .filter((topic) => draft.addTopic(topic, declared.get(topic)));
      if (added.length > 0) draft.summary.push(["Topics", `${added.join(", ")}, which ${reason}`]);
      return added.length;
    };
    const named = applications.flatMap(({ topicsNamed }) => topicsNamed);
    // Some clients list all topics, and never name the one that they miss.
    const count =
      add(named, "the applications use but do not create") +
      add([...declared.keys()], "the project's scripts or instructions create");
    if (count === 0) return false;
    // A consumer that found no topic may have failed, or may be waiting for one.
    const isStuck = problem !== null || applications.some(({ failure }) => failure !== null);
    return isStuck || applications.every(({ topicsRead }) => topicsRead.length === 0);
  }

  /** An application may connect to a database or a registry only when a request needs it. */
  #findRequests(started: readonly ApplicationActivity[]): InferredRequests {
    const draft = this.#draft;
    const isGiven = "requests" in objectOf(draft.saved["http"]);
    if (isGiven && draft.requests.length === 0) return { probe: null, lack: null };
    for (let round = 1; ; round++) {
      const found = isGiven
        ? { probe: this.#context.probe("trying your requests", { duration: "8s" }), lack: null }
        : inferRequests(this.#context, started);
      if (found.probe === null || round === MAX_ROUNDS) return found;
      // A request may also have failed because its topic did not exist yet.
      const hasGrown =
        this.#addNeighbors(found.probe) || (found.lack !== null && this.#addTopics(found.probe));
      if (!hasGrown) return found;
      draft.summary = draft.summary.filter(([label]) => label !== INPUT);
    }
  }

  #learn(started: readonly ApplicationActivity[]): void {
    const draft = this.#draft;
    this.#markLoadGenerators(started);
    const { probe, lack } = this.#findRequests(started);
    if (probe !== null) this.#addTopics(probe);
    const active = probe?.applications ?? started;
    const isGuessed = !("producers" in draft.saved) && inferProducers(this.#context, active);
    const hasLoad = draft.requests.length + draft.producers.length > 0;
    if (lack !== null && !hasLoad && started.every(({ kafka }) => kafka.written.size === 0)) {
      draft.missing.push(...new Set(neighborAdvice(active)), lack);
      return;
    }
    const { lesson, problems: found, awaitsRequests } = this.#baseline();
    // Generated records must not stand in for those that the project's own producer failed to write.
    const failed =
      isGuessed && lack === null && found.length === 0 ? (lesson?.failedClients ?? []) : [];
    const problems = [...found, ...failed.map((one) => producerAdvice(one, draft.producers))];
    // If the rest fails too, the refused requests are the likelier cause.
    if (lack !== null) (problems.length > 0 ? draft.missing : draft.notCovered).push(lack);
    if (lack === null || !awaitsRequests) draft.missing.push(...problems);
    if (found.length > 0 && isGuessed) draft.missing.push(recordAdvice(draft.producers));
    if (problems.length === 0 && lesson !== null) this.#adopt(lesson);
  }

  /** Runs the whole scenario without faults. A consumer may need a database only once it has a record. */
  #baseline(round = 1): Baseline {
    const { requests, producers, saved } = this.#draft;
    const probe = this.#context.probe("learning what each input causes", {});
    const hasFailed =
      probe.problem !== null || probe.applications.some(({ failure }) => failure !== null);
    const hasGrown = [this.#addNeighbors(probe), hasFailed && this.#addTopics(probe)].includes(
      true,
    );
    if (hasGrown && round < MAX_ROUNDS) return this.#baseline(round + 1);
    const { applications, problem } = probe;
    // For example, a producer that waits for lines on its standard input.
    const isOnlyIdle = problem?.kinds.length === 1 && problem.kinds[0] === "no-work";
    const idle = applications.find(
      ({ instances, isUnusedClient, ports }) =>
        isUnusedClient && ports.size === 0 && isOnlyIdle && problem.instance === instances[0]?.name,
    );
    if (
      idle !== undefined &&
      applications.length > 1 &&
      !("faults" in saved) &&
      this.#exclude(idle.name, ["it never sent or read a record"])
    )
      return this.#baseline(round);
    if (this.#excludeBystander(probe)) return this.#baseline(round);
    const learned = typeof saved["effects"] === "object" ? null : probe.lesson;
    const steps = leavesKillsOpen(saved) && { steps: [...probe.steps] };
    const lesson = learned && { ...learned, rules: { ...learned.rules, ...steps } };
    const failures = applications.flatMap((one) =>
      one.failure === null
        ? []
        : withCause(`${one.name} fails without any fault: ${one.failure}`, one),
    );
    const problems = [...new Set(neighborAdvice(applications)), ...failures];
    const isSilent =
      requests.length > 0 &&
      producers.length === 0 &&
      applications.every(({ kafka }) => kafka.written.size === 0);
    if (problems.length === 0 && problem !== null) {
      const awaitsRequests = problem.kinds.includes("no-requests");
      return { lesson, problems: [problem.message], awaitsRequests };
    }
    if (problems.length === 0 && isSilent)
      problems.push(`the requests succeed, but none writes a record: ${ASK_FOR_SAMPLE}`);
    return { lesson, problems: problems.length > 0 ? problems : (lesson?.problems ?? []) };
  }

  /** Compose also builds front ends and the like. One that no input reaches must not block the others' test. */
  #excludeBystander({ applications, problem }: Probe): boolean {
    const hasWorked = ({ instances }: ApplicationActivity): boolean =>
      instances.some(({ worked }) => worked);
    const idle = applications.find(({ instances }) =>
      instances.some(({ name }) => name === problem?.instance),
    );
    if (
      idle === undefined ||
      hasWorked(idle) ||
      idle.kafka.hasConnected ||
      !applications.some(hasWorked)
    )
      return false;
    const { isAuxiliary } = this.#members.find(({ entry }) => entry.name === idle.name) as Member;
    return (
      isAuxiliary === true &&
      this.#canExclude(idle.name) &&
      this.#exclude(idle.name, [idle.failure ?? "no input reached it"])
    );
  }

  /** An application that writes records on its own, and neither reads nor listens, feeds the others. */
  #markLoadGenerators(applications: readonly ApplicationActivity[]): void {
    const { apps, summary } = this.#draft;
    for (const [i, { name, kafka, ports, neighbors }] of applications.entries()) {
      const isRead = applications.some(({ topicsRead }) =>
        topicsRead.some((topic) => kafka.written.has(topic)),
      );
      const app = apps[i];
      if (
        !isRead ||
        ports.size + kafka.positions.size + neighbors.length > 0 ||
        !app ||
        "load" in app
      )
        continue;
      apps[i] = { ...app, load: true };
      summary.push([INPUT, `the records that ${name} writes`]);
    }
  }

  #adopt({ rules, notCovered }: Lesson): void {
    const { summary } = this.#draft;
    this.#draft.effects = rules;
    this.#draft.notCovered.push(...notCovered);
    for (const { input, when = {}, causes } of rules.flows) {
      const labels = Object.entries(when).map(([path, text]) => `${path}=${text}`);
      const subject = labels.length === 0 ? input : `${input} with ${labels.join(" and ")}`;
      if (Object.keys(causes).length > 0)
        summary.push(["Check", `${subject} must reach ${Object.keys(causes).join(", ")}`]);
    }
    for (const [name, topics] of Object.entries(rules.readers))
      summary.push(["Check", `${name} must read all of ${topics.join(", ")}`]);
  }
}
