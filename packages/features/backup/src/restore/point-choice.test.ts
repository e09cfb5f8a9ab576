import type { Uuid } from '@kavka/protocol'
import { choosePoint } from './point-choice.ts'

function choose(ids: readonly string[], backupId: string | null, atMs: number): string {
  const points = (id: string) =>
    [1, 2, 3].map((sequence) => ({ backupId: id as Uuid, sequence, timeMs: sequence * 1_000 }))
  const chosen = choosePoint(new Map(ids.map((id) => [id, points(id)])), { url: 's3://b', backupId, atMs })
  return chosen.ok ? `${chosen.value.backupId} ${chosen.value.sequence}` : chosen.error.message
}

test('a time selects the newest point at or before it', () => {
  expect([-1, 2_999, 2_000, 1_999].map((atMs) => choose(['a'], null, atMs))).toEqual(['a 3', 'a 2', 'a 2', 'a 1'])
  expect(choose(['a'], null, 999)).toContain('The oldest is from 1970-01-01T00:00:01.000Z')
})

test('the user must choose among several backups', () => {
  expect(choose([], null, -1)).toContain('has no restore points')
  expect(choose(['a', 'b'], null, -1)).toMatch(/several backups\. Select one with --backup: a .*, b /)
  expect(choose(['a'], 'c', -1)).toContain('has no backup c')
  expect(choose(['a', 'b'], 'b', -1)).toBe('b 3')
})
