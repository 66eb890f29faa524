/** A two-node world for tests: an echo server, and a client that records what it receives. */
import type { Connection, ConnectionHandler, Service } from "../connection.ts";
import type { ProcessContext, ProcessFactory } from "../process.ts";
import { World } from "../world.ts";

export interface Text {
  readonly text: string;
}
export const ECHO: Service<Text> = {
  name: "echo",
  typeOf: (message) => message.text.split(" ")[0] as string,
  sizeOf: (message) => message.text.length,
  digest: (message) => message.text.length,
};

/** Echoes every message with "!" appended. */
const echoServer: ProcessFactory = (context) => {
  context.listen(ECHO, () => ({
    onMessage: (connection, message) => connection.send({ text: `${message.text}!` }),
    onClose: () => {},
  }));
  return {};
};

interface Client {
  context: ProcessContext;
  received: string[];
  connection: Connection<Text>;
}

export function twoNodes(seed = "s"): { world: World; client: Client } {
  const world = new World({ seed, checked: true });
  const received: string[] = [];
  const state = { received } as unknown as Client;
  world.addNode({ name: "server", group: "server", factory: echoServer });
  world.addNode({
    name: "client",
    group: "client",
    factory: (context) => {
      state.context = context;
      const handler: ConnectionHandler<Text> = {
        onOpen: () => received.push("open"),
        onMessage: (_, message) => received.push(message.text),
        onClose: (_, reason) => received.push(`closed: ${reason}`),
      };
      state.connection = context.connect(0, ECHO, handler);
      return {};
    },
  });
  for (const node of world.nodes) world.start(node);
  return { world, client: state };
}
