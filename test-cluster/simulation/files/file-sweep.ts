/**
 * Applies each fault to each kind of file that a used node has. Afterwards the cluster must serve everything, or name
 * the file and not be healthy. The files of LevelDB are not simulated; `metadata-file-sweep.long.test.ts` has them.
 */
import { basename } from 'node:path/posix'
import { ClientError, electLeaders } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { METADATA_FOLDER } from '@kavka/node'
import { clusterEvidence, diagnoseCluster } from '@kavka/operations'
import { isDiscarded } from '../operator/disk-copies.ts'
import { applyChanges, changesOf, FILE_FAULTS, kindsIn, livePathOf } from '../../support/files/file-faults.ts'
import type { FileFault, Files, Sources } from '../../support/files/file-faults.ts'
import { StoredData } from './stored-data.ts'
import type { Shortage } from './stored-data.ts'
import { DATA, SweptCluster, VICTIM } from './swept-cluster.ts'
import type { SavedCluster } from './swept-cluster.ts'

/** The state of the node when the fault happens. Only a crash leaves a journal that the next start needs. */
export const NODE_STATES = ['running', 'stopped', 'crashed'] as const
export type NodeState = (typeof NODE_STATES)[number]

/** Long enough for a compaction and for a checkpoint of the high watermarks. */
const BACKGROUND_WORK_MS = 6_000

export interface UsedCluster extends Sources {
  readonly data: StoredData
  readonly stopped: SavedCluster
  readonly crashed: SavedCluster
}

/** The other node of a single node is the only node of another cluster, with the same topics and other records. */
export async function usedCluster(nodeCount: number): Promise<UsedCluster> {
  const [stopped, crashed] = [await live(nodeCount, 1, 'clean'), await live(nodeCount, 1, 'power')]
  const other = nodeCount === 1 ? await live(1, 2, 'power') : crashed
  const otherStopped = nodeCount === 1 ? await live(1, 2, 'clean') : stopped
  const foreign = new Map([other, otherStopped].flatMap(({ saved }) => [...saved.nodes.at(-1)!.files]))
  return { data: stopped.data, history: stopped.history, foreign, stopped: stopped.saved, crashed: crashed.saved }
}

/** The same seed gives the same life, however it ends. */
function live(nodeCount: number, seed: number, end: 'clean' | 'power') {
  const swept = new SweptCluster(nodeCount, seed)
  const { hosts } = swept
  const data = new StoredData('cluster'.padEnd(6 + 4 * seed, '-'))
  const history: Files[] = []
  const remember = (): void => void history.push(swept.filesOf(VICTIM))
  return swept.play(async () => {
    await swept.start()
    const client = swept.connect()
    await data.create(client, hosts.members)
    await data.write(swept, client, remember)
    await data.trim(client, 1)
    await swept.sleep(BACKGROUND_WORK_MS)
    await hosts.stop(VICTIM, 'clean')
    remember()
    await swept.start()
    await electLeaders(client, 'PREFERRED', null)
    await data.write(swept, client, remember)
    await data.trim(client, 2)
    await data.useShareGroupAndTrash(client)
    await swept.sleep(BACKGROUND_WORK_MS)
    await data.tryWrite(swept, client)
    client.close()
    for (const id of hosts.members.toReversed()) await hosts.stop(id, end)
    return { data, history, saved: swept.save() }
  })
}

/** Returns the names of the cases that ran, and the forbidden outcomes of each case that has any. */
export async function sweepFiles(
  used: UsedCluster,
  state: NodeState,
): Promise<{ cases: string[]; failures: Record<string, string[]> }> {
  const files = await withCluster(used, state, async (swept) => swept.filesOf(VICTIM))
  const cases: string[] = []
  const failures: Record<string, string[]> = {}
  for (const [kind, paths] of kindsIn(files)) {
    if (paths[0]!.startsWith(METADATA_FOLDER)) continue
    for (const fault of FILE_FAULTS) {
      const changes = changesOf(fault, paths, files, used)
      if (changes.size === 0) continue
      const name = `${kind} ${fault}`
      cases.push(name)
      const found = await withCluster(used, state, (swept, data) => strike(swept, data, state, fault, changes)).catch(
        (error: unknown) => {
          throw new Error(`The case "${name}" did not complete`, { cause: error })
        },
      )
      if (found.length > 0) failures[name] = [...new Set(found)]
    }
  }
  return { cases, failures }
}

