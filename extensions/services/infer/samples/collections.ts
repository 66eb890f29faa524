/** Reads the requests of `.http` files and Postman collections. */
import { listOf, objectOf } from "../project-files.ts";
import { expanded, headerOf, type Sample, sampleOf } from "./sample.ts";

const REQUEST_LINE = /^(GET|POST|PUT|PATCH) +(\S.*?)(?: +HTTP\/[\d.]+)? *$/m;

/** `environment` has the variables of its environment files, and `read` returns a file that it names. */
export function httpFileSamples(
  text: string,
  source: string,
  environment: ReadonlyMap<string, string>,
  read: (path: string) => string,
): Sample[] {
  const variables = new Map(environment);
  for (const [, name = "", value = ""] of text.matchAll(/^@([\w.-]+) *= *(.*)/gm)) {
    variables.set(name, expanded(value.trim(), variables));
  }
  return text.split(/^###.*/m).flatMap((block) => {
    // Comments and response handlers are not sent.
    const written = block
      .replace(/^> *\{%[\s\S]*|^(#|\/\/|>>?!? |<> ).*\n?/gm, "")
      .replace(/^<@? +(\S+) *$/gm, (_, path: string) => read(path));
    const sent = expanded(written, variables);
    const line = REQUEST_LINE.exec(sent);
    if (line === null) return [];
    const [head = "", body = ""] = sent.slice(line.index + line[0].length).split(/\n *\n(.*)/s);
    const headers = head
      .split("\n")
      .filter((one) => one.includes(":"))
      .map(headerOf);
    return sampleOf({ method: line[1] as string, url: line[2] as string, headers, body }, source);
  });
}

export function postmanSamples(collection: unknown, source: string): Sample[] {
  const pairsOf = (list: unknown): [string, string][] =>
    listOf(list)
      .map(objectOf)
      .filter(({ disabled }) => disabled !== true)
      .map(({ key, value }) => [String(key), String(value)]);
  const variables = new Map(pairsOf(objectOf(collection)["variable"]));
  const samplesOf = (item: unknown): Sample[] => {
    const { item: children, request } = objectOf(item);
    if (request === undefined) return listOf(children).flatMap(samplesOf);
    const { method = "GET", url, header, body } = objectOf(request);
    return sampleOf(
      {
        method: String(method),
        url: expanded(String(objectOf(url)["raw"] ?? url), variables),
        headers: pairsOf(header).map(([name, value]) => [name, expanded(value, variables)]),
        body: expanded(String(objectOf(body)["raw"] ?? ""), variables),
      },
      source,
    );
  };
  return samplesOf(collection);
}
