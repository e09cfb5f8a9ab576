/** The benchmarks' consumer. It reads only the batch headers, and fetches with the sizes of Java's consumer. */
import type { ConnectionSecurity } from '@kavka/client'
import {
  batchesIn,
  batchLastOffset,
  batchRecordCount,
  decodeResponse,
  encodeRequestFrame,
  errorName,
  fetchRequestCodec,
  fetchResponseCodec,
} from '@kavka/protocol'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { openFrameSocket } from './frame-socket.ts'
import { leadersOf } from './leaders.ts'
import type { Leader } from './leaders.ts'

const FETCH_VERSION = 12
const FETCH = { replicaId: -1, maxWaitMs: 500, minBytes: 1, maxBytes: 50 * 2 ** 20, sessionId: 0, sessionEpoch: -1 }
const PARTITION_BYTES_MAX = 2 ** 20

export interface ConsumeLoadOptions {
  readonly bootstrap: string
  readonly security?: ConnectionSecurity | undefined
  readonly topic: string
  readonly secondsMax: number
  readonly fromOffset?: number
  /** If true, a partition starts again when it has been read, until the time is over. */
  readonly repeats?: boolean
  /** Called when all connections are open. The reading starts when it resolves. */
  readonly connected?: () => Promise<void>
}

export interface ConsumeFigures {
  readonly records: number
  readonly bytes: number
  readonly seconds: number
}

interface Reader {
  read(endMs: number): Promise<void>
}

/** Reads a topic from its start to its end, with one connection for each leader. */
export async function consumeLoad(options: ConsumeLoadOptions): Promise<ConsumeFigures> {
  const client = new ClusterClient(options.bootstrap, options.security)
  const totals = { records: 0, bytes: 0 }
  const readers: Reader[] = []
  try {
    for (const leader of await leadersOf(client, options.topic)) {
      const ends = new Map<number, number>()
      for (const partition of leader.partitions)
        ends.set(partition, await client.listOffset(options.topic, partition, -1))
      readers.push(await openReader(leader, ends, options, totals))
    }
  } finally {
    client.close()
  }
  await options.connected?.()
  const startedMs = performance.now()
  await Promise.all(readers.map((reader) => reader.read(startedMs + options.secondsMax * 1000)))
  return { ...totals, seconds: (performance.now() - startedMs) / 1000 }
}

async function openReader(
  leader: Leader,
  ends: ReadonlyMap<number, number>,
  { topic, security, fromOffset = 0, repeats = false }: ConsumeLoadOptions,
  totals: { records: number; bytes: number },
): Promise<Reader> {
  const offsets = new Map(leader.partitions.map((partition) => [partition, fromOffset]))
  let pending = { resolve: (): void => {}, reject: (_error: Error): void => {} }
  const take = (frame: Buffer): void => {
    const { responses } = decodeResponse(fetchResponseCodec, FETCH_VERSION, frame).response
    for (const { partitionIndex, errorCode, records } of responses[0]!.partitions) {
      if (errorCode !== 0) throw new Error(`Fetch from partition ${partitionIndex} failed with ${errorName(errorCode)}`)
      const data = (records as Buffer | null) ?? Buffer.alloc(0)
      for (const step of batchesIn(data)) {
        if (step.kind !== 'complete') break
        offsets.set(partitionIndex, batchLastOffset(data, step.at) + 1)
        totals.records += batchRecordCount(data, step.at)
        totals.bytes += step.sizeBytes
      }
      if (repeats && offsets.get(partitionIndex)! >= ends.get(partitionIndex)!) offsets.set(partitionIndex, fromOffset)
    }
    pending.resolve()
  }
  const socket = await openFrameSocket(leader, { frame: take, failed: (error) => pending.reject(error) }, security)
  return {
    async read(endMs) {
      while (performance.now() < endMs) {
        const partitions = [...offsets]
          .filter(([partition, offset]) => offset < ends.get(partition)!)
          .map(([partition, fetchOffset]) => ({ partition, fetchOffset, partitionMaxBytes: PARTITION_BYTES_MAX }))
        if (partitions.length === 0) break
        const header = { codec: fetchRequestCodec, apiVersion: FETCH_VERSION, correlationId: 0, clientId: 'load' }
        socket.write(
          Buffer.concat(encodeRequestFrame({ ...header, request: { ...FETCH, topics: [{ topic, partitions }] } })),
        )
        await new Promise<void>((resolve, reject) => {
          pending = { resolve, reject }
        })
      }
      socket.destroy()
    },
  }
}
