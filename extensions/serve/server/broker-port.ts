/** A broker's TCP port, which can be closed and opened again as the broker stops and starts. */
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";

/** The wait before trying again if another process has taken the port in the meantime. */
const RETRY_MS = 500;

export class BrokerPort {
  readonly #host: string;
  readonly #accept: (socket: Socket) => void;
  #number = 0;
  /** Null while the port is closed. */
  #server: Server | null = null;
  /** The latest attempt to open the port. It never rejects. */
  #opening: Promise<unknown> = Promise.resolve();
  #retryAt = 0;

  constructor(host: string, accept: (socket: Socket) => void) {
    this.#host = host;
    this.#accept = accept;
  }

  /** Starts listening and returns the port number. 0 picks a free one. Throws if it is in use. */
  open(port: number): Promise<number> {
    const server = createServer({ noDelay: true }, this.#accept);
    this.#server = server;
    const opened = this.#opening.then(
      () =>
        new Promise<number>((listening, failed) => {
          server.on("error", failed);
          server.listen(port, this.#host, () => {
            this.#number = (server.address() as AddressInfo).port;
            listening(this.#number);
          });
        }),
    );
    this.#opening = opened.catch(() => {
      if (this.#server === server) this.#server = null;
      this.#retryAt = Date.now() + RETRY_MS;
    });
    return opened;
  }

  /** Opens or closes the port unless it is already so. Existing connections are not affected. */
  setOpen(isOpen: boolean): void {
    if (isOpen === (this.#server !== null)) return;
    if (!isOpen) void this.close();
    else if (Date.now() >= this.#retryAt) void this.open(this.#number);
  }

  /** Resolves once the port is closed and all its connections have ended. */
  async close(): Promise<void> {
    const server = this.#server;
    this.#server = null;
    await this.#opening;
    if (server !== null) await new Promise((closed) => server.close(closed));
  }
}
