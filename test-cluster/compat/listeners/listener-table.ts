/** What listener settings mean to Apache Kafka and to Kavka. */
export const CANONICAL_NAME = 'broker1.shop.test'

export interface ListenerRow {
  /** The broker listeners. Every row also has a controller listener. */
  readonly listeners: string
  readonly advertised?: string
  readonly protocols?: string
  readonly voters?: string
  /** The registered endpoints as `NAME HOST PORT`, or `rejected`. */
  readonly kafka: string
  /** Set only if Kavka differs. */
  readonly kavka?: string
}

const ANY = 'A://:9092'
const FULL = `A ${CANONICAL_NAME} 9092`
const REJECTED = 'rejected'

const SAME: readonly ListenerRow[] = [
  // Empty hosts and wildcard addresses
  { listeners: ANY, kafka: FULL },
  { listeners: ANY, advertised: 'A://:9092', kafka: FULL },
  { listeners: ANY, advertised: 'A://:19092', kafka: `A ${CANONICAL_NAME} 19092` },
  { listeners: 'A://0.0.0.0:9092', advertised: 'A://:9092', kafka: FULL },
  { listeners: 'A://[::]:9092', advertised: 'A://:9092', kafka: FULL },
  { listeners: 'A://10.0.0.7:9092', advertised: 'A://:9092', kafka: FULL },
  { listeners: 'A://:9092,B://:9094', advertised: 'A://:9092,B://localhost:9094', kafka: `${FULL}, B localhost 9094` },
  { listeners: ANY, advertised: 'A://0.0.0.0:9092', kafka: REJECTED },
  { listeners: ANY, advertised: 'A://one:9092,CONTROLLER://:9093', kafka: 'A one 9092' },
  { listeners: ANY, advertised: 'A://one:9092,CONTROLLER://0.0.0.0:9093', kafka: REJECTED },
  { listeners: ANY, advertised: '', kafka: REJECTED },
  // Names
  { listeners: 'A://10.0.0.7:9092', kafka: 'A 10.0.0.7 9092' },
  { listeners: 'A://localhost:9092', kafka: 'A localhost 9092' },
  { listeners: 'a://Shop_kafka-1:9092', kafka: 'A Shop_kafka-1 9092' },
  { listeners: ANY, advertised: 'a://one.example.:9092', kafka: 'A one.example. 9092' },
  { listeners: ' A://one:9092 , B://one:9094', kafka: 'A one 9092, B one 9094' },
  { listeners: ANY, advertised: 'A://_{HOSTNAME_COMMAND}:9092', kafka: REJECTED },
  { listeners: ANY, advertised: 'A://$HOSTNAME:9092', kafka: REJECTED },
  { listeners: ANY, advertised: 'A://one:9092,B://one:9094', kafka: REJECTED },
  { listeners: 'A://one:9092,A://one:9094', kafka: REJECTED },
  { listeners: 'one:9092', kafka: REJECTED },
  // IPv6
  { listeners: 'A://[::1]:9092', kafka: 'A ::1 9092' },
  { listeners: 'A://::1:9092', kafka: 'A ::1 9092' },
  { listeners: 'A://[fe80::7%eth0]:9092', kafka: 'A fe80::7%eth0 9092' },
  { listeners: 'A://[::ffff:10.0.0.7]:9092', kafka: 'A ::ffff:10.0.0.7 9092' },
  { listeners: ANY, advertised: 'A://FD00::7:9092', kafka: 'A FD00::7 9092' },
  // Ports
  { listeners: 'A://one:0', kafka: 'A one 0' },
  { listeners: 'A://one', kafka: REJECTED },
  { listeners: 'A://one:', kafka: REJECTED },
  { listeners: 'A://:9092,B://:9092', kafka: REJECTED },
  { listeners: 'A://127.0.0.1:9092,B://[::1]:9092', kafka: 'A 127.0.0.1 9092, B ::1 9092' },
  { listeners: 'A://:9092,B://:9094', advertised: 'A://one:443,B://two:443', kafka: 'A one 443, B two 443' },
  // Security protocols
  { listeners: 'A://one:9092,SSL://one:9094', kafka: REJECTED },
  { listeners: 'A://one:9092,PUBLIC://one:9094', protocols: 'PUBLIK:SASL_SSL', kafka: REJECTED },
  // Voters
  { listeners: ANY, voters: '1@CONTROLLER://one:9093', kafka: FULL },
  { listeners: ANY, voters: '1@[fe80::7%eth0]:9093', kafka: FULL },
  { listeners: ANY, voters: '1@::1:9093', kafka: FULL },
  { listeners: ANY, voters: '1@one', kafka: REJECTED },
]

/** Kafka starts with an address that no client can use. */
const STRICTER: readonly ListenerRow[] = [
  { listeners: ANY, advertised: 'A://[::]:9092', kafka: 'A :: 9092' },
  { listeners: ANY, advertised: 'A://[0:0:0:0:0:0:0:0]:9092', kafka: 'A 0:0:0:0:0:0:0:0 9092' },
  { listeners: ANY, advertised: 'A://one:9092:9092', kafka: 'A one:9092 9092' },
  { listeners: ANY, advertised: 'A://one:65536', kafka: 'A one 65536' },
  { listeners: ANY, advertised: 'A://one:-1', kafka: 'A one -1' },
].map((row) => ({ ...row, kavka: REJECTED }))

/** The intent is clear, and Kavka serves it. */
const MORE_LENIENT: readonly ListenerRow[] = [
  { listeners: 'A://0.0.0.0:9092', kafka: REJECTED, kavka: FULL },
  { listeners: 'A://[::]:9092', kafka: 'A :: 9092', kavka: FULL },
  { listeners: 'A://10.0.0.7:9092,B://10.0.0.8:9092', kafka: REJECTED, kavka: 'A 10.0.0.7 9092, B 10.0.0.8 9092' },
  { listeners: 'A://one:9092,C://one:9094', kafka: REJECTED, kavka: 'A one 9092, C one 9094' },
  {
    listeners: 'A://:9092,B://two:9094',
    advertised: 'A://one:9092',
    kafka: 'A one 9092',
    kavka: 'A one 9092, B two 9094',
  },
]

export const LISTENER_TABLE = [...SAME, ...STRICTER, ...MORE_LENIENT]

export function propertiesOf({ listeners, advertised, protocols, voters }: ListenerRow): Map<string, string> {
  const properties = new Map([
    ['node.id', '1'],
    ['process.roles', 'broker,controller'],
    ['controller.quorum.voters', voters ?? '1@localhost:9093'],
    ['controller.listener.names', 'CONTROLLER'],
    ['inter.broker.listener.name', 'A'],
    ['listeners', `${listeners},CONTROLLER://:9093`],
    ['listener.security.protocol.map', `A:PLAINTEXT,CONTROLLER:PLAINTEXT,${protocols ?? 'B:PLAINTEXT'}`],
  ])
  return advertised === undefined ? properties : properties.set('advertised.listeners', advertised)
}
