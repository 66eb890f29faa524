/**
 * Hosts a database engine in a private world that is shared between trials. The engine starts
 * asynchronously and is then called synchronously, with the calling trial's time and randomness.
 */
import {
  type Micros,
  type RandomStream,
  SECOND,
  type SimNode,
  World,
} from "../../../../src/sim/index.ts";
import type { ApplicationHost } from "../../host/application-runtime.ts";
import { live } from "../../node/application.ts";
import { writeText } from "../../node/source.ts";

/** A start that takes longer than this in virtual time is considered stuck. */
const LONGEST_START = 600 * SECOND;

/** The time that passes per clock read. */
const LOOK = 2;

/** The time and randomness that the engine sees during a call. */
export interface Present {
  readonly now: Micros;
  readonly random: RandomStream;
}

export class Capsule {
  readonly #world: World;
  readonly #node: SimNode;
  readonly #global: { readonly [name: string]: unknown };
  readonly #printed: string[] = [];
  #random: RandomStream;
  #now: Micros = 0;

  /** Runs `text`, which must set either `globalThis.ready` or `globalThis.failure`. */
  constructor(name: string, text: string, env: { readonly [name: string]: string } = {}) {
    this.#world = new World({ seed: name, limits: { maxEvents: Number.MAX_SAFE_INTEGER } });
    const path = `${process.cwd()}/${name}.cjs`;
    writeText(path, text);
    let global: { readonly [name: string]: unknown } = {};
    let ended = "";
    this.#node = this.#world.addNode({
      name,
      group: "service",
      factory: (context) => {
        const host: ApplicationHost = {
          context,
          name,
          module: path,
          env,
          args: [],
          // Trials with either view share this engine.
          seesRealHost: true,
          brokers: [],
          connect: () => null,
          listen: () => null,
          print: (line) => void this.#printed.push(line),
          asserted: () => undefined,
          inconclusive: () => undefined,
          exit: (code, reason) => {
            ended = reason ?? `exit code ${code}`;
          },
        };
        const life = live(host);
        global = life.global;
        return life;
      },
    });
    this.#world.start(this.#node);
    const context = this.#node.context as NonNullable<SimNode["context"]>;
    this.#random = this.#world.random.stream("present");
    const present = () => this.#random;
    // Redirect this world's random stream to the calling trial's.
    Object.defineProperties(context.random, {
      below: { value: (bound: number) => present().below(bound) },
      bits: { value: () => present().bits() },
    });
    const settled = () => "ready" in global || "failure" in global || ended !== "";
    this.#world.runUntilCondition(settled, LONGEST_START);
    this.#global = global;
    this.#now = this.#world.now;
    // Each clock read advances time, so that busy waits end.
    Object.defineProperty(this.#world, "now", { get: () => (this.#now += LOOK) });
    if ("ready" in global) return;
    const why = (global["failure"] as Error | undefined)?.stack ?? ended;
    throw new Error(
      `${name} failed to start: ${why || "it is still waiting"}\n${this.#printed.slice(-5).join("\n")}`,
    );
  }

  /** Returns a global from the engine's realm. */
  valueOf(name: string): unknown {
    return this.#global[name];
  }

  /** Fills a buffer from the current random stream. */
  fill(bytes: Uint8Array): void {
    for (let i = 0; i < bytes.length; i++) bytes[i] = this.#random.below(256);
  }

  /** Runs `work` with the given time and randomness. `took` is the virtual time that it used. */
  within<T>({ now, random }: Present, work: () => T): { readonly value: T; readonly took: Micros } {
    this.#now = now;
    this.#random = random;
    const value = work();
    return { value, took: this.#now - now };
  }
}
