/** The machines around a trial's applications: databases, external services and HTTP clients. */

import type { Cluster } from "../../../../src/cluster/cluster.ts";
import { type Requirement, untested } from "../../../../src/scenario/requirement.ts";
import type { Scenario } from "../../../../src/scenario/scenario.ts";
import type { SimNode } from "../../../../src/sim/index.ts";
import type { HttpExchange, HttpSeen } from "../../../../src/trial/applications/records.ts";
import type { InputScript } from "../../../../src/workloads/input-script.ts";
import type { ApplicationRuntime } from "../application-runtime.ts";
import type { RecordSchemas } from "../schemas/record-schemas.ts";
import type { Secrets } from "../secrets.ts";
import type { Addresses } from "./addresses.ts";
import { HttpLoad, type RequestsSent } from "./http-load.ts";
import { HttpOutside } from "./http-outside.ts";
import { Services } from "./services.ts";

interface Parts {
  readonly script: InputScript | undefined;
  readonly cluster: Cluster;
  readonly scenario: Scenario;
  readonly runtime: ApplicationRuntime;
  readonly addresses: Addresses;
  readonly schemas: RecordSchemas;
  readonly secrets: Secrets;
  readonly stuck: (why: string) => void;
  /** The application that receives requests by default. */
  readonly first: string;
}

export class Neighbors {
  readonly services: Services;
  readonly #load: HttpLoad | null;
  readonly #outside: HttpOutside | null;

  constructor(parts: Parts) {
    const { scenario } = parts;
    const { requests = [], answers: responses = {}, schemaRegistry } = scenario.http ?? {};
    this.services = new Services(parts);
    const isServed = Object.keys(responses).length > 0 || schemaRegistry !== undefined;
    this.#outside = isServed
      ? new HttpOutside({ answers: responses, schemaRegistry }, parts)
      : null;
    this.#load = requests.length === 0 ? null : new HttpLoad(requests, parts);
  }

  /** The machines that start before the applications. */
  get servers(): readonly SimNode[] {
    const { nodes } = this.services;
    return this.#outside === null ? nodes : [...nodes, this.#outside.node];
  }

  /** What the scenario's services and requests left untested. */
  get requirements(): readonly Requirement[] {
    const failures = this.whyUseless === null ? (this.#load?.failures ?? []) : [];
    const requests = failures.map(({ name, route, reason }) =>
      untested(
        { kind: "action", name },
        { reason, remedy: `Correct ${route} in http.requests, or remove it`, isOnceEnough: true },
      ),
    );
    return [...this.services.requirements, ...requests];
  }

  /**
   * Explains why no request succeeded, which makes the trial inconclusive. Null if some did, or if
   * there are none.
   */
  get whyUseless(): string | null {
    return this.#load?.isUseful === false ? (this.#load.failures[0]?.reason ?? null) : null;
  }

  /** Null if the scenario has no HTTP traffic. */
  get seen(): HttpSeen | null {
    if (this.#load === null && this.#outside === null) return null;
    return { requests: this.#load?.exchanges ?? [], calls: this.#outside?.calls ?? [] };
  }

  get requests(): readonly RequestsSent[] {
    return this.#load?.sent ?? [];
  }

  wasDelivered(exchange: HttpExchange): boolean {
    return this.#load?.delivered.has(exchange) === true;
  }

  startLoad(): void {
    this.#load?.start();
  }

  stopLoad(): void {
    this.#load?.stop();
  }

  /** True while a request is in flight. */
  get isBusy(): boolean {
    return this.#load?.isBusy === true;
  }
}
