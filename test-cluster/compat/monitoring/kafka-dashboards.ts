/**
 * What the public dashboards for Kafka read: their metric names, and the labels by which they select a cluster. The
 * manual names these dashboards.
 */
import { commitOffsets, KafkaClient, readPropertiesFile } from '@kavka/client'
import { PartitionWriter } from '../../support/load/partition-writer.ts'
import type { WriteLoad } from '../../support/load/write-load.ts'

/** Confluent's dashboards require this name. */
export const JOB = 'kafka-broker'

const EXPORTER = `instance="${JOB}"`
const STRIMZI = `namespace="", strimzi_io_cluster="${JOB}", kubernetes_pod_name=~"${JOB}-.*"`
const CONFLUENT = `job="${JOB}", env="${JOB}"`

const NODES = 3
const PARTITIONS = [0, 1, 2]
const GROUPS = ['north', 'east', 'south', 'west']
const BATCHES = 10
const RECORDS_PER_BATCH = 30
const VALUE_BYTES = 1_000
const COMMITTED = 100
const RECORDS = PARTITIONS.length * BATCHES * RECORDS_PER_BATCH
const READ = PARTITIONS.length * COMMITTED
const RATE_WINDOW_S = 12

export interface Expectation {
  readonly query: string
  /** The query must return exactly one series, whose value is in this range. */
  range(): readonly [min: number, max: number]
}

/** Writes the topic `known` once, and commits offsets in it for several groups. */
export async function writeKnownLoad({ client }: WriteLoad, bootstrap: string, clientFile: string): Promise<void> {
  const topic = 'known'
  await client.createTopic(topic, { partitions: PARTITIONS.length, replicationFactor: NODES })
  const options = { topic, name: topic, recordsPerBatch: RECORDS_PER_BATCH, valueBytes: VALUE_BYTES, nowMs: () => 0 }
  for (const partition of PARTITIONS)
    await new PartitionWriter(client, { ...options, partition, producer: await client.producerId() }).run(BATCHES)
  const committer = new KafkaClient({ ...readPropertiesFile(clientFile), 'bootstrap.servers': bootstrap })
  try {
    const offsets = PARTITIONS.map((partition) => ({ topic, partition, offset: COMMITTED }))
    for (const group of GROUPS) await commitOffsets(committer, group, offsets)
  } finally {
    committer.close()
  }
}

/** `load` writes the topic `payments` all the time, and a consumer reads it. */
export function expectationsOf(load: WriteLoad): readonly Expectation[] {
  return [...ofExporter(load), ...ofStrimzi(load), ...ofConfluent(load)]
}

function ofExporter(load: WriteLoad): Expectation[] {
  const known = `{${EXPORTER}, topic="known"}`
  return [
    equal(`count(count by (instance) (kafka_consumergroup_current_offset))`, 1),
    equal(`sum(kafka_topic_partition_current_offset${known})`, RECORDS),
    equal(`sum(kafka_topic_partitions${known})`, PARTITIONS.length),
    equal(`sum(kafka_consumergroup_current_offset${known})`, GROUPS.length * READ),
    equal(`count(sum by (consumergroup) (kafka_consumergroup_lag${known}) == ${RECORDS - READ})`, GROUPS.length),
    recordRate(`sum(${rateOf('kafka_topic_partition_current_offset', EXPORTER)})`, load),
  ]
}

function ofStrimzi(load: WriteLoad): Expectation[] {
  const known = `{${STRIMZI}, topic="known"}`
  const topics = 'kafka_server_brokertopicmetrics'
  return [
    equal(`count(kafka_server_replicamanager_leadercount{${STRIMZI}})`, NODES),
    equal(`count(kafka_broker_info{${STRIMZI}})`, NODES),
    equal(`sum(kafka_controller_kafkacontroller_activecontrollercount{${STRIMZI}})`, 1),
    equal(`sum(kafka_server_replicamanager_underreplicatedpartitions{${STRIMZI}})`, 0),
    equal(`sum(kafka_controller_kafkacontroller_offlinepartitionscount{${STRIMZI}})`, 0),
    equal(`sum(kafka_cluster_partition_underminisr${known})`, 0),
    equal(`sum(kafka_topic_partition_in_sync_replica${known})`, PARTITIONS.length * NODES),
    equal(`sum(kafka_consumergroup_lag${known})`, GROUPS.length * (RECORDS - READ)),
    equal(`sum(${topics}_messagesin_total${known})`, RECORDS),
    bytes(`sum(${topics}_bytesin_total${known})`, 1),
    bytes(`sum(kafka_log_log_size${known})`, NODES),
    recordRate(`sum(${rateOf(`${topics}_messagesin_total`, STRIMZI)})`, load),
    ...[
      `kafka_server_raftmetrics_high_watermark{strimzi_io_name="${JOB}-kafka"}`,
      `kafka_server_raftmetrics_current_leader{${STRIMZI}}`,
      `kafka_server_socket_server_metrics_connection_count{${STRIMZI}}`,
      `kafka_network_socketserver_networkprocessoravgidle_percent{${STRIMZI}}`,
    ].map((series) => equal(`count(sum by (kubernetes_pod_name) (${series}))`, NODES)),
  ]
}

