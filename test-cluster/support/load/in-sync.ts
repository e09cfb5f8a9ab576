import { eventually } from '../process/eventually.ts'
import type { WriteLoad } from './write-load.ts'

/** Waits until all replicas are in sync, so that two in-sync replicas remain when the next node stops. */
export async function allInSync(load: WriteLoad, topic: string): Promise<void> {
  await eventually(
    async () => {
      load.assertAlive()
      const partitions = await load.client.partitions(topic)
      return partitions.every((one) => one.isrNodes.length === 3)
    },
    { what: 'every partition has three in-sync replicas', withinMs: 60_000, everyMs: 50 },
  )
}
