/** Periodic work for the running tasks. A failure is logged, and the next round tries again. */
import { deleteRecords } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import type { Environment } from '../base/environment.ts'
import type { TaskId } from '../base/task-id.ts'
import { inputTopicsOf } from './held-task.ts'
import type { RunningTask } from './running-task.ts'

const TIMEOUT = { timeoutMs: 30_000 }

/** Deletes the processed and committed records of repartition topics, and the changelog records of expired windows. */
export class Purger {
  readonly #environment: Environment
  readonly #purged = new Map<string, number>()

  constructor(environment: Environment) {
    this.#environment = environment
  }

  async purge(tasks: readonly RunningTask[]): Promise<void> {
    const { admin, logger, halted } = this.#environment
    const partitions = tasks
      .flatMap(({ held, offsets }) => offsets.filter(({ topic }) => !held.subtopology.sourceTopics.includes(topic)))
      .concat(tasks.flatMap(({ guard, offsets }) => guard.purgeable(offsets)))
      .filter((one) => one.offset !== (this.#purged.get(topicPartitionName(one)) ?? 0))
      .map(({ topic, partition, offset }) => ({ topic, partition, beforeOffset: offset }))
    for (const { item, error } of await deleteRecords(admin, partitions, TIMEOUT)) {
      const name = topicPartitionName(item)
      if (error === null) this.#purged.set(name, item.beforeOffset)
      else if (!halted.aborted) logger.warn(`Failed to purge internal topic partition ${name}: ${error.message}`)
    }
    for (const { guard } of tasks) await guard.advance()
  }
}

/** When the smaller of two merged topics grows, a task gets another input, but the assignment stays the same. */
export async function tasksWithNewInputs({ admin }: Environment, tasks: readonly RunningTask[]): Promise<TaskId[]> {
  const absentOf = ({ held, offsets }: RunningTask): string[] =>
    inputTopicsOf(held.subtopology).filter((name) => !offsets.some(({ topic }) => topic === name))
  const topics = [...new Set(tasks.flatMap(absentOf))]
  if (topics.length > 0) await admin.refresh(topics, TIMEOUT)
  const exists = (topic: string, partition: number): boolean => admin.cluster.partition({ topic, partition }) !== null
  return tasks
    .filter((task) => absentOf(task).some((topic) => exists(topic, task.held.partition)))
    .map(({ held }) => held.id)
}
