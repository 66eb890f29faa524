/** Finds the requests and records that a project's applications accept. */

import type { Flow } from "../../../src/scenario/applications/effects-schema.ts";
import type { HttpExchange } from "../../../src/trial/applications/records.ts";
import type { ApplicationActivity } from "../host/application-activity.ts";
import type { FullProbe } from "../scenarios/application-probe.ts";
import { requestAdvice, withCause } from "./advice.ts";
import type { ComposeService } from "./compose.ts";
import { type Draft, INPUT, RATE } from "./draft.ts";
import { type Json, objectOf, type ProjectFiles } from "./project-files.ts";
import { findRecordSamples, findSamples } from "./samples/find-samples.ts";
import type { Sample } from "./samples/sample.ts";
import { uniqueBodies, uniqueVersions } from "./samples/unique-ids.ts";

export interface LoadContext {
  readonly files: ProjectFiles;
  readonly compose: readonly ComposeService[];
  /** Returns the folder with an application's build file. */
  readonly folderOf: (name: string) => string;
  readonly draft: Draft;
  /** Runs the draft without faults, with these fields replaced. */
  readonly probe: (what: string, fields: Json) => FullProbe;
}

interface Candidate {
  /** The sample that this is a version of. */
  readonly original: Sample;
  readonly request: Json;
}

const MAX_REQUESTS = 3;
export const ASK_FOR_SAMPLE =
  'add one to trial.yaml, as in http: { requests: [{ post: /orders, body: { id: "{{id}}" } }] }';
/** Enough examples of each candidate to learn from. */
const TRYOUT = { duration: "8s" };

export function requestOf(
  { method, path, headers, body }: Sample,
  to: string | undefined,
  port: number | undefined,
): Json {
  const hasHeaders = Object.keys(headers).length > 0;
  return {
    [method]: path,
    to,
    port,
    headers: hasHeaders ? headers : undefined,
    body: body || undefined,
    rate: 1,
  };
}

/** A sample goes to the module that it was found in or whose port it names, or else to every server. */
function candidatesOf(
  sample: Sample,
  { compose, folderOf }: LoadContext,
  applications: readonly ApplicationActivity[],
): Candidate[] {
  const servers = applications.filter(({ ports }) => ports.size > 0);
  const published = compose.find(({ ports }) => ports.has(sample.port ?? 0));
  const port = published?.ports.get(sample.port ?? 0) ?? sample.port ?? 0;
  const listening = servers.filter(({ ports }) => ports.has(port) || ports.has(sample.port ?? 0));
  const owners = servers.filter(({ name }) => sample.source.startsWith(`${folderOf(name)}/`));
  const targets = [listening, owners, servers].find((some) => some.length > 0) ?? [];
  return targets.flatMap(({ name, ports }) => {
    const own = ports.size === 1 ? undefined : ports.has(port) ? port : [...ports][0];
    return uniqueVersions(sample).map((version) => ({
      original: sample,
      request: requestOf(version, name, own),
    }));
  });
}

const succeeded = ({ status }: HttpExchange): boolean => status !== null && status < 300;
const reachesKafka = (flow: Flow | undefined): boolean =>
  Object.keys(flow?.causes ?? {}).some((place) => place.startsWith("topic "));

/** Keeps the version of each route that always succeeds and has the most effects. */
function bestOf(candidates: readonly Candidate[], { requests, lesson }: FullProbe): Candidate[] {
  const scored = candidates.flatMap((candidate, i) => {
    const { place, exchanges = [] } = requests[i] ?? {};
    const flow = lesson?.rules.flows.find(({ input }) => input === place);
    const score = reachesKafka(flow) ? Object.keys(flow?.causes ?? {}).length : 0;
    return exchanges.length > 0 && exchanges.every(succeeded) ? [{ candidate, score }] : [];
  });
  const useful = scored.some(({ score }) => score > 0)
    ? scored.filter(({ score }) => score > 0)
    : scored;
  const ranked = useful.sort((a, b) => b.score - a.score).map(({ candidate }) => candidate);
  const routeOf = ({ original, request }: Candidate): string =>
    `${request["to"]} ${original.method} ${original.path.replace(/\?.*/, "")}`;
  return ranked
    .filter((one, i) => ranked.findIndex((other) => routeOf(other) === routeOf(one)) === i)
    .slice(0, MAX_REQUESTS);
}

