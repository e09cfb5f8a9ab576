import { BrokerError } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import type { Assignment, TaskRole } from '../base/task-id.ts'
import { heartbeatFailure, StatusWatch } from './group-problems.ts'
import { assignmentOf, taskFields } from './heartbeat-fields.ts'
import { reconcile, reportedTasks } from './reconcile.ts'

const tasks = (roles: Record<string, TaskRole>): Assignment => new Map(Object.entries(roles))

test('says what to do about added partitions and about denied internal topics', () => {
  const status = { statusCode: 2, statusDetail: 'expected 3, found 1' }
  expect(() => new StatusWatch('app').update([status], 0)).toThrow('reset the application')
  const denied = heartbeatFailure('app', new BrokerError(ErrorCode.TOPIC_AUTHORIZATION_FAILED))
  expect(String(denied)).toContain('topics with the prefix app-')
})

test('closes and opens only the tasks that change or are outdated', () => {
  const held = tasks({ '0_0': 'active', '0_1': 'active', '0_2': 'warmup', '0_3': 'active' })
  const target = tasks({ '0_0': 'active', '0_2': 'active', '0_3': 'active', '1_0': 'standby' })
  expect(reconcile(held, target, ['0_3', '9_9'])).toEqual({
    close: ['0_1', '0_2', '0_3'],
    open: tasks({ '0_2': 'active', '0_3': 'active', '1_0': 'standby' }),
  })
})

test('reports an active task from its assignment until it is closed', () => {
  const held = tasks({ '0_0': 'active', '0_1': 'warmup', '0_2': 'standby' })
  const target = tasks({ '0_0': 'standby', '0_1': 'active', '0_3': 'active' })
  expect(reportedTasks(held, target)).toEqual(tasks({ '0_0': 'active', '0_1': 'active', '0_3': 'active' }))
})

test('converts an assignment to the fields of a heartbeat and back', () => {
  const assignment = tasks({ '0_0': 'active', '0_10': 'active', '11_1': 'standby', '2_1': 'warmup' })
  expect(assignmentOf(taskFields(assignment))).toEqual(assignment)
  expect(assignmentOf({ activeTasks: null, standbyTasks: null, warmupTasks: null })).toBeNull()
})

test('fails only if internal topics stay missing without a break', () => {
  const watch = new StatusWatch('app')
  const missing = [{ statusCode: 3, statusDetail: 'Internal topics are missing: x' }]
  expect(watch.update(missing, 0)).toEqual(missing)
  expect(watch.update(missing, 59_000)).toEqual([])
  expect(watch.isClear).toBe(false)
  watch.update([], 59_500)
  expect(watch.isClear).toBe(true)
  watch.update(missing, 61_000)
  expect(() => watch.update(missing, 121_000)).toThrow('(MISSING_INTERNAL_TOPICS): Internal topics are missing: x.')
})
