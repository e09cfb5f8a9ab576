/** Gives the parts of a node the wall time of the cluster's majority. */
import type { LoggerLevels } from '@kavka/broker'
import { ClusterClock } from '@kavka/controller'
import { nodeId as brandedNodeId } from '@kavka/protocol'
import type { World } from '../world/world.ts'
import type { NodeSettings } from './node-settings.ts'

interface NodeClocks extends Pick<World, 'scheduler' | 'calendar'> {
  readonly clusterClock: ClusterClock
}

export function clocksOf({ config }: NodeSettings, world: World, loggers: LoggerLevels): Omit<NodeClocks, 'scheduler'> {
  const clusterClock = new ClusterClock(
    {
      nodeId: brandedNodeId(config.nodeId),
      skewMsMax: config.kavkaClockSkewMaxMs,
      isShared: world.isClockShared === true,
    },
    { clock: world.scheduler, log: loggers.get('org.apache.kafka.raft.KafkaRaftClient') },
  )
  return { clusterClock, calendar: clusterClock.corrected(world.calendar) }
}

/** For the parts that write transaction markers or validate tokens by `scheduler`. They must not hold a lease. */
export function withClusterTime<Dependencies extends NodeClocks>(deps: Dependencies): Dependencies {
  return { ...deps, scheduler: deps.clusterClock.corrected(deps.scheduler) }
}
