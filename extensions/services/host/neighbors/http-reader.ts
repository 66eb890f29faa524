/**
 * An incremental HTTP/1.1 parser. Bodies may have a fixed length, be chunked, or end with the
 * connection. Bytes are passed as strings with one character per byte.
 */

export interface HttpHead {
  /** Set for a request. */
  readonly method: string;
  readonly url: string;
  /** The response status, or 0 for a request. */
  readonly status: number;
  readonly reason: string;
  /** `1.1` or `1.0`. */
  readonly version: string;
  /** Header names keep their original case. */
  readonly headers: readonly (readonly [name: string, value: string])[];
  /** True if the connection can be reused. */
  readonly keepAlive: boolean;
  /** True if a protocol upgrade is requested or accepted. */
  readonly upgrade: boolean;
}

export interface HttpListener {
  /**
   * Returns what follows the head: the declared `body`, `nothing` (as after a HEAD response), or an
   * `other` protocol.
   */
  head(head: HttpHead): "body" | "nothing" | "other";
  body(bytes: string): void;
  /** The message is complete. */
  end(): void;
}

/** Thrown for invalid HTTP. `code` matches Node's. */
export class HttpSyntaxError extends Error {
  readonly code: string;

  constructor(code: string, message: string) {
    super(`Parse Error: ${message}`);
    this.code = code;
  }
}

type State = "head" | "length" | "size" | "chunk" | "behind" | "trailers" | "rest" | "other";

const LARGEST_HEAD = 16_384;
const NO_BODY = new Set([204, 304]);

export class HttpReader {
  readonly #listener: HttpListener;
  readonly #readsResponses: boolean;
  #state: State = "head";
  #text = "";
  /** The bytes remaining in the current body or chunk. */
  #left = 0;
  #paused = false;

  constructor(listener: HttpListener, of: "requests" | "answers") {
    this.#listener = listener;
    this.#readsResponses = of === "answers";
  }

  /** Removes and returns the unparsed input, such as data after a protocol upgrade. */
  takeRest(): string {
    const text = this.#text;
    this.#text = "";
    return text;
  }

  /** True in the middle of a message. */
  get isWithin(): boolean {
    return this.#state !== "head" || this.#text !== "";
  }

  /** Stops parsing new messages until `resume`, so that requests are handled one at a time. */
  pause(): void {
    this.#paused = true;
  }

  resume(): void {
    this.#paused = false;
    this.push("");
  }

  /** Throws HttpSyntaxError. */
  push(text: string): void {
    this.#text += text;
    while (this.#step());
  }

  /** Called when the connection ends. Returns true if no message is left incomplete. */
  finish(): boolean {
    if (this.#state !== "rest") return !this.isWithin;
    this.#ended();
    return true;
  }

  /** Returns false if more input is needed. */
  #step(): boolean {
    switch (this.#state) {
      case "head":
        return !this.#paused && this.#head();
      case "length":
      case "chunk":
        return this.#part();
      case "size":
        return this.#size();
      case "behind":
        return this.#line() !== null && this.#to("size");
      case "trailers": {
        const line = this.#line();
        if (line === "") this.#ended();
        return line !== null;
      }
      case "rest":
        if (this.#text !== "") this.#listener.body(this.takeRest());
        return false;
      default:
        return false;
    }
  }

  #to(state: State): boolean {
    this.#state = state;
    return true;
  }

  #ended(): void {
    this.#state = "head";
    this.#listener.end();
  }

  #line(): string | null {
    const end = this.#text.indexOf("\n");
    if (end < 0) return null;
    const line = this.#text.slice(0, end).replace(/\r$/, "");
    this.#text = this.#text.slice(end + 1);
    return line;
  }

  #part(): boolean {
    if (this.#text === "") return false;
    const part = this.#text.slice(0, this.#left);
    this.#text = this.#text.slice(part.length);
    this.#left -= part.length;
    const isChunk = this.#state === "chunk";
    this.#listener.body(part);
    if (this.#left > 0) return false;
    if (isChunk) this.#state = "behind";
    else this.#ended();
    return true;
  }

  #size(): boolean {
    const line = this.#line();
    if (line === null) return false;
    const [, digits] = /^([0-9a-f]+)\s*(;.*)?$/i.exec(line) ?? [];
    if (digits === undefined) {
      throw new HttpSyntaxError("HPE_INVALID_CHUNK_SIZE", "Invalid character in chunk size");
    }
    this.#left = Number.parseInt(digits, 16);
    return this.#to(this.#left === 0 ? "trailers" : "chunk");
  }

  #head(): boolean {
    this.#text = this.#text.replace(/^[\r\n]+/, "");
    const end = /\r?\n\r?\n/.exec(this.#text);
    if (end === null) {
      if (this.#text.length > LARGEST_HEAD) {
        throw new HttpSyntaxError("HPE_HEADER_OVERFLOW", "Header overflow");
      }
      return false;
    }
    const head = headOf(this.#text.slice(0, end.index).split(/\r?\n/), this.#readsResponses);
    this.#text = this.#text.slice(end.index + end[0].length);
    const { status, headers } = head;
    const headerOf = (name: string) =>
      headers.find(([own]) => own.toLowerCase() === name)?.[1].toLowerCase();
    const chunked = headerOf("transfer-encoding")?.includes("chunked") === true;
    const length = Number(headerOf("content-length") ?? Number.NaN);
    const isFinal = status === 0 || status >= 200;
    const follows = this.#listener.head(head);
    if (follows === "other") return !this.#to("other");
    const hasBody = follows === "body" && isFinal && !NO_BODY.has(status);
    if (hasBody && chunked) return this.#to("size");
    if (hasBody && length > 0) {
      this.#left = length;
      return this.#to("length");
    }
    if (hasBody && this.#readsResponses && Number.isNaN(length)) return this.#to("rest");
    if (isFinal) this.#ended();
    return true;
  }
}

const REQUEST = /^([A-Z!#$%&'*+.^_`|~-]+) (\S+) HTTP\/(1\.[01])$/;
const STATUS_LINE = /^HTTP\/(1\.[01]) (\d{3}) ?(.*)$/;

function headOf([first = "", ...lines]: readonly string[], isResponse: boolean): HttpHead {
  const match = (isResponse ? STATUS_LINE : REQUEST).exec(first);
  if (match === null) {
    throw new HttpSyntaxError(
      isResponse ? "HPE_INVALID_CONSTANT" : "HPE_INVALID_METHOD",
      isResponse ? "Expected HTTP/" : "Invalid method encountered",
    );
  }
  const headers = lines.map((line): [string, string] => {
    const colon = line.indexOf(":");
    if (colon <= 0) {
      throw new HttpSyntaxError("HPE_INVALID_HEADER_TOKEN", "Invalid header token");
    }
    return [line.slice(0, colon), line.slice(colon + 1).trim()];
  });
  const [, one = "", two = "", three = ""] = match;
  const version = isResponse ? one : three;
  const connection = headers
    .filter(([name]) => name.toLowerCase() === "connection")
    .map(([, value]) => value.toLowerCase())
    .join(",");
  const wantsOther = connection.includes("upgrade");
  return {
    method: isResponse ? "" : one,
    url: isResponse ? "" : two,
    status: isResponse ? Number(two) : 0,
    reason: isResponse ? three : "",
    version,
    headers,
    keepAlive:
      version === "1.1" ? !connection.includes("close") : connection.includes("keep-alive"),
    upgrade: wantsOther || (!isResponse && one === "CONNECT"),
  };
}