/** Every call gives `scenario` the same cluster. */
function withCluster<Result>(
  used: UsedCluster,
  state: NodeState,
  scenario: (swept: SweptCluster, data: StoredData) => Promise<Result>,
): Promise<Result> {
  const swept = new SweptCluster(used.stopped.nodes.length, 3)
  const data = used.data.copy()
  return swept.play(async () => {
    await swept.load(state === 'crashed' ? used.crashed : used.stopped)
    if (state === 'running') {
      await swept.start()
      await withClient(swept, async (client) => {
        await electLeaders(client, 'PREFERRED', null)
        // The first writes make the node create its journal.
        for (let count = 0; count < 3; count++) await data.tryWrite(swept, client)
      })
    }
    return scenario(swept, data)
  })
}

async function strike(
  swept: SweptCluster,
  data: StoredData,
  state: NodeState,
  fault: FileFault,
  changes: ReadonlyMap<string, Buffer | null>,
): Promise<string[]> {
  // The node gives up a record in the journal as soon as the segment has it, although the bytes stay for a while.
  const inSegments = valuesIn(swept, data.requiredValues, isSegment)
  const onlyInJournal = data.requiredValues.filter((value) => !inSegments.includes(value))
  applyChanges(swept.cluster.machine(VICTIM).disk, DATA, fault, changes)
  const intact = [...valuesIn(swept, inSegments, isSegment), ...valuesIn(swept, onlyInJournal, isKept)]
  const paths = [...changes.keys()]
  const failures: string[] = []
  if (state === 'running') {
    await withClient(swept, async (client) => {
      await data.tryWrite(swept, client)
      failures.push(...(await judge(swept, client, paths, await shortagesOf(swept, data, client))))
    })
    await swept.hosts.stop(VICTIM, 'clean')
  }
  await swept.start()
  await withClient(swept, async (client) => {
    // The node must prove that its own replicas are whole.
    if (swept.hosts.members.length > 1) await electLeaders(client, 'PREFERRED', null).catch(expectClientError)
    const shortages =
      swept.hosts.running.length === 0
        ? []
        : [...(await shortagesOf(swept, data, client)), ...(await data.trashShortages(client))]
    failures.push(...(await judge(swept, client, paths, shortages)))
  })
  const left = valuesIn(swept, intact, isKept)
  if (left.length < intact.length)
    failures.push(
      `destroyed ${intact
        .filter((value) => !left.includes(value))
        .map((value) => value.trimEnd())
        .join(' ')}`,
    )
  return failures
}

/** A read can be the first to find a fault, and then starts a repair. */
async function shortagesOf(swept: SweptCluster, data: StoredData, client: KafkaClient): Promise<Shortage[]> {
  const first = await data.shortages(client)
  if (!first.some(({ kind }) => kind === 'unavailable')) return first
  await swept.settle()
  return [...first.filter(({ kind }) => kind !== 'unavailable'), ...(await data.shortages(client))]
}

async function judge(
  swept: SweptCluster,
  client: KafkaClient,
  paths: readonly string[],
  shortages: readonly Shortage[],
): Promise<string[]> {
  const isNamed = (path: string): boolean =>
    swept.messages.some((message) => message.includes(path) || message.includes(livePathOf(path)))
  if (!swept.isVictimRunning && !paths.some(isNamed)) return [`stopped with ${swept.messages.at(-1)}`]
  if (shortages.length === 0 || swept.hosts.running.length === 0) return []
  const health = await clusterEvidence(client).then(diagnoseCluster, expectClientError)
  return shortages.flatMap(({ topic, kind, detail }) => {
    const own = paths.filter((path) => path.startsWith(topic))
    const what = `${topic} is ${kind} (${detail})`
    const isStopped = kind === 'unavailable' && !swept.isVictimRunning
    if (kind === 'wrong' || (swept.hosts.members.length > 1 && !isStopped)) return [what]
    if (!(own.length > 0 ? own : paths).some(isNamed))
      return [`${what}, and no message names ${basename((own[0] ?? paths[0])!)}`]
    return kind === 'missing' && health?.status === 'healthy' ? [`${what}, and the cluster is healthy`] : []
  })
}

const isKept = (path: string): boolean => !isDiscarded(path)
const isSegment = (path: string): boolean => isKept(path) && path.endsWith('.log')

/** Returns the values that any node has in a file of this kind. */
function valuesIn(swept: SweptCluster, values: readonly string[], isMeant: (path: string) => boolean): string[] {
  const files = swept.hosts.members.flatMap((id) => [...swept.filesOf(id)])
  const contents = files.flatMap(([path, content]) => (isMeant(path) ? [content] : []))
  const withRecords = contents.filter((content) => content.includes('<'))
  return values.filter((value) => withRecords.some((content) => content.includes(value)))
}

async function withClient(swept: SweptCluster, work: (client: KafkaClient) => Promise<void>): Promise<void> {
  const client = swept.connect()
  await work(client)
  client.close()
}

function expectClientError(error: unknown): null {
  if (!(error instanceof ClientError)) throw error
  return null
}
