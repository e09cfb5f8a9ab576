/**
 * Sends every Kafka API and every HTTP route to a node from `kavka secure`, without authentication and as a user
 * without ACLs. A response may repeat a name from its request, but it must contain no other name and no record.
 */
import { apis } from '@kavka/protocol'
import { walkHttp } from './http-walk.ts'
import type { Exchange } from './http-walk.ts'
import { kafkaCallsOf, walkKafka } from './kafka-walk.ts'
import type { KafkaCall } from './kafka-walk.ts'
import { createPrivateState, NEW_USER, PRIVATE } from './private-state.ts'
import type { PrivateIds } from './private-state.ts'
import { CLUSTER_ID, SecuredNode } from './secured-node.ts'

/** Each test sends several hundred requests, most of them on a new TLS connection. */
const TIMEOUT_MS = 120_000

let node: SecuredNode
let ids: PrivateIds

beforeAll(async () => {
  node = await SecuredNode.start()
  ids = await createPrivateState(node)
}, TIMEOUT_MS)

afterAll(() => node.dispose(), TIMEOUT_MS)

const callsOf = (versions: 'all' | 'latest'): KafkaCall[] =>
  [...apis.values()].flatMap((api) => kafkaCallsOf(api, versions, ids))

const disclosuresOf = (exchanges: readonly Exchange[]): string[] => [
  ...new Set(exchanges.flatMap(({ route, disclosed }) => disclosed.map((text) => `${route}: ${text}`))),
]

const routesOf = (exchanges: readonly Exchange[]): string[] => [...new Set(exchanges.map(({ route }) => route))]

describe('an unauthenticated client', () => {
  test.each(['client', 'controller'] as const)(
    'learns nothing from the Kafka APIs of the %s listener',
    async (listener) => expect(await walkKafka(callsOf('latest'), () => node.connect(null, listener))).toEqual([]),
    TIMEOUT_MS,
  )

  test(
    'reaches only the health checks and the login over HTTP',
    async () => {
      const exchanges = await walkHttp(node, null, { ids })
      expect(disclosuresOf(exchanges)).toEqual([])
      expect(routesOf(exchanges.filter(({ text }) => text.includes(CLUSTER_ID.replaceAll(/\W/g, ''))))).toEqual([])
      expect(routesOf(exchanges.filter(({ text }) => text.includes(CLUSTER_ID)))).toEqual([])
      expect(routesOf(exchanges.filter(({ status }) => status !== 401))).toEqual([
        'GET /healthz',
        'GET /readyz',
        ...['GET', 'POST', 'DELETE'].map((method) => `${method} /api/v1/session`),
      ])
    },
    TIMEOUT_MS,
  )
})

describe('a user without ACLs', () => {
  test(
    'learns nothing from the Kafka APIs, in any version',
    async () => expect(await walkKafka(callsOf('all'), () => node.connect(NEW_USER))).toEqual([]),
    TIMEOUT_MS,
  )

  test(
    'learns nothing over HTTP',
    async () => {
      const exchanges = await walkHttp(node, NEW_USER, { ids })
      expect(disclosuresOf(exchanges)).toEqual([])
      expect(routesOf(exchanges.filter(({ status }) => status === 401))).toEqual(['GET /', 'GET /metrics'])
    },
    TIMEOUT_MS,
  )
})

test(
  "every route rejects a browser's request for a foreign host name",
  async () => {
    const headers = { host: 'pages.example', 'user-agent': 'Mozilla/5.0' }
    const exchanges = await walkHttp(node, null, { ids, headers })
    expect(routesOf(exchanges.filter(({ text }) => !text.includes('Host pages.example is not allowed')))).toEqual([])
  },
  TIMEOUT_MS,
)

/** This shows that the generated requests reach the state, and that the other clients have not deleted it. */
test(
  'the same requests show everything to the administrator',
  async () => {
    const reading = callsOf('latest').filter(({ api }) => /Describe|^List|^Metadata|^(Offset)?Fetch$/.test(api.name))
    const ofKafka = (await walkKafka(reading, () => node.connect(node.administrator))).join()
    const ofHttp = disclosuresOf(await walkHttp(node, node.administrator, { ids, method: 'GET' })).join()
    const missingIn = (seen: string): string[] => Object.values(PRIVATE).filter((text) => !seen.includes(text))
    expect(missingIn(ofKafka)).toEqual([PRIVATE.subject, PRIVATE.schemaField])
    expect(missingIn(ofHttp)).toEqual([PRIVATE.offsetMetadata])
  },
  TIMEOUT_MS,
)
