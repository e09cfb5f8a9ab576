/** Intentional differences between the output of Kavka's and Kafka's tools, with reasons. */
export interface Departure {
  readonly session: string
  readonly kafka: string
  readonly kavka: string
  readonly why: string
}

export const departures: readonly Departure[] = [
  ...['alone/perf-tests', 'alone/share-groups', 'alone/streams-groups'].map((session) => ({
    session,
    kafka: '4.4.0',
    kavka: '4.3.1',
    why: 'all tools report the release that most of them match',
  })),
  {
    session: 'alone/share-groups',
    kafka: 'Dead, Stable, Empty',
    kavka: 'Empty, Dead, Stable',
    why: 'Kafka prints an unordered set',
  },
  {
    session: 'alone/topics',
    kafka: 'Failed to create new KafkaAdminClient',
    kavka: 'Failed to create new KafkaAdminClient: Invalid url in bootstrap.servers: nowhere',
    why: "Kafka's reason is only in a stack trace",
  },
  {
    session: 'cluster/reassign-partitions',
    kafka:
      'Unexpected end-of-input within/between Object entries\n at [Source: REDACTED (`StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION` disabled); line: 2, column: 1]',
    kavka: '{dir}/broken.json is no valid JSON: unexpected end of file at line 2, column 1',
    why: 'it names the file',
  },
  ...(
    [
      ['cluster/reassign-partitions', 'not a valid JSON', ': unexpected end of file at line 2, column 1'],
      ['cluster/delete-records', 'not a valid JSON', ': unexpected "p" at line 1, column 1'],
      [
        'cluster/leader-election',
        'election data is empty',
        ' or not valid JSON: unexpected end of file at line 2, column 1',
      ],
    ] as const
  ).map(([session, kafka, position]) => ({
    session,
    kafka,
    kavka: kafka + position,
    why: 'it names the position of the syntax error',
  })),
  {
    session: 'cluster/topics',
    kafka: ' because only 3 broker(s) are registered or some brokers have all their log directories cordoned.',
    kavka: ' because only 3 broker(s) are registered.',
    why: 'Kavka mentions cordons only if a broker is cordoned, and then names it',
  },
  {
    session: 'cluster/records',
    kafka:
      'The consumer rebalance protocol (KIP-848) is production-ready! Set group.protocol=consumer to try it out. ' +
      'See https://kafka.apache.org/documentation/#consumer_rebalance_protocol\n',
    kavka: '',
    why: 'the notice is unrelated to the command',
  },
  {
    session: 'cluster/configs',
    kafka:
      'flush.messages=9223372036854775807 sensitive=false synonyms={DEFAULT_CONFIG:log.flush.interval.messages=9223372036854775807}',
    kavka: 'flush.messages=1 sensitive=false synonyms={DEFAULT_CONFIG:log.flush.interval.messages=1}',
    why: 'Kavka syncs records before it acknowledges them',
  },
  {
    session: 'cluster/configs',
    kafka: 'DEFAULT_CONFIG:log.local.retention.bytes=-2',
    kavka: '',
    why: 'Kavka has no tiered storage, and no such setting of a broker',
  },
  {
    session: 'cluster/configs',
    kafka: '',
    kavka: '  errors.deadletterqueue.group.enable=false sensitive=false synonyms={}\n',
    why: 'dead-letter queues for share groups are newer than Kafka 4.3',
  },
  {
    session: 'cluster/configs',
    kafka: '',
    kavka: '  kavka.delivery.delay.ms=-1 sensitive=false synonyms={}\n',
    why: "delayed delivery to share groups is Kavka's own",
  },
  { session: 'cluster/configs', kafka: 'DEFAULT_CONFIG:log.local.retention.ms=-2', kavka: '', why: 'as above' },
  {
    session: 'cluster/configs',
    kafka: 'DEFAULT_CONFIG:log.cleaner.min.cleanable.ratio=0.5',
    kavka: '',
    why: 'Kavka has the setting for topics only',
  },
  {
    session: 'cluster/configs',
    kafka: ', DEFAULT_CONFIG:log.retention.hours=168',
    kavka: '',
    why: 'Kavka names the settings of the same name',
  },
  {
    session: 'cluster/cluster',
    kafka: "Cluster doesn't support removing voter because the kraft.version feature is 0",
    kavka:
      "Cluster doesn't support changing voters because the kraft.version feature is 0. Run `kafka-features upgrade --feature kraft.version=1` first, or use `kavka quorum`, which does that.",
    why: 'Kavka names the remedy',
  },
  {
    session: 'cluster/cluster',
    kafka:
      "Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe downgrade.",
    kavka: 'Local controller supports versions 30-30.',
    why: 'Kavka knows one metadata.version',
  },
  {
    session: 'cluster/cluster',
    kafka:
      'Unsupported metadata.version downgrade from 30 to 21. Refusing to perform the requested downgrade because it might delete metadata information.',
    kavka: 'Invalid update version 21 for feature metadata.version. Local controller supports versions 30-30.',
    why: 'as above',
  },
  {
    session: 'cluster/cluster',
    kafka: 'Local controller 1 does not support this feature.',
    kavka: 'The controller does not support the given upgrade/downgrade level: unknown feature.',
    why: 'other words',
  },
  {
    session: 'cluster/cluster',
    kafka: 'Local controller 1 only supports versions 0-1',
    kavka: 'Local controller supports versions 0-1.',
    why: 'other words',
  },
  ...['follower', 'leader'].map((side) => ({
    session: 'cluster/reassign-partitions',
    kafka: `DYNAMIC_BROKER_CONFIG:${side}.replication.throttled.rate=5000000}`,
    kavka: `DYNAMIC_BROKER_CONFIG:${side}.replication.throttled.rate=5000000, DEFAULT_CONFIG:${side}.replication.throttled.rate=9223372036854775807}`,
    why: 'Kavka reports the default of every setting',
  })),
]
