/** Says what an application was looking for at an address that refused it, and how to provide it. */
import {
  SERVICE_KINDS,
  SERVICES,
  type ServiceKind,
} from "../../../src/scenario/applications/services-schema.ts";

export interface Address {
  readonly host: string;
  readonly port: number;
}

type Known = readonly [name: string, ports: readonly number[], host: RegExp];

/** Servers that a trial cannot provide. */
const UNSUPPORTED: readonly Known[] = [
  ["Elasticsearch", [9200, 9300], /elastic|opensearch/],
  ["Kafka Connect or Debezium", [8083], /debezium|^(kafka-)?connect$/],
  ["an OIDC provider", [], /keycloak|oidc|oauth|auth0|okta/],
  ["a Spring Cloud Config server", [8888], /config-?server/],
  ["Cassandra", [9042], /cassandra/],
  ["RabbitMQ", [5672], /rabbit/],
  ["SQL Server", [1433], /mssql|sqlserver/],
  ["Oracle", [1521], /oracle/],
  ["ZooKeeper", [2181], /zookeeper/],
  ["a mail server", [25, 465, 587, 1025], /smtp|mailhog/],
];

/** Applications work without telemetry and service discovery. */
const OPTIONAL: Known = [
  "telemetry",
  [3100, 4317, 4318, 8125, 8761, 9411, 14250, 14268],
  /zipkin|jaeger|otel|tempo|loki|eureka|logstash|sentry/,
];
const REGISTRY: Known = ["a schema registry", [8081], /schema|apicurio/];

const isAt = ([, ports, name]: Known, { host, port }: Address): boolean =>
  ports.includes(port) || name.test(host);

export const isOptional = (address: Address): boolean => isAt(OPTIONAL, address);
export const isSchemaRegistry = (address: Address): boolean => isAt(REGISTRY, address);

/** The kind of database that usually listens on this port, or that the host is named after. */
export function databaseAt({ host, port }: Address): ServiceKind | undefined {
  return (
    SERVICE_KINDS.find((kind) => SERVICES[kind].port === port) ??
    SERVICE_KINDS.find((kind) => host.includes(kind.slice(0, 5)))
  );
}

function remedyOf(address: Address): string {
  const { host, port } = address;
  const kind = databaseAt(address);
  if (kind !== undefined) {
    const own = port === SERVICES[kind].port ? "" : `, port: ${port}`;
    return `add services: [{ ${kind}: ${SERVICES[kind].version}${own} }] to the scenario`;
  }
  const [unsupported] = UNSUPPORTED.find((known) => isAt(known, address)) ?? [];
  if (unsupported !== undefined)
    return `that looks like ${unsupported}, which a trial does not have`;
  if (isSchemaRegistry(address)) return `add http: { schemaRegistry: ${port} } to the scenario`;
  const url = port === 443 ? `https://${host}` : `http://${host}${port === 80 ? "" : `:${port}`}`;
  const http = `if that is an HTTP service, add http: { answers: { "ANY ${url}/*": "200 {}" } } to the scenario`;
  const isWeb = port === 80 || port === 443;
  return isWeb ? http : `${http}, and if it is a database, add it to services with port: ${port}`;
}

/** A sentence about the first refused address that matters, or null if there is none. */
export function missingNeighbor(refused: Iterable<Address>): string | null {
  const address = [...refused].find((one) => !isOptional(one));
  if (address === undefined) return null;
  return `nothing is listening at ${address.host}:${address.port}; ${remedyOf(address)}`;
}
