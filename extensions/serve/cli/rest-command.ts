/** `trial rest`: runs the REST proxy until Ctrl-C. */

import { ExitCode } from "../../../src/cli/exit-code.ts";
import type { Io } from "../../../src/cli/io.ts";
import { readCount } from "../../../src/cli/options.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { readServers } from "../client/client.ts";
import { startRest } from "../rest/server.ts";

export interface RestCommandOptions {
  readonly bootstrapServer: string;
  readonly host: string;
  readonly port: string;
}

export async function restCommandLine(options: RestCommandOptions, io: Io): Promise<ExitCode> {
  const { bootstrapServer: bootstrapServers, host } = options;
  const port = readCount("--port", options.port, 0) as number;
  try {
    readServers(bootstrapServers);
  } catch (error) {
    throw new UsageError(`--bootstrap-server: ${(error as Error).message}`);
  }
  let server: Awaited<ReturnType<typeof startRest>>;
  try {
    server = await startRest({ bootstrapServers, host, port });
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === "EADDRINUSE")
      throw new UsageError(`port ${port} is in use; --port 0 picks a free one`);
    if (code === "EADDRNOTAVAIL" || code === "ENOTFOUND")
      throw new UsageError(`--host: ${message}`);
    throw error;
  }
  io.out(`http://${host}:${server.port} for ${bootstrapServers}; press Ctrl-C to stop\n`);
  await new Promise<void>((ended) => {
    const release = io.onInterrupt(() => {
      release();
      ended();
    });
  });
  await server.close();
  return ExitCode.HELD;
}
