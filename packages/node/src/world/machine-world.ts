/** The real environment of a node that runs in its own process. */
import { performance } from 'node:perf_hooks'
import { getHeapStatistics } from 'node:v8'
import { nodeFileSystem, systemRandom, systemScheduler } from '@kavka/kernel'
import { LevelStore, systemProcesses, ThreadedBatchWorkers, ThreadedCleaningRunner } from '@kavka/storage'
import { descriptorsMax, machineNet } from '@kavka/network'
import { openObjectStore } from '@kavka/object-store'
import { registerDiskMetrics } from '../metrics/disk-metrics.ts'
import { registerProcessMetrics } from '../metrics/event-loop-metrics.ts'
import { lockFile } from './file-lock.ts'
import { createGrpcTransport } from './grpc-transport.ts'
import { lastingHeapBytesMax } from './lasting-heap.ts'
import { mountPointOf } from './mount-point.ts'
import { stateDirectoryOf } from './state-directory.ts'
import type { World } from './world.ts'

export const machineWorld: World = {
  scheduler: systemScheduler,
  calendar: systemScheduler,
  random: systemRandom,
  fs: nodeFileSystem,
  openStore: (directory, logger) =>
    LevelStore.open(directory, { owner: logger && { logger, scheduler: systemScheduler } }),
  openObjectStore: (settings) => openObjectStore(settings, { scheduler: systemScheduler, random: systemRandom }),
  processes: systemProcesses,
  lockFile,
  mountPointOf,
  get stateDirectory() {
    return stateDirectoryOf(process.env)
  },
  createCleaningRunner: (inline) => new ThreadedCleaningRunner(inline),
  createBatchWorkers: (logger) => new ThreadedBatchWorkers({ scheduler: systemScheduler, logger }),
  net: machineNet,
  createTransport: createGrpcTransport,
  process: {
    get descriptorsMax() {
      return descriptorsMax()
    },
    cpuMs: () => {
      const { user, system } = process.cpuUsage()
      return (user + system) / 1000
    },
    loopActiveMs: () => performance.eventLoopUtilization().active,
    get heapBytesMax() {
      return getHeapStatistics().heap_size_limit
    },
    get lastingHeapBytesMax() {
      return lastingHeapBytesMax()
    },
    describe: (metrics) => {
      registerProcessMetrics(metrics, systemScheduler)
      registerDiskMetrics(metrics, systemScheduler)
    },
  },
}
