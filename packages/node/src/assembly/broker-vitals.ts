/** Connects the `VitalsMonitor` to the parts of a broker that it measures. */
import type { Metrics } from '@kavka/kernel'
import type { DiskMeter } from '../vitals/disk-meter.ts'
import type { OverloadWatch } from '../vitals/overload-watch.ts'
import { VitalsMonitor } from '../vitals/vitals-monitor.ts'
import type { World } from '../world/world.ts'
import type { BrokerSide } from './broker-side.ts'
import type { NodeListeners } from './listeners.ts'
import type { MetadataSide } from './metadata-side.ts'
import type { NodeSettings, PartDependencies } from './node-settings.ts'

export function watchVitals(
  { config }: NodeSettings,
  {
    metadata,
    broker,
    limits,
    listeners,
    overload,
  }: NodeListeners & { metadata: MetadataSide; broker: BrokerSide; overload: OverloadWatch },
  deps: PartDependencies & Pick<World, 'process'> & { readonly disks: DiskMeter; readonly metrics: Metrics },
): VitalsMonitor {
  return new VitalsMonitor(
    { sessionTimeoutMs: config.brokerSessionTimeoutMs },
    {
      ...deps,
      logger: deps.loggers.get('kafka.server.BrokerLifecycleManager'),
      overload,
      membership: broker.membership,
      cpuMs: () => deps.process.cpuMs?.() ?? 0,
      loopActiveMs: () => deps.process.loopActiveMs?.() ?? 0,
      connectionsMax: () => limits.clientsMax,
      clockOffsetMs: () => metadata.clock.offsetMs,
      refusedConnections: () => limits.turnedAway,
      followerStalls: (stepMs) => broker.replicas.followerStalls.sample(stepMs),
      leaderStalls: (stepMs) => broker.replicas.leaderStalls.sample(stepMs),
      hasOtherBrokers: () => metadata.loader.image.brokers.size > 1,
      rejectClients: (reason) => {
        for (const listener of listeners) if (listener.role === 'broker') listener.rejectClients(reason)
      },
    },
  )
}
