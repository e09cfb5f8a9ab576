/** `kafka_controller_*`: cluster metrics, from each controller's own metadata image. */
import type { GaugeSample, Metrics } from '@kavka/kernel'
import type { ControllerMetricsView } from '@kavka/controller'

type NumberField = Exclude<keyof ControllerMetricsView, 'degradedBrokers'>

/** As in Kafka, every controller reports these counts. Aggregate them with `max`. */
export function registerControllerMetrics(metrics: Metrics, view: () => ControllerMetricsView): void {
  const gauge = (name: string, help: string, field: NumberField): void => {
    const collect = (): GaugeSample[] => [[view()[field]]]
    metrics.gauge({ name: `kafka_controller_kafkacontroller_${name}`, help, collect })
  }
  metrics.gauge({
    name: 'kavka_broker_degraded',
    help: 'On the active controller, the measured value of each degraded broker: milliseconds, or connections.',
    labels: ['broker', 'cause', 'demoted'],
    collect: () =>
      Array.from(view().degradedBrokers, ([id, { value, cause, isDemoted }]): GaugeSample => [
        Math.abs(value),
        String(id),
        cause,
        String(isDemoted),
      ]),
  })
  gauge('activecontrollercount', '1 on the active controller, otherwise 0.', 'activeControllerCount')
  gauge('offlinepartitionscount', 'Partitions without a leader.', 'offlinePartitionsCount')
  gauge(
    'preferredreplicaimbalancecount',
    'Partitions whose leader is not the preferred replica.',
    'preferredReplicaImbalanceCount',
  )
  gauge('globaltopiccount', 'Topics in the cluster.', 'globalTopicCount')
  gauge('globalpartitioncount', 'Partitions in the cluster.', 'globalPartitionCount')
  gauge('activebrokercount', 'Unfenced brokers.', 'activeBrokerCount')
  gauge('fencedbrokercount', 'Fenced brokers.', 'fencedBrokerCount')
  gauge(
    'timedoutbrokerheartbeatcount',
    'Brokers fenced because their heartbeats timed out.',
    'timedOutBrokerHeartbeatTotal',
  )
  gauge('newactivecontrollerscount', 'Times that this node became the active controller.', 'newActiveControllersTotal')
  gauge('metadataerrorcount', 'Metadata updates that this node failed to apply.', 'metadataErrorCount')
  registerCounters(metrics, view)
}

function registerCounters(metrics: Metrics, view: () => ControllerMetricsView): void {
  metrics.observedCounter({
    name: 'kafka_controller_controllerstats_uncleanleaderelections_total',
    help: 'Unclean leader elections: the new leader was in neither the ISR nor the ELR, such as the last known leader after a crash.',
    collect: () => [[view().uncleanLeaderElectionsTotal]],
  })
  metrics.observedCounter({
    name: 'kavka_risky_leader_elections_total',
    help: 'Elections of a leader that may lack acknowledged records.',
    collect: () => [[view().riskyLeaderElectionsTotal]],
  })
  metrics.observedCounter({
    name: 'kavka_silent_brokers_fenced_total',
    help: 'Brokers fenced before their session timeout because their host was silent or their process was unresponsive.',
    collect: () => [[view().silentBrokersFencedTotal]],
  })
  metrics.observedCounter({
    name: 'kafka_controller_kafkacontroller_timedoutbrokerheartbeat_total',
    help: 'Brokers fenced because their heartbeats timed out.',
    collect: () => [[view().timedOutBrokerHeartbeatTotal]],
  })
  metrics.observedCounter({
    name: 'kafka_controller_kafkacontroller_newactivecontrollers_total',
    help: 'Times that this node became the active controller.',
    collect: () => [[view().newActiveControllersTotal]],
  })
}
