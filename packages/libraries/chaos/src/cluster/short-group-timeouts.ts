/**
 * Kafka's default session and lock timeouts outlast most faults. These shorter ones let groups replace dead members
 * during a run.
 */
export const shortGroupTimeouts: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    ['consumer', 'share', 'streams'].flatMap((kind) => [
      [`group.${kind}.min.session.timeout.ms`, '6000'],
      [`group.${kind}.session.timeout.ms`, '6000'],
      [`group.${kind}.min.heartbeat.interval.ms`, '500'],
      [`group.${kind}.heartbeat.interval.ms`, '500'],
    ]),
  ),
  'group.share.min.record.lock.duration.ms': '3000',
  'group.share.record.lock.duration.ms': '3000',
  'group.share.delivery.count.limit': '10',
  'group.share.initialize.retry.interval.ms': '2000',
  'group.streams.num.standby.replicas': '1',
}
