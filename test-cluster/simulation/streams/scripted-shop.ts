/** The shop on a simulated broker, for scripted tests. One instance runs at a time unless a test starts more. */
import { Producer } from '@kavka/client'
import type { ClientProperties, KafkaClient } from '@kavka/client'
import type { RestoreProgress } from '@kavka/streams'
import { MemoryDisk } from '@kavka/streams/testing'
import type { Application, Disk } from '@kavka/streams/testing'
import { ShopClients } from '../../streams/shop-clients.ts'
import { Client } from '../clients/client.ts'
import { clientDepsOf } from '../clients/client-deps.ts'
import { playScenario, TieredCluster } from '../tiering/tiered-cluster.ts'
import type { TieredClusterOptions } from '../tiering/tiered-cluster.ts'
import { createInstance } from './instance.ts'

export interface ScriptedInstance {
  readonly host: Client
  readonly application: Application
  readonly restores: RestoreProgress[]
}

/** Idle brokers cost most of a test's time. */
export const QUICK_START = {
  'group.streams.initial.rebalance.delay.ms': '0',
  'group.streams.assignment.interval.ms': '0',
}

export function withScriptedShop(
  { properties }: Pick<TieredClusterOptions, 'properties'>,
  scenario: (shop: ScriptedShop) => Promise<void>,
): Promise<void> {
  const options = { properties: { ...QUICK_START, ...properties } }
  return playScenario(new ScriptedShop(options), async (shop) => {
    await shop.clients.createTopics()
    await scenario(shop)
  })
}

export class ScriptedShop extends TieredCluster {
  readonly clients = new ShopClients({
    bootstrap: this.cluster.bootstrapServers,
    random: this.client.random,
    scheduler: this.client.process,
    deps: clientDepsOf(this.client),
  })
  readonly admin: KafkaClient = this.clients.producer.client
  #instances = 0

  producer(settings: ClientProperties): Producer {
    return new Producer({ 'bootstrap.servers': this.cluster.bootstrapServers, ...settings }, clientDepsOf(this.client))
  }

  /** Does not start the instance. */
  create(disk: Disk = new MemoryDisk()): ScriptedInstance {
    const number = ++this.#instances
    const host = new Client(`shop-${number}`, this.client.address + number, this.cluster)
    const application = createInstance(host, disk, 1)
    const restores: RestoreProgress[] = []
    application.events.on('restore', (progress) => restores.push(progress))
    return { host, application, restores }
  }

  /** Starts an instance, lets it process the input that `write` sends, and closes it. Throws if a result is wrong. */
  async run(disk: Disk, write: (instance: ScriptedInstance) => Promise<unknown>): Promise<ScriptedInstance> {
    const instance = this.create(disk)
    await instance.application.start()
    await write(instance)
    await this.untilExact()
    await instance.application.close()
    return instance
  }

  untilExact(): Promise<void> {
    return this.until(async () => {
      await this.clients.check()
      return this.clients.model.missing === null
    })
  }
}
