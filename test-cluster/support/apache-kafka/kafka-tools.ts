import { execFileSync, spawn, spawnSync } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { hash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { join } from 'node:path'

const here = fileURLToPath(new URL('.', import.meta.url))
const JAVA_VERSION_MIN = 25
/**
 * The version of the broker and the tools, whose recorded responses and transcripts are committed. Kavka's tools
 * follow it. The poms of Streams and Connect name the latest release.
 */
export const RECORDED_KAFKA_VERSION = '4.3.1'
/** `KAFKA_VERSION` selects another version from Maven Central. */
export let kafkaVersion = process.env['KAFKA_VERSION'] ?? RECORDED_KAFKA_VERSION
/** The cache directory for the class path and derived files. Ends with a slash. */
export let kafkaCache = cacheOf(kafkaVersion)

/** Selects the version of all brokers and tools that this process starts afterwards. */
export function selectKafkaVersion(version: string): void {
  kafkaVersion = version
  kafkaCache = cacheOf(version)
}

function cacheOf(version: string): string {
  return fileURLToPath(new URL(`../../../.cache/kafka-${version}/`, import.meta.url))
}

/** The output and exit code of a finished command. */
export interface CommandResult {
  readonly stdout: string
  readonly stderr: string
  readonly exitCode: number | null
}

/** Main classes of Apache Kafka 4.3 by the name of their script. */
export const kafkaTools = {
  'kafka-topics': 'org.apache.kafka.tools.TopicCommand',
  'kafka-console-producer': 'org.apache.kafka.tools.ConsoleProducer',
  'kafka-console-consumer': 'org.apache.kafka.tools.consumer.ConsoleConsumer',
  'kafka-consumer-groups': 'org.apache.kafka.tools.consumer.group.ConsumerGroupCommand',
  'kafka-configs': 'kafka.admin.ConfigCommand',
  'kafka-broker-api-versions': 'org.apache.kafka.tools.BrokerApiVersionsCommand',
  'kafka-verifiable-producer': 'org.apache.kafka.tools.VerifiableProducer',
  'kafka-verifiable-consumer': 'org.apache.kafka.tools.VerifiableConsumer',
  'kafka-producer-perf-test': 'org.apache.kafka.tools.ProducerPerformance',
  'kafka-consumer-perf-test': 'org.apache.kafka.tools.ConsumerPerformance',
  'kafka-e2e-latency': 'org.apache.kafka.tools.EndToEndLatency',
  'kafka-dump-log': 'org.apache.kafka.tools.DumpLogSegments',
  'kafka-log-dirs': 'org.apache.kafka.tools.LogDirsCommand',
  'kafka-leader-election': 'org.apache.kafka.tools.LeaderElectionCommand',
  'kafka-metadata-quorum': 'org.apache.kafka.tools.MetadataQuorumCommand',
  'kafka-delete-records': 'org.apache.kafka.tools.DeleteRecordsCommand',
  'kafka-get-offsets': 'org.apache.kafka.tools.GetOffsetShell',
  'kafka-groups': 'org.apache.kafka.tools.GroupsCommand',
  'kafka-cluster': 'org.apache.kafka.tools.ClusterTool',
  'kafka-storage': 'kafka.tools.StorageTool',
  'kafka-reassign-partitions': 'org.apache.kafka.tools.reassign.ReassignPartitionsCommand',
  'kafka-features': 'org.apache.kafka.tools.FeatureCommand',
  'kafka-client-metrics': 'org.apache.kafka.tools.ClientMetricsCommand',
  'kafka-acls': 'org.apache.kafka.tools.AclCommand',
  'kafka-delegation-tokens': 'org.apache.kafka.tools.DelegationTokenCommand',
  'kafka-transactions': 'org.apache.kafka.tools.TransactionsCommand',
  'kafka-share-groups': 'org.apache.kafka.tools.consumer.group.ShareGroupCommand',
  'kafka-streams-groups': 'org.apache.kafka.tools.streams.StreamsGroupCommand',
  'kafka-console-share-consumer': 'org.apache.kafka.tools.consumer.ConsoleShareConsumer',
  'kafka-share-consumer-perf-test': 'org.apache.kafka.tools.ShareConsumerPerformance',
  'kafka-verifiable-share-consumer': 'org.apache.kafka.tools.VerifiableShareConsumer',
  'kafka-replica-verification': 'org.apache.kafka.tools.ReplicaVerificationTool',
  'kafka-streams-application-reset': 'org.apache.kafka.tools.StreamsResetter',
  'kafka-server-start': 'kafka.Kafka',
  'transactional-message-copier': 'org.apache.kafka.tools.TransactionalMessageCopier',
} as const

export type KafkaTool = keyof typeof kafkaTools

/**
 * Downloads Apache Kafka's jars from Maven Central on first use. Throws a descriptive error if Java or Maven is
 * missing.
 */
export function kafkaClasspath(): string {
  return classpathOf('kafka-pom.xml')
}

/** Kafka Streams with the applications of its own system tests. */
export function streamsClasspath(): string {
  return classpathOf('streams-pom.xml')
}

/** Kafka Streams 4.4 with its TopologyTestDriver. */
export function streamsDriverClasspath(): string {
  return classpathOf('streams-driver-pom.xml')
}

/** Kafka Connect with the file connectors and MirrorMaker. */
export function connectClasspath(): string {
  return classpathOf('connect-pom.xml')
}

/** Kafka Connect with Debezium's PostgreSQL connector. */
export function debeziumClasspath(): string {
  return classpathOf('debezium-pom.xml')
}

/** The broker, clients and Streams library of Kafka 2.1, with ZooKeeper. */
function oldKafkaClasspath(): string {
  return classpathOf('old-kafka-pom.xml')
}

/** Apache Avro's Java library. */
export function avroClasspath(): string {
  return classpathOf('avro-pom.xml')
}

function classpathOf(pom: string): string {
  // The digest makes a changed pom take effect in a checkout that has run the tests before.
  const file = join(kafkaCache, `${pom}-${hash('sha256', readFileSync(join(here, pom))).slice(0, 12)}.classpath`)
  if (existsSync(file)) return readFileSync(file, 'utf8').trim()
  const javaVersion = /^javac (\d+)/.exec(spawnSync('javac', ['--version'], { encoding: 'utf8' }).stdout ?? '')?.[1]
  if (Number(javaVersion ?? 0) < JAVA_VERSION_MIN || spawnSync('mvn', ['-version']).status !== 0)
    throw new Error(`Apache Kafka's tools need JDK ${JAVA_VERSION_MIN} or later and Maven on the PATH`)
  mkdirSync(kafkaCache, { recursive: true })
  const output = `${file}.tmp`
  try {
    execFileSync(
      'mvn',
      [
        '-q',
        '-f',
        join(here, pom),
        ...(kafkaVersion === RECORDED_KAFKA_VERSION ? [] : [`-Dkafka=${kafkaVersion}`]),
        'org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath',
        `-Dmdep.outputFile=${output}`,
      ],
      { stdio: ['ignore', 2, 2] },
    )
  } catch (error) {
    throw new Error('Maven could not fetch Apache Kafka (is Maven Central or its mirror in settings.xml reachable?)', {
      cause: error,
    })
  }
  const classpath = readFileSync(output, 'utf8').trim()
  writeFileSync(file, classpath)
  return classpath
}

/** Logs warnings and errors to stderr. */
export const loggingFlag = `-Dlog4j2.configurationFile=${join(here, 'log4j2.properties')}`

/** Arguments of `java` that precede a main class of Kafka 2.1 or ZooKeeper. */
export function oldKafkaArguments(flags: readonly string[] = toolFlags): string[] {
  return [
    ...flags,
    `-Dlog4j.configuration=${new URL('log4j.properties', import.meta.url).href}`,
    '-cp',
    oldKafkaClasspath(),
  ]
}

/** JVM flags for a short-lived tool: a small heap and fast startup. */
export const toolFlags = [
  '-Xmx256m',
  '-Xss512k',
  '-XX:+UseSerialGC',
  '-XX:TieredStopAtLevel=1',
  '-XX:-UsePerfData',
  // The compression libraries load native code, which Java otherwise warns about on stderr.
  '--enable-native-access=ALL-UNNAMED',
  loggingFlag,
]

/** Arguments of `java` for a tool. */
export function javaArguments(
  tool: KafkaTool,
  args: readonly string[],
  flags: readonly string[] = toolFlags,
): string[] {
  return [...flags, '-cp', kafkaClasspath(), kafkaTools[tool], ...args]
}

/** Starts a tool and leaves it running. */
export function spawnTool(tool: KafkaTool, args: readonly string[], flags?: readonly string[]): ChildProcess {
  return spawn('java', javaArguments(tool, args, flags), { stdio: ['pipe', 'pipe', 'pipe'] })
}

/** Runs a tool to completion. */
export function runTool(
  tool: KafkaTool,
  args: readonly string[],
  input = '',
  timeoutMs = 120_000,
  flags?: readonly string[],
): Promise<CommandResult> {
  return finish(spawnTool(tool, args, flags === undefined ? undefined : [...flags, loggingFlag]), input, timeoutMs)
}

/** Runs any command to completion. */
export function runCommand(
  command: string,
  args: readonly string[],
  input = '',
  timeoutMs = 120_000,
): Promise<CommandResult> {
  return finish(spawn(command, args, { stdio: ['pipe', 'pipe', 'pipe'] }), input, timeoutMs)
}

function finish(child: ChildProcess, input: string, timeoutMs: number): Promise<CommandResult> {
  let stdout = ''
  let stderr = ''
  child.stdout?.on('data', (chunk: Buffer) => (stdout += chunk.toString()))
  child.stderr?.on('data', (chunk: Buffer) => (stderr += chunk.toString()))
  child.stdin?.on('error', () => {})
  child.stdin?.end(input)
  // On timeout, send SIGABRT so that Python and Java print where they are stuck.
  const timer = setTimeout(() => {
    stderr += `\ntimed out after ${timeoutMs / 1000} s\n`
    child.kill('SIGABRT')
  }, timeoutMs)
  return new Promise((resolve, reject) => {
    child.on('error', reject)
    child.on('close', (exitCode, signal) => {
      clearTimeout(timer)
      resolve({ stdout, stderr: signal === null ? stderr : `${stderr}\nended by ${signal}\n`, exitCode })
    })
  })
}
