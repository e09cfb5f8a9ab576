import type { AcceptedDifference } from './accepted.ts'

const NOT_YET = 'Not done yet'

/** Differences that are meant. What users meet of them stands in docs/differences.md. */
export const acceptedDifferences: readonly AcceptedDifference[] = [
  // What Kavka does not have yet. Whoever builds it deletes these.
  {
    api: 'ApiVersions', field: 'apiKeys/*', kavka: 'nothing',
    why: `${NOT_YET}: changes of the quorum.`,
  },
  {
    api: 'ApiVersions', field: 'supportedFeatures/*/maxVersion', kavka: '0',
    why: `${NOT_YET}: a changing quorum.`,
  },
  {
    api: 'DescribeConfigs', field: 'results/2 compacted/configs/*/synonyms/log.*', kavka: 'nothing',
    why: `${NOT_YET}: the brokers' defaults for tiered storage.`,
  },
  {
    api: 'DescribeConfigs', caseName: 'the broker', field: 'results/4 1/configs/*', kavka: 'nothing',
    why: 'Settings of what Kavka does not have are not shown.',
  },

  // What Kavka has and Apache Kafka 4.3.1 has not.
  { api: '*', field: '*/errors.deadletterqueue.group.enable', kafka: 'nothing', why: 'A topic says itself whether it takes dead letters of share groups.' },
  { api: '*', field: '*/kavka.delivery.delay.ms', kafka: 'nothing', why: 'Share groups get records when they are due.' },

  // Safer, or clearer.
  {
    api: 'DescribeConfigs', caseName: 'the broker', field: '*/socket.listen.backlog.size/*', kafka: '"50"', kavka: '"4096"',
    why: 'Clients that come all at once do not wait a second for TCP to try again.',
  },
  {
    api: 'Metadata', caseName: 'a missing topic that is created*', field: 'topics/new/*',
    why: 'Kavka tells of the topic at once, Apache Kafka calls it unknown first.',
  },
  { api: '*', field: '*flush*/value', kafka: '"9223372036854775807"', kavka: '"1"', why: 'Records are synced before they are acknowledged.' },
  {
    api: '*', field: '*add.partitions.to.txn.retry.backoff.max.ms*/value', kafka: '"100"', kavka: '"1000"',
    why: 'A client that is refused comes again after a pause of up to two seconds, for markers that take a moment.',
  },
  { api: 'Produce', caseName: 'one partition twice', field: '*', why: 'Apache Kafka drops one of two batches for the same partition and acknowledges it.' },
  { api: 'Fetch', caseName: 'a partition twice', field: '*', why: 'Each is answered, Apache Kafka answers one.' },
  {
    api: 'Fetch', caseName: 'bytes for two records', field: '*/records',
    why: 'Kavka sends whole batches, Apache Kafka cuts the last one off where the limit is.',
  },
  {
    api: 'Fetch', caseName: 'an isolation level that does not exist', field: '*',
    why: 'Apache Kafka fails with an unknown error, Kavka reads as with level 0.',
  },
  { api: 'Metadata', caseName: 'a topic without name and id', field: '*', why: 'Apache Kafka fails with an unknown error.' },
  { api: 'IncrementalAlterConfigs', caseName: 'an operation that does not exist', field: '*', kafka: '-1', why: 'Apache Kafka fails with an unknown error.' },
  { api: 'IncrementalAlterConfigs', caseName: 'topic: min.cleanable.dirty.ratio=NaN', field: '*', why: 'Apache Kafka takes what is no number.' },
  { api: 'IncrementalAlterConfigs', caseName: 'topic: internal.segment.bytes=-1', field: '*', why: 'Apache Kafka takes a size below zero.' },
  { api: 'IncrementalAlterConfigs', caseName: 'broker: log.retention.ms=*', field: '*', kafka: '*-2*', why: 'Apache Kafka takes a time below zero.' },
  { api: 'IncrementalAlterConfigs', caseName: 'broker: log.retention.ms=-2', field: 'responses/4 1/errorCode', why: 'Apache Kafka takes a time below zero.' },
  { api: 'UpdateFeatures', caseName: 'a feature twice', field: '*', why: 'Apache Kafka takes one of the two.' },
  { api: 'AlterPartitionReassignments', caseName: 'a * twice', field: '*/errorCode', kavka: '42', why: 'Apache Kafka takes one of the two.' },
  { api: 'DescribeConfigs', caseName: 'a resource twice', field: '* #2', kavka: 'nothing', why: 'A small request must not make a large answer.' },
  { api: 'DescribeGroups', caseName: 'a group twice', field: '* #2', kavka: 'nothing', why: 'A small request must not make a large answer.' },
  {
    api: 'ElectLeaders', caseName: 'all partitions', field: 'replicaElectionResults/*', kavka: 'nothing',
    why: 'Topics in which nothing was to be elected are left out.',
  },
  {
    api: 'FindCoordinator', caseName: 'a transactional id', field: '*',
    why: 'Kavka answers when the topic of the coordinators is created, Apache Kafka sends clients away meanwhile.',
  },
  {
    api: 'FindCoordinator', caseName: 'a share group', field: '*',
    why: 'Kavka answers when the topic of the coordinators is created, Apache Kafka sends clients away meanwhile.',
  },
  { api: '*', field: '*configs/errors.deadletterqueue.*', kafka: 'nothing', why: 'Dead letters of share groups (KIP-1191) came after Apache Kafka 4.3.' },
  ...['streams.acceptable.recovery.lag', 'streams.num.warmup.replicas', 'streams.task.offset.interval.ms'].map((name): AcceptedDifference => {
    return { api: '*', field: `*configs/${name}`, kafka: 'nothing', why: 'Warm-up tasks of Kafka Streams came after Apache Kafka 4.3.' }
  }),
  {
    api: 'IncrementalAlterConfigs', caseName: 'group: streams.task.offset.interval.ms=60000', field: '*',
    why: 'Warm-up tasks of Kafka Streams came after Apache Kafka 4.3.',
  },
  { api: 'AddPartitionsToTxn', field: '', why: 'Versions for brokers: Apache Kafka fails without an answer where nothing is asked for.' },
  { api: 'ElectLeaders', caseName: 'a partition twice', field: '* #2', kavka: 'nothing', why: 'Each partition is answered once.' },
  { api: 'ElectLeaders', caseName: 'an election that does not exist', field: '*', kavka: 'nothing', why: 'The error of the whole request says it.' },

  {
    api: 'AddPartitionsToTxn', caseName: 'a missing *', field: '*', kavka: '0',
    why: 'Leaders alone send these versions, for partitions that they lead: a coordinator that has not heard of one yet believes them.',
  },
  { api: 'AddPartitionsToTxn', caseName: 'a missing *', field: 'after/*', why: 'The partition is in the transaction then.' },

  {
    api: 'ConsumerGroupHeartbeat', caseName: 'another subscription', field: 'heartbeatIntervalMs', kavka: '500',
    why: 'Who waits for an assignment asks again soon, and not after the usual time.',
  },
  { api: 'ShareGroupHeartbeat', caseName: 'the first member', field: 'heartbeatIntervalMs', kavka: '500', why: 'Who has nothing to read yet asks again soon.' },
  {
    api: 'ShareGroupHeartbeat', caseName: 'the epoch before', field: 'assignment',
    why: 'Who names an earlier epoch has not heard the last answer: it is told again what it reads.',
  },
  {
    api: 'ShareGroupHeartbeat', field: 'errorCode', kafka: '69', kavka: '25',
    why: 'The group was deleted while the member was silent: told that it is unknown it joins again.',
  },
  { api: 'ShareFetch', caseName: 'a topic that is not there', field: '*', why: 'The topic is named with its error; Apache Kafka fails as a whole.' },
  {
    api: 'InitializeShareGroupState', caseName: 'the same epoch', field: 'after/*',
    why: 'It is a request that comes again: Apache Kafka forgets what was accepted meanwhile.',
  },
  {
    api: 'DeleteShareGroupState', caseName: 'a partition', field: 'after/*Epoch',
    why: 'The epoch of a deleted state is kept for an hour: what its group asked for and comes late is known by it.',
  },
  { api: 'DescribeShareGroupOffsets', caseName: 'a missing partition', field: '', kafka: '{"reaction":"late"}', why: 'Apache Kafka never answers.' },
  {
    api: 'StreamsGroupHeartbeat', caseName: 'a group that does not exist', field: 'errorCode', kafka: '69', kavka: '25',
    why: 'The group was deleted while the member was silent: told that it is unknown it joins again.',
  },
  { api: 'ApiVersions', field: 'apiKeys/88/maxVersion', kavka: '1', why: 'Clients of Apache Kafka 4.4 say only in this version how far they have restored state.' },
  { api: 'StreamsGroupHeartbeat', field: 'acceptableRecoveryLag*', why: 'State is restored before its task moves, as from Apache Kafka 4.4 on.' },
  { api: 'StreamsGroupHeartbeat', field: 'taskOffsetIntervalMs', kafka: '0', why: 'State is restored before its task moves, as from Apache Kafka 4.4 on.' },
  { api: 'StreamsGroupHeartbeat', field: 'topologyDescriptionRequired', kafka: 'nothing', why: 'A field of Apache Kafka 4.4.' },
  { api: 'StreamsGroupHeartbeat', caseName: 'a member with an endpoint', field: 'endpointInformationEpoch', why: 'Apache Kafka tells the first member twice.' },
  {
    api: 'ConsumerGroupHeartbeat', field: 'errorCode', kafka: '69', kavka: '25',
    why: 'The group changed over while the member was silent: told that it is unknown it joins again, at Apache Kafka\'s error clients give up.',
  },
  {
    api: 'AddPartitionsToTxn', caseName: 'a partition by *', field: 'resultsByTransaction/*/partitionErrorCode', kavka: '49',
    why: 'Leaders alone send these versions, for partitions that they lead: a coordinator that has not heard of one yet believes them.',
  },
  { api: 'DescribeUserScramCredentials', caseName: 'all by *', field: '', kafka: '{"reaction":"late"}', why: 'Apache Kafka never answers those who may not ask.' },
  {
    api: 'ExpireDelegationToken', caseName: 'that of Ann by *', field: '*', kavka: '62',
    why: 'A token that was ended at once is gone; Apache Kafka goes on finding it.',
  },
  { api: 'ExpireDelegationToken', caseName: 'that of Ann by *', field: 'expiryTimestampMs', kavka: '0', why: 'There is no time when it will end.' },
  { api: 'DescribeDelegationToken', caseName: '*, at a controller', field: 'errorCode', kafka: '-1', why: 'Apache Kafka fails with an unknown error.' },

  // Other, without meaning for clients.
  { api: 'ConsumerGroupHeartbeat', field: 'after/*/subscribedTopicNames', why: 'The same in another order.' },
  { api: 'WriteTxnMarkers', caseName: 'no partitions', field: 'markers/*', kafka: 'nothing', why: 'A marker for no partition is answered with none.' },
  { api: '*', field: '*rrorMessage', kafka: 'null', kavka: '"(text)"', why: 'Kavka says what is wrong where Apache Kafka sends the code alone.' },
  { api: '*', field: '*rrorMessage', kafka: '""', why: 'Empty or absent: no client makes a difference.' },
  { api: 'FindCoordinator', field: 'errorMessage', kafka: '"(text)"', kavka: 'null', why: 'Apache Kafka sends the word NONE where nothing is wrong.' },
  {
    api: 'UpdateFeatures', field: 'results/*/errorMessage', kafka: '"(text)"', kavka: 'null', why: 'Apache Kafka sends the word NONE where nothing is wrong.',
  },
  { api: 'Metadata', caseName: '*id*', field: '*', kafka: 'nothing', why: 'Versions 10 and 11 refuse ids; Kavka still tells of the brokers.' },
  { api: 'Metadata', caseName: '*id*', field: 'c*', why: 'Versions 10 and 11 refuse ids; Kavka still tells of the cluster.' },
  {
    api: 'ApiVersions', field: 'supportedFeatures/metadata.version/minVersion', why: 'Kavka has its own log of metadata, which begins with today\'s version.',
  },
  { api: 'DescribeQuorum', field: '*/highWatermark', why: 'The logs of metadata hold different records.' },
  { api: 'DescribeQuorum', field: '*/logEndOffset', why: 'The logs of metadata hold different records.' },
  {
    api: 'CreateTopics', caseName: 'settings with blanks', field: 'topics/*/value',
    why: 'Apache Kafka repeats the blanks here, and drops them when it describes the topic.',
  },
  {
    api: 'DescribeConfigs', caseName: 'the broker', field: '*/configs/*', kafka: 'nothing',
    why: 'Settings that are Kavka\'s own, or that Apache Kafka hides.',
  },
  {
    api: 'DescribeConfigs', caseName: 'the broker', field: '*/configSource', kafka: '5', kavka: '4',
    why: 'Nodes of Kavka have secrets in their files here, which they must not tell.',
  },
  { api: 'DescribeConfigs', caseName: 'the broker', field: '*listener*/readOnly', kavka: 'true', why: 'Listeners can be changed in the file only.' },
  { api: 'DescribeConfigs', caseName: 'the broker', field: '*/listener.security.protocol.map/synonyms/*', why: 'The same in another order.' },
  { api: 'DescribeConfigs', caseName: 'the broker', field: '*/advertised.listeners/*', why: 'Unset is an empty text.' },
]
