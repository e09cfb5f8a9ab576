/** Derives the disks and their usable space from a survey. */
import type { PlanDirectory } from '@kavka/placement'
import { hostOf, rebuiltReplicaOf } from '@kavka/controller'
import type { IndexedImage } from '@kavka/controller'
import type { NodeId } from '@kavka/protocol'
import { nameOf, sizesIn } from './survey.ts'
import type { Survey, SurveyedDirectory, SurveyedReplica } from './survey.ts'

export type UsedDirectory = SurveyedDirectory & PlanDirectory

/** The online directories of each broker. The free space excludes the rest of the copies that are in flight. */
export function diskUsage(image: IndexedImage, survey: Survey): ReadonlyMap<number, readonly UsedDirectory[]> {
  const sizes = sizesIn(survey)
  const isCopy = (id: number, { topic: name, partition, isFuture }: SurveyedReplica): boolean => {
    const topic = image.topics.byName.get(name)
    if (isFuture || topic === undefined) return isFuture
    const isAdded = topic.partitions[partition]?.addingReplicas.includes(id as NodeId) === true
    return isAdded || rebuiltReplicaOf(image, topic.id, partition) === id
  }
  // The processes of a host list their subdirectories of the same disks in the same order.
  const diskOf = (id: number, { device }: SurveyedDirectory, at: number): string =>
    `${hostOf(image, id)} ${device ?? `#${at}`}`
  const pendingBytes = new Map<string, number>()
  for (const [id, directories] of survey) {
    for (const [at, directory] of directories.entries()) {
      const disk = diskOf(id, directory, at)
      for (const copy of directory.replicas.filter((replica) => isCopy(id, replica)))
        pendingBytes.set(disk, (pendingBytes.get(disk) ?? 0) + sizes.get(nameOf(copy))! - copy.bytes)
    }
  }
  const usageOf = (id: number, directory: SurveyedDirectory, at: number): UsedDirectory => {
    const { space, replicas } = directory
    const disk = diskOf(id, directory, at)
    return {
      ...directory,
      disk,
      space: space && { ...space, freeBytes: Math.max(0, space.freeBytes - (pendingBytes.get(disk) ?? 0)) },
      count: replicas.length,
      bytes: replicas.reduce((sum, { bytes }) => sum + bytes, 0),
    }
  }
  return new Map(
    Array.from(survey, ([id, all]) => [id, all.map((one, at) => usageOf(id, one, at)).filter((one) => one.isOnline)]),
  )
}
