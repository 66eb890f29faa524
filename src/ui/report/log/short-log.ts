/**
 * The short log, which prints one aligned line per state transition: the time, the node, a mark,
 * one column per server, and a description.
 */
import type { Observation, World } from "../../../sim/index.ts";
import { Board } from "./board.ts";
import { MARKS, transitionOf } from "./transition.ts";

const BROKER_WIDTH = 12;
const LEGEND_WIDTH = 26;

/** A trial and the phases that it has finished, in order. The log prints a separator after each. */
export interface Phased {
  readonly world: World;
  readonly phases: readonly { readonly name: string }[];
}

export class ShortLog {
  readonly #trial: Phased;
  readonly #board: Board;
  readonly #write: (line: string) => void;
  #phases = 0;

  /** Subscribes to the trial's observations. Call this before any node starts. */
  constructor(trial: Phased, write: (line: string) => void) {
    this.#trial = trial;
    this.#board = new Board(trial.world);
    this.#write = write;
    const metadataServers = this.#board.metadataServers[0]?.group === "controller" ? "ctl" : "zk";
    for (const line of legend(metadataServers)) write(line);
    write(this.#header());
    trial.world.observers.onAny((observation, node, at) => this.#observe(observation, node, at));
  }

  /** Wide enough for a name such as `zk1` or `ctl1`. */
  get #metadataServerWidth(): number {
    return 1 + Math.max(0, ...this.#board.metadataServers.map(({ name }) => name.length));
  }

  /** Application names can be longer than server names. */
  get #nameWidth(): number {
    const { world } = this.#trial;
    const own = ["application", "load", "service"].flatMap((group) =>
      world.nodesOf(group).map(({ name }) => name.length),
    );
    return Math.max(5, ...own);
  }

  #header(): string {
    const { metadataServers, brokers } = this.#board;
    const zk = metadataServers.map(({ name }) => name.padEnd(this.#metadataServerWidth)).join("");
    const b = brokers.map(({ name }) => name.padEnd(BROKER_WIDTH)).join("");
    const node = "node".padEnd(this.#nameWidth);
    return `${"seconds".padStart(11)} ${node}   ${zk}| ${b}|`;
  }

  #observe(observation: Observation, node: number, at: number): void {
    const board = this.#board;
    const transition = transitionOf(observation, board);
    board.update(observation, node, at);
    if (transition === null) return;
    this.#phaseLines();
    const { mark, description, partition } = transition;
    let cells = "";
    for (const server of board.metadataServers) {
      cells += board.metadataServerCell(server).padEnd(this.#metadataServerWidth);
    }
    cells += "| ";
    for (const server of board.brokers) {
      cells += board.brokerCell(server, partition).padEnd(BROKER_WIDTH);
    }
    const name = this.#trial.world.node(node).name.padEnd(this.#nameWidth);
    this.#write(`${logTime(at)} ${name} ${mark} ${cells}| ${description}`);
  }

  #phaseLines(): void {
    const { phases } = this.#trial;
    while (this.#phases < phases.length) {
      const { name } = phases[this.#phases++] as { readonly name: string };
      this.#write(`${" ".repeat(12)}---- ${name} ends ----`);
    }
  }
}

/** Formats right-aligned seconds with six decimals, such as `12.482031`. */
export function logTime(at: number): string {
  const whole = Math.floor(at / 1_000_000);
  const fraction = String(at - whole * 1_000_000).padStart(6, "0");
  return `${String(whole).padStart(4)}.${fraction}`;
}

/** Explains the marks and cells. The argument is the prefix of the metadata servers' columns. */
export function legend(metadataServers: "zk" | "ctl" = "zk"): string[] {
  const lines = ["marks"];
  const texts = MARKS.map(([mark, description]) => `${mark}  ${description}`);
  for (let i = 0; i < texts.length; i += 3) {
    lines.push(
      `  ${texts
        .slice(i, i + 3)
        .map((text) => text.padEnd(LEGEND_WIDTH))
        .join("")
        .trimEnd()}`,
    );
  }
  lines.push(
    `${metadataServers.padEnd(5)} ?  looking   \\  following   /3  leading epoch 3`,
    "      #  down      X  no power    =   paused",
    ...(metadataServers === "ctl" ? ["      .  following without a vote"] : []),
    "b     ~  not registered   .  registered   *  controller   .2  leads 2 partitions",
    "      in lines about one partition:",
    "      ./17:15  its leader (\\ a follower), log end 17, high watermark 15",
  );
  return lines;
}
