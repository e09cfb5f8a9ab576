import { simulate } from '../simulate.ts'
import { playSeeds } from './seed-pool.ts'

const FROM = 1

test('worker processes produce the same runs as a single process', async () => {
  const hashes = new Map<number, number>()
  await playSeeds(
    { workers: 2, from: FROM, seedsMax: 2, seconds: Infinity },
    {
      played: ({ seed, hash }) => hashes.set(seed, hash),
      lost: (seed, problem) => {
        throw new Error(`seed ${seed}: ${problem}`)
      },
    },
  )
  expect([...hashes.keys()].toSorted()).toEqual([FROM, FROM + 1])
  expect(hashes.get(FROM)).toBe((await simulate({ seed: FROM })).hash)
}, 60_000)

test('an aborted pool finishes the seeds it has started', async () => {
  const interrupted = new AbortController()
  const played: number[] = []
  await playSeeds(
    { workers: 1, from: FROM, seedsMax: Infinity, seconds: Infinity, signal: interrupted.signal },
    {
      played: ({ seed }) => {
        played.push(seed)
        interrupted.abort()
      },
      lost: (seed, problem) => {
        throw new Error(`seed ${seed}: ${problem}`)
      },
    },
  )
  expect(played).toEqual([FROM, FROM + 1])
}, 60_000)
