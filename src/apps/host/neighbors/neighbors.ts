/** What is beside the applications of a trial: databases, the world outside, and who asks by HTTP. */

import type { Cluster } from "../../../cluster/cluster.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import type { SimNode } from "../../../sim/index.ts";
import type { ApplicationRuntime } from "../application-runtime.ts";
import type { Addresses } from "./addresses.ts";
import { type HttpExchange, HttpLoad } from "./http-load.ts";
import { HttpOutside, type OutsideCall } from "./http-outside.ts";
import { Services } from "./services.ts";

/** What went over HTTP between applications and the world outside. */
export interface HttpSeen {
  readonly requests: readonly HttpExchange[];
  readonly calls: readonly OutsideCall[];
}

interface Parts {
  readonly cluster: Cluster;
  readonly scenario: Scenario;
  readonly runtime: ApplicationRuntime;
  readonly addresses: Addresses;
  readonly stuck: (why: string) => void;
  /** Name of the application that is asked when nobody says which. */
  readonly first: string;
}

export class Neighbours {
  readonly #services: Services;
  readonly #load: HttpLoad | null;
  readonly #outside: HttpOutside | null;

  constructor(parts: Parts) {
    const { cluster, scenario, addresses } = parts;
    const { requests = [], answers = {} } = scenario.http ?? {};
    this.#services = new Services(parts);
    this.#outside =
      Object.keys(answers).length === 0 ? null : new HttpOutside(answers, cluster, addresses);
    this.#load = requests.length === 0 ? null : new HttpLoad(requests, parts);
  }

  /** What is there before the applications are. */
  get servers(): readonly SimNode[] {
    const { nodes } = this.#services;
    return this.#outside === null ? nodes : [...nodes, this.#outside.node];
  }

  /** What readers should know besides the verdict. */
  get notes(): readonly string[] {
    const failures = this.whyUseless === null ? (this.#load?.failures ?? []) : [];
    return [...this.#services.notes, ...failures];
  }

  /** A load of which no request succeeded has tested nothing; null: some did, or there is none. */
  get whyUseless(): string | null {
    const { failures = [], nodes = [] } = this.#load ?? {};
    return failures.length === nodes.length ? (failures[0] ?? null) : null;
  }

  /** null: there is no HTTP in the scenario. */
  get seen(): HttpSeen | null {
    if (this.#load === null && this.#outside === null) return null;
    return { requests: this.#load?.exchanges ?? [], calls: this.#outside?.calls ?? [] };
  }

  startLoad(): void {
    this.#load?.start();
  }

  stopLoad(): void {
    this.#load?.stop();
  }

  /** Somebody waits for an answer. */
  get isBusy(): boolean {
    return this.#load?.isBusy === true;
  }
}
