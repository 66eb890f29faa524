/** Lets a request use a field of an earlier response, as in `{{from login.token}}`. */
import { FROM_RESPONSE } from "../../../../src/scenario/applications/http-schema.ts";
import { partOf } from "../../../../src/workloads/template.ts";

interface Response {
  /** Null if there was none. */
  readonly status: number | null;
  readonly answer: string;
}

/** A request that has a name. */
export interface Source {
  readonly exchanges: readonly Response[];
  /** Its one response serves every request. Any other response is used once. */
  readonly once: boolean;
}

export const succeeded = ({ status }: Response): boolean => status !== null && status < 400;

function fieldOf({ answer }: Response, path: string): unknown {
  try {
    return partOf(JSON.parse(answer), path.split(".").slice(1));
  } catch {
    return path === "" ? answer : undefined;
  }
}

/** The responses that one of the scenario's requests draws on. */
export class EarlierResponses {
  readonly #sources: ReadonlyMap<string, Source>;
  readonly #used = new Set<Response>();
  /** Why the last template could not be filled, or null. */
  lack: string | null = null;

  constructor(sources: ReadonlyMap<string, Source>) {
    this.#sources = sources;
  }

  /** Returns null if a response that it needs has not arrived. */
  fill(template: string): string | null {
    const chosen: Response[] = [];
    const lacking: string[] = [];
    const text = template.replace(FROM_RESPONSE, (_, name: string, path: string) => {
      const { exchanges = [], once = false } = this.#sources.get(name) ?? {};
      const response = exchanges.find((one) => succeeded(one) && !this.#used.has(one));
      const value = response && fieldOf(response, path);
      if (response === undefined) lacking.push(`${name} got no successful response`);
      else if (value === undefined)
        lacking.push(`the response to ${name} has no field ${path.slice(1)}`);
      else if (!once) chosen.push(response);
      return JSON.stringify(String(value)).slice(1, -1);
    });
    this.lack = lacking[0] ?? null;
    if (this.lack !== null) return null;
    for (const response of chosen) this.#used.add(response);
    return text;
  }
}
