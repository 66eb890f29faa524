/** The further addresses of an application or a database, as a Compose file states them. */
import * as z from "zod";

export interface AddressFields {
  readonly aliases?: readonly string[] | undefined;
  readonly ports?: readonly string[] | undefined;
}

export function addressFields() {
  return {
    aliases: z
      .array(z.string().regex(/^[\w.-]+$/, "expected a host name"))
      .optional()
      .describe("Further host names under which applications reach it"),
    ports: z
      .array(
        z.string().regex(/^[1-9]\d{0,4}:[1-9]\d{0,4}$/, 'expected two ports, as in "5433:5432"'),
      )
      .optional()
      .describe(
        'Its published ports, as in Compose. With `"5433:5432"`, a connection to `localhost:5433` reaches its port 5432',
      ),
  };
}
