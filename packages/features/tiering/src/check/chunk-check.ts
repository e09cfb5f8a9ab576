/** Checks the objects of one chunk. It does not know whether the chunk still counts. */
import { failure, success } from '@kavka/kernel'
import { isLost } from '../bucket/bucket.ts'
import type { Outcome } from '../bucket/bucket.ts'
import { ChunkSuffix } from '../bucket/layout.ts'
import { blocksOf } from '../manifest/manifest-search.ts'
import { objectsOf } from '../manifest/manifest.ts'
import type { Chunk } from '../manifest/manifest.ts'
import { StoredPartition } from '../manifest/stored-partition.ts'
import type { CheckContext, LostObject } from './check-context.ts'

type ChunkPorts = Pick<CheckContext, 'bucket' | 'downloads' | 'verify'>

interface Read extends Omit<LostObject, 'problem'> {
  readonly sizeBytes: number
  run(): Outcome<unknown>
}

/** `listed` has the sizes from a listing, by name. Without `verify`, only the objects that it lacks are requested. */
export async function checkChunk(
  context: ChunkPorts,
  prefix: string,
  chunk: Chunk,
  listed: ReadonlyMap<string, number>,
): Outcome<LostObject[]> {
  const { downloads, verify } = context
  const reads = verify ? fullReads(context, prefix, chunk) : probes(context, prefix, chunk, listed)
  // The content is dropped at once, so the limit on concurrent downloads also bounds the memory.
  const errors = await Promise.all(
    reads.map((read) =>
      downloads.run(async () => {
        await downloads.throttle(read.sizeBytes)
        const result = await read.run()
        return result.ok ? null : result.error
      }),
    ),
  )
  const lost = new Map<string, LostObject>()
  for (const [index, error] of errors.entries()) {
    if (error === null) continue
    if (!isLost(error)) return failure(error)
    const { name, content, startOffset, endOffset } = reads[index]!
    const problem = error.kind === 'corrupt' ? 'corrupt' : 'missing'
    lost.set(name, { name, content, problem, startOffset: lost.get(name)?.startOffset ?? startOffset, endOffset })
  }
  return success([...lost.values()])
}

function partsOf(chunk: Chunk): Omit<Read, 'run'>[] {
  const { startOffset, endOffset } = chunk
  return (['records', 'aborted', 'producers'] as const)
    .map((content) => ({ name: chunk.name + ChunkSuffix[content], content, startOffset, endOffset, sizeBytes: 0 }))
    .filter(({ name }) => objectsOf(chunk).includes(name))
}

function fullReads({ bucket }: ChunkPorts, prefix: string, chunk: Chunk): Read[] {
  const stored = new StoredPartition(bucket, prefix)
  return partsOf(chunk).flatMap((part): Read[] => {
    if (part.content === 'aborted') return [{ ...part, run: () => bucket.uncachedJson(prefix + part.name) }]
    if (part.content === 'producers') return [{ ...part, run: () => stored.producers(chunk) }]
    return blocksOf(chunk).map((located) => ({
      ...part,
      startOffset: located.startOffset,
      endOffset: located.block.endOffset,
      sizeBytes: located.block.sizeBytes,
      run: () => stored.records(located),
    }))
  })
}

/** The manifest has only the size of the records, so the other objects must merely not be empty. */
function probes({ bucket }: ChunkPorts, prefix: string, chunk: Chunk, listed: ReadonlyMap<string, number>): Read[] {
  return partsOf(chunk).flatMap((part) => {
    const sizeBytes = part.content === 'records' ? chunk.sizeBytes : 1
    const isListed = (listed.get(part.name) ?? 0) >= sizeBytes
    return isListed ? [] : [{ ...part, run: () => bucket.probe(prefix + part.name, sizeBytes) }]
  })
}
