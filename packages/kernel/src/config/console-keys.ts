import { boolean, int, list, long, optionalString } from './config-key.ts'

/** The web console and the HTTP API, which brokers serve on `kavka.http.port`. */
export const consoleKeys = {
  kavkaConsoleEnable: boolean('kavka.console.enable', {
    default: false,
    doc: 'Serves the web console and the HTTP API (/api/v1) on kavka.http.port. `kavka dev` and `kavka cluster` enable it on loopback addresses. Nodes without the broker role ignore it.',
  }),
  kavkaConsoleAllowAnonymous: boolean('kavka.console.allow.anonymous', {
    default: false,
    doc: "Allows the console to run when its listener does not authenticate clients. Every request then acts as User:ANONYMOUS. It has no effect when the console's listener authenticates clients.",
  }),
  kavkaConsoleReadOnly: boolean('kavka.console.read.only', {
    default: false,
    doc: 'Rejects every console and HTTP API request that would change something, regardless of ACLs.',
  }),
  kavkaConsoleListener: optionalString('kavka.console.listener', {
    default: null,
    doc: 'The listener whose users log in to the console, and whose addresses it shows. Default: the first broker listener that authenticates clients, or else the first broker listener; the inter-broker listener comes last.',
  }),
  kavkaConsoleAllowedHosts: list('kavka.console.allowed.hosts', {
    default: [],
    doc: "Host names at which the console is reached, and at which browsers reach any HTTP route, in addition to IP addresses, localhost and the node's advertised hosts. *.example.com matches subdomains, and * matches every name.",
  }),
  kavkaConsoleSessionTimeoutMs: long('kavka.console.session.timeout.ms', {
    default: 12 * 3_600_000,
    min: 1_000,
    doc: 'How long a console session lasts after the login.',
  }),
  kavkaConsoleMaxRequestBytes: int('kavka.console.max.request.bytes', {
    default: 2 * 1024 * 1024,
    min: 1_024,
    doc: 'The largest request body that the HTTP API accepts.',
  }),
  kavkaConsoleMaxStreams: int('kavka.console.max.streams', {
    default: 64,
    min: 1,
    doc: 'The maximum number of open event streams and downloads on this node. One authenticated user can open half of them.',
  }),
} as const
