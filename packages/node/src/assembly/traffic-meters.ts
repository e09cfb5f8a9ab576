/** Creates the meters of client traffic, and the survey and the overload watch that read them. */
import { RequestMeters, TopicMeters } from '@kavka/broker'
import type { Metrics } from '@kavka/kernel'
import { OverloadWatch } from '../vitals/overload-watch.ts'
import { TrafficSurvey } from '../vitals/traffic-survey.ts'
import type { BrokerSide } from './broker-side.ts'
import type { PartDependencies } from './node-settings.ts'

interface TrafficMeters {
  readonly requestMeters: RequestMeters
  /** Null on a dedicated controller, like `overload`. */
  readonly topicMeters: TopicMeters | null
  readonly overload: OverloadWatch | null
}

export function createTrafficMeters(
  broker: BrokerSide | null,
  { metrics, scheduler, loggers }: PartDependencies & { readonly metrics: Metrics },
): TrafficMeters {
  const requestMeters = new RequestMeters(metrics)
  if (broker === null) return { requestMeters, topicMeters: null, overload: null }
  const meters = { requestMeters, topicMeters: new TopicMeters(metrics) }
  const logger = loggers.get('kafka.server.BrokerLifecycleManager')
  const replicas = () => broker.replicas.partitions()
  const survey = new TrafficSurvey({ ...meters, scheduler, replicas })
  return { ...meters, overload: new OverloadWatch({ scheduler, logger, survey }) }
}
