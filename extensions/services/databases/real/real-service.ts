/** A service that runs an installed database server in lockstep with the simulation. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Flow, type Process, SECOND, type World } from "../../../../src/sim/index.ts";
import { NativeDisk } from "../../../runtime/native/native-disk.ts";
import { NativeProcess } from "../../../runtime/native/native-process.ts";
import { temporaryFolder } from "../../../runtime/temporary-folder.ts";
import type { ServiceData, ServiceHost } from "../../host/neighbors/service-host.ts";
import { Channel, ConnectionClosed } from "./channel.ts";
import { type Gateway, type ServerKind, type ServerSetup, SetupError } from "./server-kind.ts";
import { copyFolder, reasonIn, templateOf } from "./template.ts";

/** The address from which the server sees every client connect. */
const CLIENT_ADDRESS = "10.0.0.2";
/** How long the supervisor waits before it kills a server after SIGTERM, and before it restarts one. */
const GRACE = 10 * SECOND;
const RESTART_DELAY = SECOND;
/** A marker on the simulated disk. It is missing until the init scripts have run, and after a wipe. */
const INITIALIZED = "initialized";

export class RealService implements ServiceData {
  readonly disk: NativeDisk;
  readonly #kind: ServerKind;
  readonly #setup: ServerSetup;
  readonly #template: string | null | SetupError;
  readonly #opened: string[] = [];

  /** The template is built here, because the trial's watchdog would not allow the time for it later. */
  constructor(kind: ServerKind, setup: ServerSetup, world: World) {
    this.#kind = kind;
    this.#setup = setup;
    try {
      this.#template = templateOf(kind, setup);
    } catch (error) {
      if (!(error instanceof SetupError)) throw error;
      this.#template = error;
    }
    const folder = temporaryFolder("service");
    world.whenClosed(folder.remove);
    this.disk = new NativeDisk(folder.path);
  }

  get isReady(): boolean {
    return this.disk.exists(INITIALIZED);
  }

  launch(host: ServiceHost): Process {
    if (this.#template instanceof SetupError) {
      host.failed(this.#template.message);
      return {};
    }
    if (!this.isReady) this.#install(this.#template);
    const { context } = host;
    const { port } = host;
    let isStopping = false;
    const connect = (from: string) => new Channel((peer) => server.connect(port, from, peer));
    const running = {
      host,
      context,
      connectLocally: () => connect("127.0.0.1"),
      connectAsClient: () => connect(CLIENT_ADDRESS),
    };
    const server: NativeProcess = new NativeProcess({
      ...this.#kind.program(this.#setup),
      context,
      disk: this.disk,
      listening: (opened) => {
        if (opened !== port) return;
        const gateway = this.#kind.gateway(this.#setup, running, this.#opened);
        context.spawn("open", this.#open(host, gateway));
      },
      exited: (code) => {
        if (isStopping) context.exit();
        else this.#exited(host, code, server.output);
      },
      failed: (why) => host.inconclusive(`${context.name} cannot be simulated: ${why}`),
    });
    return {
      shutdown: () => {
        isStopping = true;
        server.shutdown(this.#kind.stopSignal);
        context.after(GRACE, () => context.exit());
      },
      ended: () => server.ended(),
    };
  }

  #install(template: string | null): void {
    const { disk } = this;
    disk.wipe();
    this.#opened.length = 0;
    if (template !== null) copyFolder(template, disk.files);
    for (const [name, text] of Object.entries(this.#kind.files?.(this.#setup) ?? {})) {
      writeFileSync(join(disk.files, name), text, { mode: 0o600 });
    }
  }

  /** A new server accepts clients only after its init scripts, as in the official container images. */
  *#open(host: ServiceHost, gateway: Gateway): Flow<void> {
    try {
      if (!this.isReady) yield* gateway.initialize();
    } catch (error) {
      if (!(error instanceof SetupError || error instanceof ConnectionClosed)) throw error;
      host.failed(error.message);
      return;
    }
    this.disk.cell(INITIALIZED);
    if (gateway.rows !== undefined) host.offerRows(gateway.rows.bind(gateway));
    if (gateway.keys !== undefined) host.offerKeys(gateway.keys.bind(gateway));
    if (gateway.advanceSequences !== undefined)
      host.offerSequences(gateway.advanceSequences.bind(gateway));
    host.listen((socket, from) => {
      const client = new Channel(() => socket);
      // The flow must not run before the network knows the connection's handler.
      host.context.after(0, () => host.context.spawn("serve", serve(host, gateway, client, from)));
      return client;
    });
  }

  /** Without a disk fault, a server has no reason to fail, and the cause may be the simulation itself. */
  #exited(host: ServiceHost, code: number, output: string): void {
    const { context } = host;
    if (!this.isReady) host.failed(reasonIn(output));
    else if (code !== 0 && !this.disk.hasMisbehaved) {
      host.inconclusive(`${context.name} exited with code ${code}: ${reasonIn(output)}`);
    } else {
      host.print(`exited with code ${code}`);
      const world = context.kernel as World;
      const node = world.node(context.node);
      context.exit();
      world.at(world.now + RESTART_DELAY, () => {
        if (node.powered) world.start(node);
      });
    }
  }
}

function* serve(host: ServiceHost, gateway: Gateway, client: Channel, from: string): Flow<void> {
  try {
    yield* gateway.serve(client, from);
  } catch (error) {
    if (!(error instanceof SetupError || error instanceof ConnectionClosed)) throw error;
    if (error instanceof SetupError) host.print(`could not admit ${from}: ${error.message}`);
    client.close();
  }
}
