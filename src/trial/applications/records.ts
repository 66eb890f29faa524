/** What a result records about applications, their neighbors and their host. */
import type { Micros } from "../../sim/index.ts";

/** The versions and digests of what a trial needed of its host, by name. */
export type Dependencies = { readonly [name: string]: string };

/** Starts the name of a dependency that is a Node module of the user's. Its path in the project follows. */
export const OWN_MODULE = "the module ";

/** The name of the dependency that covers the sources of Maven and Gradle projects. */
export const JVM_SOURCES = "the JVM sources";

/** What runs a service in a trial. */
export interface ServiceEngine {
  /** The service's host name. */
  readonly name: string;
  /** `real` is the installed server, and `embedded` is the built-in stand-in. */
  readonly engine: "real" | "embedded";
  /** The version of the real server, or of the one that the stand-in imitates. */
  readonly version: string;
  /** For example, `Postgres 15.18`. */
  readonly title: string;
}

/** One request and its outcome. */
export interface HttpExchange {
  /** When it was first sent. */
  readonly at: Micros;
  readonly method: string;
  readonly path: string;
  readonly headers: { readonly [name: string]: string };
  readonly body: string;
  /** The machine that the last attempt went to. */
  to: string;
  /** Null if there was no response. */
  status: number | null;
  answer: string;
  /** Why there was no response, or null if there was one. */
  error: string | null;
  /** When it completed, or null while it is in flight. */
  ended: Micros | null;
  attempts: number;
}

/** An application's outgoing request, and whether the response was delivered. */
export interface OutsideCall {
  readonly at: Micros;
  readonly from: string;
  readonly method: string;
  /** The full URL, such as `https://api.example.com/charges`. */
  readonly url: string;
  readonly headers: { readonly [name: string]: string };
  readonly body: string;
  readonly status: number;
  readonly answer: string;
  readonly lost: boolean;
}

/** The applications' incoming and outgoing HTTP traffic. */
export interface HttpSeen {
  readonly requests: readonly HttpExchange[];
  readonly calls: readonly OutsideCall[];
}
