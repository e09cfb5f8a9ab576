/** Instances that start in the background and rebalance quickly. A failed instance fails the test. */
import type { StreamsConfig } from '@kavka/streams'
import { MemoryDisk } from '@kavka/streams/testing'
import type { Application, Disk } from '@kavka/streams/testing'
import { EventTopics } from '../../streams/event-topics.ts'
import type { Client } from '../clients/client.ts'
import { playScenario } from '../tiering/tiered-cluster.ts'
import { ScriptedApplication } from './scripted-application.ts'
import type { Define } from './scripted-application.ts'
import { QUICK_START } from './scripted-shop.ts'

export interface Instance {
  readonly host: Client
  readonly application: Application
  readonly disk: Disk
}

const FAST_REBALANCES = {
  'group.streams.heartbeat.interval.ms': '500',
  'group.streams.min.heartbeat.interval.ms': '500',
}

export function withSimulatedApplication(
  scenario: (world: SimulatedApplication) => Promise<void>,
  nodeCount = 1,
): Promise<void> {
  const properties = { ...QUICK_START, ...FAST_REBALANCES, 'default.replication.factor': String(nodeCount) }
  const world = new SimulatedApplication({ nodeCount, voterCount: nodeCount, properties })
  return playScenario(world, () => Promise.race([scenario(world), world.failure.promise]))
}

export class SimulatedApplication extends ScriptedApplication {
  readonly topics = new EventTopics(this.producer)
  readonly failure = Promise.withResolvers<never>()

  spawn(define: Define, config: Partial<StreamsConfig> = {}, disk: Disk = new MemoryDisk()): Instance {
    const application = this.create(define, disk, config)
    Promise.all([application.start(), application.stopped]).catch(this.failure.reject)
    return { host: this.instanceHosts.at(-1)!, application, disk }
  }

  /** Repeats an assertion until it passes, and throws its last error after `withinMs`. */
  async eventually(assertion: () => unknown, withinMs = 60_000): Promise<void> {
    for (const untilMs = this.world.nowMs + withinMs; ; await this.sleep(500)) {
      try {
        await assertion()
        return
      } catch (error) {
        if (this.world.nowMs > untilMs) throw error
      }
    }
  }
}
