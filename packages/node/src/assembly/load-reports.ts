/** Serves the report behind `kavka top`. */
import { CLUSTER } from '@kavka/broker'
import type { FeatureReports } from '@kavka/broker'
import { forEachInSlices } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import type { LoadReport, PartitionLoad } from '@kavka/protocol'
import type { TrafficSurvey } from '../vitals/traffic-survey.ts'

const WINDOW_MS = 2_000

export function loadReports(survey: TrafficSurvey, scheduler: Scheduler): FeatureReports {
  return {
    reports: {
      load: async (_query, may): Promise<LoadReport> => {
        // Waiting here would delay the later responses of the connection.
        const result = survey.read(WINDOW_MS)
        if (typeof result === 'number') return { readyInMs: Math.ceil(result) }
        const traffic = await result
        const isVisible = new Map<string, boolean>()
        const partitions: PartitionLoad[] = []
        await forEachInSlices(scheduler, traffic.partitions, ({ growthPerSecond: _, ...load }) => {
          if (load.bytesInPerSecond + load.bytesOutPerSecond === 0) return
          if (isVisible.getOrInsertComputed(load.topic, (topic) => may('Describe Topic', topic))) partitions.push(load)
        })
        return { clients: may('Describe Cluster', CLUSTER) ? traffic.clients : null, partitions }
      },
    },
  }
}
