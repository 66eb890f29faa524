/** Turns a service's errors and responses into the line that the scenario lacks. */
import { stringify } from "yaml";
import { isInContainer } from "../../runtime/platform.ts";
import type { ApplicationActivity } from "../host/application-activity.ts";
import { missingNeighbor } from "../host/missing-neighbors.ts";
import { type Json, objectOf } from "./project-files.ts";

const remedies = (): readonly (readonly [RegExp, string])[] => [
  [
    /ModuleNotFoundError/,
    // The container has advice of its own.
    isInContainer()
      ? ""
      : ". Install the project's requirements in .venv, and start its command with .venv/bin/python",
  ],
  [
    /unknown.?topic.?or.?part/i,
    ". If it uses a topic that nothing creates, add that to trial.yaml: topics: [{ name: ... }]",
  ],
];

/** The failed command, a heading and the first error. */
const BUILD_LINES = 3;

/** A value as one line of YAML. */
export function inline(value: unknown): string {
  const options = {
    collectionStyle: "flow",
    lineWidth: 0,
    blockQuote: false,
    doubleQuotedAsJSON: true,
  } as const;
  const text = stringify(JSON.parse(JSON.stringify(value)), options).trim();
  return text.includes("\n") ? JSON.stringify(value) : text;
}

/** `request` is the entry that was rejected with `status`. */
export function requestAdvice(request: Json, status: number | null): string {
  const { headers } = request;
  const token = { Authorization: "Bearer {{secret .env#TOKEN}}" };
  const better = {
    ...request,
    ...((status === 401 || status === 403) && { headers: { ...objectOf(headers), ...token } }),
  };
  const remedy =
    (status ?? 0) >= 500
      ? "If the request is valid, that is a bug in the service. Otherwise correct it"
      : "Correct this request";
  return `${remedy}, and put it in trial.yaml: http: { requests: [${inline(better)}] }`;
}

export function recordAdvice(producers: readonly Json[]): string {
  return `if the generated records are the cause, give them the fields that the application expects: producers: ${inline(producers)}`;
}

/** `failure` is a sentence about the application that should have written the records. */
export function producerAdvice(failure: string, producers: readonly Json[]): string {
  return `${failure}. To test the rest with generated records, add to trial.yaml: producers: ${inline(producers)}`;
}

/** Cuts a build's output down to its first lines, with paths relative to the project. */
export function firstErrors(output: string, root: string): string {
  const lines = output.replaceAll(`${root}/`, "").split("\n");
  return [...lines.slice(0, BUILD_LINES), ...(lines.length > BUILD_LINES ? ["..."] : [])].join(
    "\n",
  );
}

/** One sentence for each address where an application found nothing. */
export function neighborAdvice(applications: readonly ApplicationActivity[]): string[] {
  return applications.flatMap(({ name, refused }) =>
    refused
      .filter(({ port }) => !applications.some(({ ports }) => ports.has(port)))
      .flatMap((address) => missingNeighbor([address]) ?? [])
      .map((sentence) => `${name} needs another server: ${sentence}`),
  );
}

/** Adds the file and line of the application's failure, and the remedy for a missing Python package or topic. */
export function withCause(sentence: string, application: ApplicationActivity | undefined): string {
  const place = application?.instances.find(({ failedAt }) => failedAt !== null)?.failedAt;
  const [, remedy = ""] = remedies().find(([symptom]) => symptom.test(sentence)) ?? [];
  return `${sentence}${place ? ` (at ${place})` : ""}${remedy}`;
}