function ofConfluent(load: WriteLoad): Expectation[] {
  const known = `{${CONFLUENT}, topic="known"}`
  const topics = 'kafka_server_brokertopicmetrics'
  return [
    equal(`count(kafka_server_kafkaserver_brokerstate{${CONFLUENT}})`, NODES),
    equal(`kafka_controller_kafkacontroller_activecontrollercount{${CONFLUENT}} > 0`, 1),
    equal(
      `avg(kafka_controller_kafkacontroller_globaltopiccount{job="kafka-controller", env="${JOB}"}) - count(kafka_topic_partitions)`,
      0,
    ),
    equal(`sum(kafka_controller_controllerstats_uncleanleaderelectionspersec{${CONFLUENT}})`, 0),
    equal(`sum without (instance) (${topics}_messagesinpersec${known})`, RECORDS),
    bytes(`sum without (instance) (${topics}_bytesinpersec${known})`, 1),
    recordRate(`sum without (instance) (${rateOf(`${topics}_messagesinpersec`, CONFLUENT)})`, load),
    ...['bytesout', 'totalproducerequests', 'totalfetchrequests'].map((name) =>
      positive(`sum(${rateOf(`${topics}_${name}persec`, CONFLUENT)})`),
    ),
    ...['Produce', 'FetchConsumer', 'OffsetCommit'].map((request) =>
      positive(`sum(rate(kafka_network_requestmetrics_requestspersec{${CONFLUENT}, request="${request}"}[1m]))`),
    ),
    ...[
      'kafka_server_replicamanager_isrshrinkspersec',
      'kafka_server_replicamanager_isrexpandspersec',
      'kafka_network_socketserver_networkprocessoravgidlepercent',
      'kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_oneminuterate',
      'kafka_server_socketservermetrics_connection_count',
      'kafka_server_socketservermetrics_connections',
      'kafka_server_socketservermetrics_connection_creation_rate',
      'kafka_server_socketservermetrics_connection_close_rate',
      'kafka_server_fetchsessioncache_incrementalfetchsessionevictionspersec',
      'process_cpu_seconds_total',
    ].map((name) => equal(`count(sum by (instance) (${name}{${CONFLUENT}}))`, NODES)),
    equal(`count(kafka_server_replicafetchermanager_maxlag{${CONFLUENT}, clientid="Replica"})`, NODES),
  ]
}

function rateOf(name: string, selector: string): string {
  return `rate(${name}{${selector}, topic="payments"}[${RATE_WINDOW_S}s])`
}

function equal(query: string, value: number): Expectation {
  return { query, range: () => [value, value] }
}

function positive(query: string): Expectation {
  return { query, range: () => [Number.MIN_VALUE, Infinity] }
}

/** Keys and headers add a few percent to the values. */
function bytes(query: string, replicas: number): Expectation {
  const values = RECORDS * VALUE_BYTES * replicas
  return { query, range: () => [values, values * 1.1] }
}

/** The tolerance is below the share of one node, so a query that misses a node fails. */
function recordRate(query: string, { writers }: WriteLoad): Expectation {
  const range = (): [number, number] => {
    const sinceMs = performance.now() - RATE_WINDOW_S * 1_000
    const batches = writers.flatMap(({ acknowledged }) => acknowledged.filter((one) => one.acknowledgedMs > sinceMs))
    const rate = batches.reduce((sum, { count }) => sum + count, 0) / RATE_WINDOW_S
    return [rate * 0.85, rate * 1.15]
  }
  return { query, range }
}
