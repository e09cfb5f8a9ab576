/** Clients register and purge schemas through three nodes while the registry's writer is killed again and again. */
import { setTimeout as sleep } from 'node:timers/promises'
import { KafkaClient } from '@kavka/client'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

const NODES = [1, 2, 3]
const KILLS = 3
const WRITES_BETWEEN_KILLS = 40

interface Version {
  readonly id: number
  readonly version: number
  readonly schema: string
}

let cluster: ProcessCluster
let kafka: KafkaClient

beforeAll(async () => {
  const properties = { 'kavka.schema.registry.enable': 'true', 'kavka.schema.registry.allow.anonymous': 'true' }
  cluster = await ProcessCluster.start({ properties })
  kafka = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap })
}, 60_000)

afterAll(async () => {
  kafka.close()
  await cluster.dispose()
})

/** Returns null if the node is down or reports an outage. Any other error fails the test. */
async function call<Body>(nodeId: number, method: string, path: string, schema?: string): Promise<Body | null> {
  const request = { method, ...(schema === undefined ? {} : { body: JSON.stringify({ schema }) }) }
  const response = await fetch(cluster.httpAddress(nodeId) + path, request).then(
    async (answer) => ({ status: answer.status, text: await answer.text().catch(() => null) }),
    () => null,
  )
  if (response?.text == null || /"error_code":5000[1-4]/.test(response.text)) return sleep(20, null)
  if (response.status !== 200) throw new Error(`${method} ${path} on node ${nodeId}: ${response.text}`)
  return JSON.parse(response.text) as Body
}

test('no acknowledged schema is lost, and no ID is given to two schemas', async () => {
  const acknowledged: (Version & { readonly subject: string })[] = []
  const schemaOfId = new Map<number, string>()
  const run = { isOver: false }

  const register = async (nodeId: number, subject: string, doc: string): Promise<Version | null> => {
    const schema = JSON.stringify({ type: 'record', name: 'R', doc, fields: [] })
    const registered = await call<Version>(nodeId, 'POST', `/subjects/${subject}/versions`, schema)
    if (registered === null) return null
    expect(schemaOfId.get(registered.id) ?? schema).toBe(schema)
    schemaOfId.set(registered.id, schema)
    return registered
  }
  const keepRegistering = async (nodeId: number): Promise<void> => {
    for (let round = 0; !run.isOver; round++) {
      // Every other schema is the same through all nodes.
      const subject = `subject-${round % 3}`
      const registered = await register(nodeId, subject, round % 2 === 0 ? `${round}` : `${round} from ${nodeId}`)
      if (registered === null) continue
      acknowledged.push({ ...registered, subject })
      const versions = await call<number[]>((nodeId % 3) + 1, 'GET', `/subjects/${subject}/versions`)
      expect(versions ?? [registered.version]).toContain(registered.version)
    }
  }
  const keepPurging = async (): Promise<void> => {
    for (let round = 0; !run.isOver; round++) {
      const [nodeId, subject] = [NODES[round % 3]!, `purged-${round}`]
      if ((await register(nodeId, subject, subject)) === null) continue
      if ((await call(nodeId, 'DELETE', `/subjects/${subject}`)) === null) continue
      await call(nodeId, 'DELETE', `/subjects/${subject}?permanent=true`)
    }
  }
  const progress = async (): Promise<void> => {
    const target = acknowledged.length + WRITES_BETWEEN_KILLS
    await eventually(() => run.isOver || acknowledged.length >= target, { what: 'registrations succeed' })
  }
  const keepKilling = async (): Promise<void> => {
    for (let kill = 0; kill < KILLS && !run.isOver; kill++) {
      await progress()
      const leaderId = await eventually(
        async () => {
          const [partition] = (await kafka.refresh(['_schemas'])).topics[0]!.partitions
          return partition!.isrNodes.length === 3 && partition!.leaderId
        },
        { what: 'three replicas are in sync' },
      )
      const writer = cluster.node(leaderId as number)
      await writer.signal('SIGKILL')
      await progress()
      writer.launch()
      await writer.serving()
    }
  }
  const tasks = [...NODES.map(keepRegistering), ...NODES.map(keepRegistering), keepPurging(), keepKilling()]
  await Promise.all(tasks.map((task) => task.finally(() => (run.isOver = true))))

  for (const nodeId of NODES) {
    const stored = new Map<string, Version>()
    for (let offset = 0; offset === stored.size; offset += 1_000) {
      const path = `/schemas?subjectPrefix=subject-&offset=${offset}`
      for (const one of (await call<typeof acknowledged>(nodeId, 'GET', path))!)
        stored.set(`${one.subject} ${one.version}`, one)
    }
    for (const { subject, version, id, schema } of acknowledged)
      expect(stored.get(`${subject} ${version}`)).toMatchObject({ id, schema })
    const versions = [...stored.values()]
    expect(new Set(versions.map(({ id }) => id)).size).toBe(versions.length)
    expect(new Set(versions.map(({ schema }) => schema)).size).toBe(versions.length)
  }
}, 120_000)
