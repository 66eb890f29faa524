/** A sample HTTP request that was found in a project. */
import { METHODS } from "../../../../src/scenario/applications/http-schema.ts";

export interface Sample {
  readonly method: (typeof METHODS)[number];
  /** With its query. */
  readonly path: string;
  /** Null if the sample names none. */
  readonly port: number | null;
  readonly headers: { readonly [name: string]: string };
  readonly body: string;
  /** The file that it came from. */
  readonly source: string;
}

/** The HTTP client sets these itself. */
const TRANSPORT_HEADERS =
  /^(host|connection|content-length|accept-encoding|user-agent|postman-token)$/i;
/** The scheme and host, or a variable that stands for them. */
const ORIGIN = /^(?:https?:\/\/)?[^/?]*?(?::(\d+))?(?=[/?]|$)/;

interface Written {
  readonly method: string;
  readonly url: string;
  readonly headers?: Iterable<readonly [string, string]>;
  readonly body?: string;
}

/** Returns no sample for a request that cannot be an input. */
export function sampleOf(
  { method, url, headers = [], body = "" }: Written,
  source: string,
): Sample[] {
  const known = METHODS.find((one) => one === method.toLowerCase());
  if (known === undefined || known === "delete") return [];
  const [origin = "", port] = ORIGIN.exec(url.trim()) ?? [];
  const path = url.trim().slice(origin.length).replace(/^\/?/, "/").replaceAll(" ", "%20");
  const kept = [...headers].filter(([name]) => !TRANSPORT_HEADERS.test(name));
  return [
    {
      method: known,
      path,
      port: port === undefined ? null : Number(port),
      headers: Object.fromEntries(kept),
      body: body.trim(),
      source,
    },
  ];
}

/** Splits `Name: value`. */
export function headerOf(line: string): [string, string] {
  const [name = "", value = ""] = line.split(/:(.*)/s);
  return [name.trim(), value.trim()];
}

/** Expands the `{{variables}}` of Postman and of `.http` files. */
export function expanded(text: string, variables: ReadonlyMap<string, string>): string {
  return text.replace(/\{\{\s*([^{}\s]+)([^{}]*)\}\}/g, (_, name: string, rest: string) => {
    if (name === "$dotenv") return variables.get(rest.trim()) ?? rest.trim();
    if (/^\$.*(uuid|guid)$/i.test(name)) return "{{uuid}}";
    if (/^\$.*(int|integer|timestamp)$/i.test(name)) return "{{integer}}";
    return name.startsWith("$") ? "{{id}}" : (variables.get(name) ?? name);
  });
}
