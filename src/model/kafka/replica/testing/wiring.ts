/** Serves follower requests from a test's replica manager. */
import type { Connection } from "../../../../sim/index.ts";
import type { Frame } from "../../../protocol/frame.ts";
import { ClientConnection } from "../../broker/client-connection.ts";
import type { NetworkThread } from "../../broker/network-thread.ts";
import type { ReplicaManager } from "../replica-manager.ts";

export function serve(
  manager: ReplicaManager,
  connection: Connection<Frame>,
  thread: NetworkThread,
): ClientConnection {
  return new ClientConnection(connection, thread, (frame, client) => {
    if (frame.api === "Fetch") manager.fetch(frame.body, client.respondFetch);
    else if (frame.api === "ListOffsets") client.reply(manager.listOffsets(frame.body));
    else if (frame.api === "OffsetForLeaderEpoch") {
      client.reply(manager.offsetForLeaderEpoch(frame.body));
    } else throw new Error(`followers do not send ${frame.api}`);
  });
}
