/** Lets the restore of one partition skip a lost object, if the user has allowed that. */
import { RESTORE_LOSSES_MAX } from '@kavka/controller'
import type { RestoreLoss } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition, Uuid } from '@kavka/protocol'
import { isLost } from '@kavka/tiering'
import type { TierError } from '@kavka/tiering'
import { DONE, updateRestore } from '../backup-context.ts'
import type { BackupContext, Problem, Work } from '../backup-context.ts'

export function isLostObject(error: Problem): boolean {
  return 'kind' in error && isLost(error as TierError)
}

export class PartitionLosses {
  readonly #context: BackupContext
  readonly #restoreId: Uuid
  readonly #partition: TopicPartition

  constructor(context: BackupContext, restoreId: Uuid, partition: TopicPartition) {
    this.#context = context
    this.#restoreId = restoreId
    this.#partition = partition
  }

  get areAllowed(): boolean {
    return this.#context.image().restores.byId.get(this.#restoreId)?.allowsDataLoss === true
  }

  maySkip(error: Problem): boolean {
    return this.areAllowed && isLostObject(error)
  }

  /** Call it before the skip, so that a failover cannot hide the loss. */
  async report({ key, startOffset, endOffset }: Omit<RestoreLoss, 'topic' | 'partition'>): Work {
    const { image, logger } = this.#context
    const restoreId = this.#restoreId
    const partition = topicPartitionName(this.#partition)
    const offsets = startOffset < endOffset ? `offsets ${startOffset} to ${endOffset - 1}` : 'a producer snapshot'
    logger.warn(
      { event: 'backup-restore-skipped', restoreId, partition, key, startOffset, endOffset },
      `The restore skips ${offsets} of partition ${partition}, because object ${key} is missing or corrupt`,
    )
    const listed = image().restores.byId.get(restoreId)?.losses ?? []
    if (listed.length >= RESTORE_LOSSES_MAX && !listed.some((one) => one.key === key)) return DONE
    const losses = [{ ...this.#partition, key, startOffset, endOffset }]
    return updateRestore(this.#context, { action: 'lost', restoreId, losses })
  }
}
