/**
 * Threads join, leave and report restore progress. A stateful task must move only to a thread that has restored its
 * state, and the assignment must converge.
 */
import { seededRandom } from '@kavka/kernel'
import { chosenSeeds } from '@kavka/testkit'
import { NO_TASKS } from '../tasks.ts'
import type { TaskId, TaskSets } from '../tasks.ts'
import type { KnownState } from './held-moves.ts'
import { assignSticky } from './sticky.ts'
import type { TaskAssignment } from './sticky.ts'
import { finished } from '../../assigned/assignment-steps.ts'

const ROUNDS_MAX = 60

class Application {
  readonly processes = new Map<string, string>()
  targets: ReadonlyMap<string, TaskSets> = new Map()
  /** Keyed by process ID. */
  readonly #restored = new Map<string, Set<TaskId>>()
  readonly #options: { readonly tasks: number; readonly standbyReplicas: number; readonly max: number }

  constructor(options: { readonly tasks: number; readonly standbyReplicas: number; readonly max: number }) {
    this.#options = options
  }

  get owners(): ReadonlyMap<TaskId, string> {
    return new Map(
      [...this.targets].flatMap(([memberId, { active }]) =>
        Array.from(active, (task) => [task, this.processes.get(memberId)!] as const),
      ),
    )
  }

  has(processId: string, task: TaskId): boolean {
    return this.#restored.get(processId)?.has(task) === true
  }

  assign(): TaskAssignment {
    const members = Array.from(this.processes, ([memberId, processId]) => {
      const before = this.targets.get(memberId) ?? NO_TASKS
      const member = {
        instanceId: null,
        rackId: null,
        clientId: '',
        clientHost: '',
        rebalanceTimeoutMs: 0,
        topologyEpoch: 0,
        processId,
        userEndpoint: null,
        clientTags: [],
      }
      return { memberId, member, before, working: before.active }
    })
    const state: KnownState = {
      hasState: () => true,
      isRestored: (memberId, task) => this.has(this.processes.get(memberId)!, task),
      isRestoring: () => false,
      reports: () => true,
    }
    const { tasks, standbyReplicas, max } = this.#options
    const subtopologies = [
      { subtopologyId: '0', taskCount: tasks, stateChangelogTopics: ['store'] },
      { subtopologyId: '1', taskCount: 3, stateChangelogTopics: [] },
    ]
    const assignment = finished(assignSticky(members, subtopologies, { standbyReplicas, warmups: { max, state } }))
    this.targets = assignment.targets
    return assignment
  }

  /** Active tasks count as restored. Standby and warm-up tasks finish when `isDone` returns true. */
  restore(isDone: () => boolean): void {
    for (const [memberId, { active, standby, warmup }] of this.targets) {
      const processId = this.processes.get(memberId)!
      const restored = this.#restored.getOrInsertComputed(processId, () => new Set())
      for (const task of [...active, ...[...standby, ...warmup].filter(isDone)]) restored.add(task)
    }
  }
}

test.each(chosenSeeds(40))('stateful tasks move only to restored state, within the warm-up limit, SEED=%i', (seed) => {
  const random = seededRandom(seed)
  const options = { tasks: 1 + random.below(12), standbyReplicas: random.below(3), max: 1 + random.below(3) }
  const application = new Application(options)
  for (let step = 0; step < 6; step++) {
    if (application.processes.size > 1 && random.below(3) === 0)
      application.processes.delete([...application.processes.keys()][0]!)
    else application.processes.set(`m${step}`, `p${step >> 1}`)
    let rounds = 0
    for (let last = ''; ; rounds++) {
      const before = application.owners
      const present = new Set(application.processes.values())
      const { targets, awaited } = application.assign()
      const { owners } = application
      expect(owners.size).toBe(options.tasks + 3)
      expect([...targets.values()].reduce((sum, { warmup }) => sum + warmup.size, 0)).toBeLessThanOrEqual(options.max)
      for (const [task, processId] of owners) {
        const isCold =
          task.startsWith('0_') &&
          present.has(before.get(task) ?? '') &&
          before.get(task) !== processId &&
          !application.has(processId, task)
        expect(isCold).toBe(false)
      }
      const now = JSON.stringify([...owners].toSorted())
      if (awaited.size === 0 && now === last) break
      last = now
      application.restore(() => random.below(2) === 0)
      expect(rounds).toBeLessThan(ROUNDS_MAX)
    }
    const sizes = [...application.targets.values()].map(({ active }) => active.size)
    expect(Math.max(...sizes) - Math.min(...sizes)).toBeLessThan(2)
    expect([...application.targets.values()].some(({ warmup }) => warmup.size > 0)).toBe(false)
  }
})
