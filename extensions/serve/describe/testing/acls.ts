/** Creates ACLs on a real cluster. The model has none, so the protocol's schemas lack this request. */
import { once } from "node:events";
import { connect } from "node:net";
import { api } from "../../../../src/protocol/api.ts";
import { writeRequest } from "../../../../src/protocol/frame.ts";
import { array, int8, string, struct } from "../../../../src/protocol/schema.ts";
import { readServers } from "../../client/client.ts";

const acl = struct({
  type: int8,
  name: string,
  pattern: int8,
  principal: string,
  host: string,
  operation: int8,
  permission: int8,
});
const CreateAcls = api(
  { key: 30, versions: [1, 1], flexible: 2 },
  struct({ acls: array(acl) }),
  struct({}),
);
const OPERATIONS = { Describe: 8, DescribeConfigs: 10 };
const [TOPIC, CLUSTER, LITERAL, ALLOW] = [2, 4, 3, 3];

/** Each name is a topic's, `*`, or `kafka-cluster`. */
export async function allow(
  server: string,
  user: string,
  operation: keyof typeof OPERATIONS,
  names: readonly string[],
): Promise<void> {
  const acls = names.map((name) => ({
    ...{ type: name === "kafka-cluster" ? CLUSTER : TOPIC, name, pattern: LITERAL },
    ...{
      principal: `User:${user}`,
      host: "*",
      operation: OPERATIONS[operation],
      permission: ALLOW,
    },
  }));
  const socket = connect(readServers(server)[0]);
  socket.write(
    writeRequest(CreateAcls, { version: 1, correlationId: 1, clientId: "test" }, { acls }),
  );
  await once(socket, "data");
  socket.destroy();
}
