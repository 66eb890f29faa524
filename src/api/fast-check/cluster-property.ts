/** A property that operates a `SimulatedCluster`, such as with `fc.commands`, and saves its failures. */

import * as fc from "fast-check";
import { firstLineOf } from "../../util/first-line.ts";
import { messageShape } from "../../util/message-shape.ts";
import { noteBlocking } from "../blocked-worker.ts";
import { keepingUserStack } from "../user-stack.ts";
import { COMMANDS_FOLDER } from "./call-file.ts";
import { folderFor } from "./counterexample.ts";
import { checkOptions, isArbitrary, isPass } from "./options.ts";
import { SimulatedCluster, type SimulatedClusterOptions } from "./simulated-cluster.ts";
import type { Property, Shrinks } from "./versions.ts";

/** What `clusterProperty` generates for each run. */
export interface ClusterArbitraries<Commands> {
  /** The options of the cluster, or a generator such as `clusters()`. */
  readonly cluster?: SimulatedClusterOptions | fc.Arbitrary<SimulatedClusterOptions>;
  /** Typically the result of `fc.commands`. */
  readonly commands: fc.Arbitrary<Commands>;
}

/**
 * Creates a property that passes a new cluster and generated commands to `test`, and then calls
 * `cluster.finish()`. If either fails, the error lists the calls and the commands that replay them.
 *
 * @param test Fails by throwing or by returning false. It must be synchronous.
 * @param options `cwd` is the folder in which `store/` is created.
 * @example
 * clusterProperty({ commands }, (cluster, sequence) => {
 *   fc.modelRun(() => ({ model: { acknowledged: [] }, real: cluster }), sequence);
 * });
 */
export function clusterProperty<Commands>(
  arbitraries: ClusterArbitraries<Commands>,
  // biome-ignore lint/suspicious/noConfusingVoidType: assertion functions such as `expect` return void.
  test: (cluster: SimulatedCluster, commands: Commands) => boolean | void,
  options: { readonly cwd?: string } = {},
): Property<[SimulatedClusterOptions, Commands]> {
  checkOptions("part of a cluster property", arbitraries, ["cluster", "commands"]);
  checkOptions("clusterProperty option", options, ["cwd"]);
  const { cluster: shape = {}, commands } = arbitraries;
  if (!isArbitrary(commands) || typeof test !== "function") {
    throw new TypeError("clusterProperty: expected a generator of commands and a test function");
  }
  const search: Search = { first: null };
  const shapes = isArbitrary<SimulatedClusterOptions>(shape) ? shape : fc.constant(shape);
  return fc.property(
    new NewSearch(shapes, search),
    commands,
    keepingUserStack((shape: SimulatedClusterOptions, sequence: Commands) => {
      noteBlocking();
      const cluster = new SimulatedCluster(shape);
      try {
        const verdict: unknown = test(cluster, sequence);
        if (verdict instanceof Promise) {
          verdict.catch(() => {});
          throw new TypeError("the test must be synchronous, but it returned a promise");
        }
        if (!isPass(verdict, "it")) throw new Error("it returned false");
        cluster.finish();
      } catch (error) {
        if (fc.PreconditionFailure.isFailure(error)) throw error;
        // Assertions print the values that they compared, which change as the commands shrink.
        const signature = messageShape(firstLineOf(error).split(/: |\[|\{/)[0] as string);
        search.first ??= {
          signature,
          folder: folderFor(COMMANDS_FOLDER, cluster.fingerprint, options.cwd),
        };
        if (signature !== search.first.signature) return;
        const report = cluster.saveFailure(error, { ...options, folder: search.first.folder });
        throw new Error(report, { cause: error });
      }
    }),
  );
}

/** The first failure of a search. Shrinking only accepts others like it, and saves them in its place. */
interface Search {
  first: { readonly signature: string; readonly folder: string } | null;
}

/** Forgets the previous search whenever a new case is generated. */
class NewSearch<T> extends fc.Arbitrary<T> {
  readonly #values: fc.Arbitrary<T>;
  readonly #search: Search;

  constructor(values: fc.Arbitrary<T>, search: Search) {
    super();
    this.#values = values;
    this.#search = search;
  }

  generate(random: fc.Random, bias: number | undefined): fc.Value<T> {
    this.#search.first = null;
    return this.#values.generate(random, bias);
  }

  canShrinkWithoutContext(value: unknown): value is T {
    return this.#values.canShrinkWithoutContext(value);
  }

  shrink(value: T, context: unknown): Shrinks<T> {
    return this.#values.shrink(value, context);
  }
}
