/** Generates a case for each route of the HTTP API. The routes are about the largest topic and group. */
import { times, WIDE } from './large-state.ts'
import type { LargeState } from './large-state.ts'
import type { SweepCase } from './sweep-case.ts'

interface Call {
  /** Replaces the values in `PARAMETERS`. */
  readonly parameters?: Readonly<Record<string, string>>
  readonly body?: object
  /** The expected status of a route that finds nothing to do. Otherwise, the route must succeed. */
  readonly status?: number
  readonly undo?: () => Promise<unknown>
}

const PARAMETERS: Readonly<Record<string, string>> = {
  topic: WIDE,
  group: 'consumer-large',
  user: 'user-0',
  id: '1',
  partition: '0',
  offset: '0',
}

const acl = (name: string) => ({
  ...{ principal: `User:${name}`, host: '*', operation: 'READ', permission: 'ALLOW' },
  ...{ resourceType: 'TOPIC', resourceName: WIDE, patternType: 'LITERAL' },
})
const intent = { type: 'replication-factor', topics: null, replicationFactor: 2 }
const deleteTopic = (state: LargeState, name: string) => () => state.must('DeleteTopics', { topics: [{ name }] })
const newSchema = (): Call => ({ status: 404, body: { schemaType: 'AVRO', text: '"int"' } })

async function ofEmptyGroup(state: LargeState, group: string): Promise<Call> {
  await state.commit(group, WIDE, state.size)
  return { parameters: { group }, body: { to: 'end' }, undo: () => state.deleteGroup(group) }
}

/** A route without an entry is called without a body. */
const calls: Readonly<Record<string, (state: LargeState, name: string) => Call | Promise<Call>>> = {
  'POST /topics': (state, name) => ({ body: { name, partitions: state.tenth }, undo: deleteTopic(state, name) }),
  'DELETE /topics/{topic}': async (state, topic) => {
    await state.createTopics([topic])
    return { parameters: { topic } }
  },
  'POST /topics/{topic}/partitions': async (state, topic) => {
    await state.createTopics([topic])
    return { parameters: { topic }, body: { add: state.tenth }, undo: deleteTopic(state, topic) }
  },
  'PATCH /topics/{topic}/configs': (_, name) => ({
    body: { configs: { 'retention.ms': `1${name.slice(4)}000000000` } },
  }),
  'POST /topics/{topic}/delete-records': ({ size }) => ({ body: { before: '0', partitions: times(size, (at) => at) } }),
  'POST /topics/{topic}/records': () => ({ body: { value: 'value' } }),
  'POST /topics/{topic}/redrive': () => ({ body: { limit: 1 } }),
  'DELETE /groups/{group}': ofEmptyGroup,
  'POST /groups/{group}/reset-offsets/preview': ofEmptyGroup,
  'POST /groups/{group}/reset-offsets': ofEmptyGroup,
  'PATCH /groups/{group}/configs': () => ({ body: { configs: { 'consumer.heartbeat.interval.ms': '6000' } } }),
  'PATCH /brokers/{id}/configs': (_, name) => ({
    body: { configs: { 'log.retention.ms': `1${name.slice(4)}000000000` } },
  }),
  'POST /reassignments': () => ({ body: { topic: WIDE, partition: 0, replicas: [1, 2] } }),
  'POST /users': (_, name) => ({ body: { name, mechanism: 'SCRAM-SHA-256', password: 'password' } }),
  'PUT /users/{user}': () => ({ body: { mechanism: 'SCRAM-SHA-256', password: 'password' } }),
  'DELETE /users/{user}': async ({ cluster }, user) => {
    await cluster.http('PUT', `/api/v1/users/${user}`, { mechanism: 'SCRAM-SHA-256', password: 'password' })
    return { parameters: { user } }
  },
  'POST /acls': (_, name) => ({ body: acl(name) }),
  'POST /acls/delete': async ({ cluster }, name) => {
    await cluster.http('POST', '/api/v1/acls', acl(name))
    return { body: acl(name) }
  },
  'PATCH /quotas': (_, name) => ({ body: { entity: [{ type: 'user', name }], values: { producer_byte_rate: 1e9 } } }),
  'POST /placement/plan': () => ({ body: { intent } }),
  'POST /placement/start': ({ cluster }) => ({
    body: { intent: { ...intent, topics: [WIDE] } },
    undo: () => cluster.http('POST', '/api/v1/placement/cancel'),
  }),
  'PUT /placement/throttle': () => ({ body: { throttleBytesPerSecond: 1e9 }, status: 409 }),
  'PUT /placement/continuous': () => ({ body: { enabled: false } }),
  'PUT /brokers/{id}/maintenance': () => ({ body: { enabled: false } }),
  'POST /transactions/terminate': async (state, transactionalId) => {
    await state.beginTransaction(transactionalId, WIDE, state.size)
    return { body: { transactionalId } }
  },
  'POST /transactions/hanging/abort': () => ({ body: { topic: WIDE, partition: 0, startOffset: 0 }, status: 400 }),
  'POST /trash/{id}/restore': async (state, name) => ({ parameters: { id: await state.trashTopic(name) }, body: {} }),
  'DELETE /trash/{id}': async (state, name) => ({ parameters: { id: await state.trashTopic(name) } }),

  // The sweep reaches only the validation of these routes. Its cluster has no login, link or schema registry.
  'POST /session': () => ({ status: 400 }),
  'GET /links/{link}': () => ({ status: 404 }),
  'GET /schemas/{subject}': () => ({ status: 404 }),
  'GET /schemas/{subject}/diff': () => ({ status: 400 }),
  'POST /schemas/{subject}/check': newSchema,
  'POST /schemas/{subject}/versions': newSchema,
}

/** Reads the routes from the node's OpenAPI document. */
export async function httpCasesOf({ cluster }: LargeState): Promise<SweepCase[]> {
  const { text } = await cluster.loop.run(cluster.http('GET', '/api/v1/openapi.json'))
  const { paths } = JSON.parse(text) as { paths: Record<string, object> }
  return [
    ...['/metrics', '/readyz', '/healthz'].map((path) => caseOf('GET', '', path)),
    ...Object.entries(paths).flatMap(([path, methods]) =>
      Object.keys(methods).map((method) => caseOf(method.toUpperCase(), '/api/v1', path.replace('/api/v1', ''))),
    ),
  ]
}

function caseOf(method: string, root: string, path: string): SweepCase {
  const name = `${method} ${path}`
  return {
    name,
    async prepare(state) {
      const { parameters, body, status, undo } =
        (await calls[name.replace('/dry-run', '')]?.(state, state.newName())) ?? {}
      const url = root + path.replaceAll(/\{(\w+)\}/g, (_, key: string) => parameters?.[key] ?? PARAMETERS[key] ?? key)
      return {
        async run() {
          const response = await state.cluster.http(method, url, body ?? (method === 'GET' ? undefined : {}))
          // A dry run returns a refusal as part of its plan.
          const isExpected = response.status === status || (path.endsWith('/dry-run') && response.status === 200)
          const hasFailed = status === undefined ? response.status >= 300 : !isExpected
          if (hasFailed || response.text.includes('event: failure'))
            throw new Error(`The route returned ${response.status}. Give it a call. ${response.text.slice(0, 400)}`)
        },
        undo: path.endsWith('/dry-run') ? undefined : undo,
      }
    },
  }
}
