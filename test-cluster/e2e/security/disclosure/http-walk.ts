/** Generates requests for the declared HTTP routes, with the names and IDs of the private state as parameters. */
import { disclosedBy, PRIVATE } from './private-state.ts'
import type { PrivateIds } from './private-state.ts'
import { CLUSTER_ID } from './secured-node.ts'
import type { HttpCall, HttpReply, Login, SecuredNode } from './secured-node.ts'

export interface Exchange extends HttpReply {
  /** As declared, such as `GET /subjects/:subject`. */
  readonly route: string
  readonly disclosed: readonly string[]
}

const QUERY = '?offset=0&partition=0&from=earliest&deleted=true'
const INTENT = { type: 'replication-factor', topics: null, replicationFactor: 1 }

export async function walkHttp(
  node: SecuredNode,
  login: Login | null,
  { ids, method, headers }: { readonly ids: PrivateIds } & Partial<Pick<HttpCall, 'method' | 'headers'>>,
): Promise<Exchange[]> {
  const exchanges: Exchange[] = []
  for (const route of node.running.httpRoutes().filter((one) => method === undefined || one.method === method)) {
    const bodies = route.method === 'GET' ? [undefined] : [{}, { intent: INTENT }]
    for (const path of pathsOf(route.path, ids)) {
      for (const body of bodies) {
        const reply = await node.call(login, {
          method: route.method,
          path,
          ...(body && { body }),
          ...(headers && { headers }),
        })
        exchanges.push({ ...reply, route: `${route.method} ${route.path}`, disclosed: disclosedBy(reply.text, path) })
      }
    }
  }
  return exchanges
}

function pathsOf(declared: string, ids: PrivateIds): ReadonlySet<string> {
  const pathOf = (id: string): string =>
    declared.replaceAll(/:(\w+)(\{[^}]*\})?\??/g, (_, name: string) => encodeURIComponent(valueOf(name, id)))
  const valueOf = (name: string, id: string): string => {
    if (/topic/i.test(name)) return PRIVATE.topic
    if (/group/i.test(name)) return declared.startsWith('/share-groups') ? PRIVATE.shareGroup : PRIVATE.group
    if (/subject/i.test(name)) return PRIVATE.subject
    if (/user/i.test(name)) return PRIVATE.user
    if (/context/i.test(name)) return '.'
    if (/cluster/i.test(name)) return CLUSTER_ID
    return /partition|offset/i.test(name) ? '0' : id
  }
  return new Set([pathOf('1'), pathOf('1') + QUERY, pathOf(ids.deletedTopicId)])
}
