/** The controller listener: passes each request to `handle` with a reply callback. */
import type { Connection, ConnectionHandler, ProcessContext } from "../../../sim/index.ts";
import {
  CONTROLLER_SERVICE,
  type ControllerApi,
  type ControllerFrame,
  type ControllerRequest,
  type ControllerResponseBody,
} from "../../protocol/controller-service.ts";

export type Reply = (body: ControllerResponseBody[ControllerApi] | null) => void;

export function listenForControllers(
  context: ProcessContext,
  handle: (request: ControllerRequest, reply: Reply) => void,
): void {
  const handler: ConnectionHandler<ControllerFrame> = {
    onMessage(connection: Connection<ControllerFrame>, frame) {
      if (frame.response) return;
      const { api, correlationId } = frame;
      handle(frame, (body) => connection.send({ response: true, api, correlationId, body }));
    },
    onClose() {},
  };
  context.listen(CONTROLLER_SERVICE, () => handler);
}
