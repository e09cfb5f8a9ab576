/** Produce and consume over HTTP: Confluent's REST Proxy API, server-sent events and share group jobs. */
export type { ProxyNode } from './requests/proxy-node.ts'
export { createRestProxy } from './rest-proxy.ts'
