/**
 * A program for Node in a small world of its own, outside of all trials: an engine that starts with
 * promises and files, and from then on answers at once. What it sees of time and chance is the trial's.
 */
import { type Micros, type RandomStream, SECOND, type SimNode, World } from "../../sim/index.ts";
import type { ApplicationHost } from "../host/application-runtime.ts";
import { live } from "../node/application.ts";
import { writeText } from "../node/source.ts";

/** A start that takes longer, in virtual time, waits for something that never comes. */
const LONGEST_START = 600 * SECOND;

/** Between two looks at the clock. */
const LOOK = 2;

/** What counts for the engine while it works. */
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

  /** Runs `text`, which sets `globalThis.ready` to what is to be there, or `globalThis.failure`. */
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
          brokers: [],
          connect: () => null,
          listen: () => null,
          print: (line) => void this.#printed.push(line),
          asserted: () => undefined,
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
    // Whoever has the stream of this world draws from the trial's.
    Object.defineProperties(context.random, {
      below: { value: (bound: number) => present().below(bound) },
      bits: { value: () => present().bits() },
    });
    const settled = () => "ready" in global || "failure" in global || ended !== "";
    this.#world.runUntilCondition(settled, LONGEST_START);
    this.#global = global;
    this.#now = this.#world.now;
    // Who looks at the clock again and again waits for something: that takes time.
    Object.defineProperty(this.#world, "now", { get: () => (this.#now += LOOK) });
    if ("ready" in global) return;
    const why = (global["failure"] as Error | undefined)?.stack ?? ended;
    throw new Error(
      `${name} does not start: ${why || "it waits"}\n${this.#printed.slice(-5).join("\n")}`,
    );
  }

  /** A global of its realm. */
  valueOf(name: string): unknown {
    return this.#global[name];
  }

  /** Chance, as long as it works. */
  fill(bytes: Uint8Array): void {
    for (let i = 0; i < bytes.length; i++) bytes[i] = this.#random.below(256);
  }

  /** The engine works, at once; `present` is what it sees. `took`: what passed for it. */
  within<T>({ now, random }: Present, work: () => T): { readonly value: T; readonly took: Micros } {
    this.#now = now;
    this.#random = random;
    const value = work();
    return { value, took: this.#now - now };
  }
}
