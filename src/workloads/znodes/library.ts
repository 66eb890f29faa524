/** The ZooKeeper client library that the workload drives: its interface, and the model's. */

import { ZooKeeperSession } from "../../model/zookeeper/client.ts";
import type { SessionState, WatchEvent } from "../../model/zookeeper/client-api.ts";
import type { ZnodeReply, ZnodeRequest } from "../../observe/history/znodes.ts";
import type { ProcessContext, SimNode, World } from "../../sim/index.ts";

export interface CallListener {
  replied(reply: ZnodeReply): void;
  notified(event: WatchEvent): void;
}

/** It has one session at a time, and calls the listeners in the order in which it learns of things. */
export interface ZnodeLibrary {
  /** `onWatchesRestored` gets the zxid in each reply to SetWatches, which the library sends when it reconnects. */
  open(
    timeoutMs: number,
    onState: (state: SessionState, session: number) => void,
    onWatchesRestored?: (zxid: number) => void,
  ): void;
  submit(request: ZnodeRequest, listener: CallListener): void;
  close(): void;
}

/** Adds a client's machine. `run` is called in each of its processes. */
export type AddZnodeClient = (
  name: string,
  run: (context: ProcessContext, library: ZnodeLibrary) => void,
) => SimNode;

export function modelZnodeClients(world: World, servers: readonly SimNode[]): AddZnodeClient {
  return (name, run) =>
    world.addNode({
      name,
      group: "client",
      factory(context) {
        run(
          context,
          modelLibrary(
            context,
            servers.map(({ id }) => id),
          ),
        );
        return {};
      },
    });
}

function modelLibrary(context: ProcessContext, servers: readonly number[]): ZnodeLibrary {
  let session: ZooKeeperSession;
  return {
    open(sessionTimeoutMs, onState, onWatchesRestored) {
      const onStateChange = (state: SessionState): void => onState(state, session.sessionId);
      session = new ZooKeeperSession(context, {
        servers,
        sessionTimeoutMs,
        onStateChange,
        onWatchesRestored,
      });
    },
    submit(request, { replied, notified }) {
      session.submit(request, "watch" in request && request.watch ? notified : null, (reply) => {
        const created =
          request.op === "multi"
            ? (reply.results ?? []).filter((_, i) => request.ops[i]?.op === "create")
            : [reply].filter(() => request.op === "create");
        replied({ ...reply, created: created.flatMap(({ path }) => path ?? []) });
      });
    },
    close: () => void context.spawn("close session", session.close()),
  };
}
