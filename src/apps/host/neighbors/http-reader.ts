/**
 * HTTP/1.1 as it comes over a connection, piece by piece: heads, bodies of a known length, in chunks, or
 * up to the end of the connection. Bytes are text with a unit for each.
 */

export interface HttpHead {
  /** Of a request. */
  readonly method: string;
  readonly url: string;
  /** Of an answer; 0 otherwise. */
  readonly status: number;
  readonly reason: string;
  /** `1.1` or `1.0`. */
  readonly version: string;
  /** Names as they came. */
  readonly headers: readonly (readonly [name: string, value: string])[];
  /** The connection may be used again afterwards. */
  readonly keepAlive: boolean;
  /** Another protocol is asked for, or agreed on. */
  readonly upgrade: boolean;
}

export interface HttpListener {
  /**
   * What follows: the `body` that the head tells of, `nothing` whatever it says, as behind an answer to HEAD,
   * or an `other` protocol.
   */
  head(head: HttpHead): "body" | "nothing" | "other";
  body(bytes: string): void;
  /** The message is complete. */
  end(): void;
}

/** What came is no HTTP. `code` is as Node has it. */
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
  readonly #answers: boolean;
  #state: State = "head";
  #text = "";
  /** Bytes of the body or chunk that are to come. */
  #left = 0;
  #paused = false;

  constructor(listener: HttpListener, of: "requests" | "answers") {
    this.#listener = listener;
    this.#answers = of === "answers";
  }

  /** What came behind a head that changes the protocol, or was not read yet. */
  takeRest(): string {
    const text = this.#text;
    this.#text = "";
    return text;
  }

  /** In the middle of a message. */
  get isWithin(): boolean {
    return this.#state !== "head" || this.#text !== "";
  }

  /** No further head is read before `resume`: one request after the other. */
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

  /** The connection has ended: true when the message that was under way is complete by that. */
  finish(): boolean {
    if (this.#state !== "rest") return !this.isWithin;
    this.#ended();
    return true;
  }

  /** False when more has to come first. */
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
    const head = headOf(this.#text.slice(0, end.index).split(/\r?\n/), this.#answers);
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
    if (hasBody && this.#answers && Number.isNaN(length)) return this.#to("rest");
    if (isFinal) this.#ended();
    return true;
  }
}

const REQUEST = /^([A-Z!#$%&'*+.^_`|~-]+) (\S+) HTTP\/(1\.[01])$/;
const ANSWER = /^HTTP\/(1\.[01]) (\d{3}) ?(.*)$/;

function headOf([first = "", ...lines]: readonly string[], isAnswer: boolean): HttpHead {
  const match = (isAnswer ? ANSWER : REQUEST).exec(first);
  if (match === null) {
    throw new HttpSyntaxError(
      isAnswer ? "HPE_INVALID_CONSTANT" : "HPE_INVALID_METHOD",
      isAnswer ? "Expected HTTP/" : "Invalid method encountered",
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
  const version = isAnswer ? one : three;
  const connection = headers
    .filter(([name]) => name.toLowerCase() === "connection")
    .map(([, value]) => value.toLowerCase())
    .join(",");
  const wantsOther = connection.includes("upgrade");
  return {
    method: isAnswer ? "" : one,
    url: isAnswer ? "" : two,
    status: isAnswer ? Number(two) : 0,
    reason: isAnswer ? three : "",
    version,
    headers,
    keepAlive:
      version === "1.1" ? !connection.includes("close") : connection.includes("keep-alive"),
    upgrade: wantsOther || (!isAnswer && one === "CONNECT"),
  };
}
