/** Measures the resources that the nodes hold. */
import { getHeapSnapshot } from 'node:v8'
import type { FileSystem } from '@kavka/kernel'
import type { AgingCluster } from './aging-cluster.ts'

/** Amounts by name. */
export type Tally = Map<string, number>

export const RESOURCES = [
  'disk bytes',
  'files',
  'open files',
  'timers',
  'metric series',
  'heap bytes',
  'buffer bytes',
] as const

/** Each resource is broken down, so that a leak can be located. */
export type Footprint = Record<(typeof RESOURCES)[number], Tally>

interface HeapSnapshot {
  readonly snapshot: { readonly meta: { readonly node_fields: string[]; readonly node_types: [string[]] } }
  readonly nodes: readonly number[]
  readonly strings: readonly string[]
}

/** Compiled code grows as V8 optimizes it. */
const IGNORED_TYPES = new Set(['code', 'hidden', 'object shape', 'synthetic'])

export async function footprintOf(cluster: AgingCluster): Promise<Footprint> {
  const { nodes, clock } = cluster
  const [bytes, files, series]: [Tally, Tally, Tally] = [new Map(), new Map(), new Map()]
  for (const { disk, store, metrics } of nodes) {
    for (const path of pathsIn(disk, '')) {
      const kind = path.replace(/[\da-f]{32}/g, 'ID').replace(/\d{5,}/g, 'N')
      add(files, kind, 1)
      if (!disk.isDirectory(path)) add(bytes, kind, disk.sizeBytes(path))
    }
    for (const { length } of store.content.values()) add(bytes, 'metadata log', length)
    await cluster.run(async () => {
      for (const [name] of (await metrics.text()).matchAll(/^\w+/gm)) add(series, name, 1)
    })
  }
  return {
    'disk bytes': bytes,
    files,
    'open files': new Map(nodes.map(({ disk }, index) => [`node ${index + 1}`, disk.openFileCount])),
    timers: new Map([['all nodes', clock.timerCount]]),
    'metric series': series,
    ...memoryBytes(),
  }
}

function pathsIn(disk: FileSystem, directory: string): string[] {
  const paths = disk.list(directory).map((name) => `${directory}/${name}`)
  return paths.flatMap((path) => (disk.isDirectory(path) ? [path, ...pathsIn(disk, path)] : [path]))
}

/** A heap snapshot shows a growth of a few kilobytes, which the noise of `heapUsed` would hide. */
function memoryBytes(): Pick<Footprint, 'heap bytes' | 'buffer bytes'> {
  const stream = getHeapSnapshot()
  const chunks: Buffer[] = []
  for (let chunk = stream.read() as Buffer | null; chunk !== null; chunk = stream.read() as Buffer | null)
    chunks.push(chunk)
  const { snapshot, nodes, strings } = JSON.parse(Buffer.concat(chunks).toString()) as HeapSnapshot
  const { node_fields: fields, node_types: types } = snapshot.meta
  const [typeAt, nameAt, sizeAt] = [fields.indexOf('type'), fields.indexOf('name'), fields.indexOf('self_size')]
  const [heap, buffers]: [Tally, Tally] = [new Map(), new Map()]
  for (let at = 0; at < nodes.length; at += fields.length) {
    const type = types[0][nodes[at + typeAt]!]!
    const [name, sizeBytes] = [strings[nodes[at + nameAt]!]!, nodes[at + sizeAt]!]
    if (type === 'native') add(buffers, name, sizeBytes)
    else if (!IGNORED_TYPES.has(type)) add(heap, type === 'object' ? name : type, sizeBytes)
  }
  return { 'heap bytes': heap, 'buffer bytes': buffers }
}

function add(tally: Tally, name: string, amount: number): void {
  tally.set(name, (tally.get(name) ?? 0) + amount)
}