/** A status other than 404 means that the route exists, so that response is the most useful one. */
function failureOf(
  candidates: readonly Candidate[],
  { requests, applications }: FullProbe,
): string {
  const crashed = applications.find(({ failure }) => failure !== null);
  if (crashed !== undefined)
    return `${withCause(`${crashed.name} fails with ${crashed.failure}`, crashed)}; ${ASK_FOR_SAMPLE}`;
  const failed = requests.flatMap(({ exchanges }, i) =>
    exchanges
      .filter((one) => !succeeded(one))
      .map((one) => ({ ...one, request: candidates[i]?.request ?? {} })),
  );
  const last = failed.find(({ status }) => status !== null && status !== 404) ?? failed[0];
  if (last === undefined) return `none was sent; ${ASK_FOR_SAMPLE}`;
  const { method, path, status, error, answer, request } = last;
  const got = status === null ? error : `${status} ${answer.replace(/\s+/g, " ").slice(0, 200)}`;
  const server = applications.find(({ name }) => name === request["to"]);
  const thrown = (status ?? 0) >= 500 ? server?.instances[0]?.lastException : null;
  return `${method} ${path} got ${got}${thrown ? `, and the service printed ${thrown}` : ""}. ${requestAdvice(request, status)}`;
}

export interface InferredRequests {
  readonly probe: FullProbe | null;
  /** Why there are none, or null. */
  readonly lack: string | null;
}

/** Adds the requests that succeed to the draft. */
export function inferRequests(
  context: LoadContext,
  applications: readonly ApplicationActivity[],
): InferredRequests {
  const { files, folderOf, draft } = context;
  const server = applications.find(({ ports }) => ports.size > 0);
  if (server === undefined) return { probe: null, lack: null };
  const samples = findSamples(
    files,
    applications.map(({ name }) => folderOf(name)),
  );
  const candidates = samples.flatMap((sample) => candidatesOf(sample, context, applications));
  if (candidates.length === 0)
    return {
      probe: null,
      lack: `${server.name} waits for HTTP requests, and the project has no sample: ${ASK_FOR_SAMPLE}`,
    };
  const attempt = (some: readonly Candidate[]): FullProbe => {
    const http = {
      ...objectOf(draft.saved["http"]),
      requests: some.map(({ request }) => request),
      schemaRegistry: draft.schemaRegistry,
    };
    return context.probe(`trying ${some.length} ${some.length === 1 ? "request" : "requests"}`, {
      ...TRYOUT,
      http,
    });
  };
  let tried = candidates;
  let probe = attempt(tried);
  let best = bestOf(candidates, probe);
  // A wrong guess can crash a consumer, and so spoil the others.
  const written = candidates.filter(
    ({ original }) => !/\.(java|kt|py|go|[cm]?[jt]s)$/.test(original.source),
  );
  if (
    probe.applications.some(({ failure }) => failure !== null) &&
    written.length > 0 &&
    written.length < candidates.length
  ) {
    tried = written;
    probe = attempt(tried);
    best = bestOf(written, probe);
  }
  if (best.length === 0)
    return { probe, lack: `no sample request succeeds: ${failureOf(tried, probe)}` };
  draft.requests = best.map(({ request }) => ({ ...request, rate: RATE }));
  for (const { original, request } of best) {
    draft.summary.push([
      INPUT,
      `${original.method.toUpperCase()} ${original.path} to ${request["to"]}, from ${original.source}`,
    ]);
  }
  return { probe, lack: null };
}

const ONLY_AN_ID = '{"id":"{{id}}"}';

/** Its records follow a sample in the project, if there is one. */
export function producerFor(files: ProjectFiles, topic: string): Json {
  const [sample] = findRecordSamples(files, topic).flatMap((text) => uniqueBodies(text, topic));
  return { topics: [topic], rate: RATE, key: "{{id}}", value: sample ?? ONLY_AN_ID };
}

/** Adds a producer for each topic that applications read and none writes. Returns false if there is none. */
export function inferProducers(
  { files, draft }: LoadContext,
  applications: readonly ApplicationActivity[],
): boolean {
  const written = new Set(applications.flatMap(({ kafka }) => [...kafka.written]));
  const isFed = ({ topicsRead, ports }: ApplicationActivity): boolean =>
    topicsRead.some((topic) => written.has(topic)) || (ports.size > 0 && draft.requests.length > 0);
  // An application that has some input may also read topics that are used only after failures.
  const topics = [
    ...new Set(applications.filter((one) => !isFed(one)).flatMap(({ topicsRead }) => topicsRead)),
  ].filter((topic) => !/[._-](dlt|dlq|retry(-\d+)?|reply|changelog|repartition)$/i.test(topic));
  draft.producers = topics.map((topic) => {
    const producer = producerFor(files, topic);
    const origin =
      producer["value"] === ONLY_AN_ID ? "with only an ID" : "from a sample in the project";
    draft.summary.push([INPUT, `records for ${topic}, ${origin}`]);
    draft.addTopic(topic);
    return producer;
  });
  return topics.length > 0;
}
