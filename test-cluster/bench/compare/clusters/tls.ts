/** Enables TLS for all client and inter-node connections, with the same certificates for Kafka and Kavka. */
import { writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { KafkaClient, loadClientConfig, readPropertiesFile, securityOf, setUserPassword } from '@kavka/client'
import { testCaCertificate, testCertificates } from '@kavka/testkit'
import type { ComparedCluster } from './compared-cluster.ts'

/** Escapes a PEM block for a properties file. */
const inOneLine = (pem: string): string => pem.trim().replaceAll('\n', '\\n')

export type TlsProtocol = 'SSL' | 'SASL_SSL'

const PASSWORD = 'compared-password'
const SCRAM = 'SCRAM-SHA-512'
const plainModule = `org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="${PASSWORD}"`
const scramModule = 'org.apache.kafka.common.security.scram.ScramLoginModule required'

/** Brokers and the setup use PLAIN, because a new cluster has no SCRAM credentials. */
const saslProperties = {
  'sasl.enabled.mechanisms': `PLAIN,${SCRAM}`,
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': `${plainModule} user_admin="${PASSWORD}";`,
  'listener.name.plaintext.scram-sha-512.sasl.jaas.config': `${scramModule};`,
}

/** Node settings. All nodes share one address and one certificate. */
export function tlsProperties(protocol: TlsProtocol): Readonly<Record<string, string>> {
  return {
    'listener.security.protocol.map': `PLAINTEXT:${protocol},CONTROLLER:SSL`,
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': inOneLine(testCertificates.node1.key),
    'ssl.keystore.certificate.chain': inOneLine(testCertificates.node1.certificate),
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': inOneLine(testCaCertificate),
    ...(protocol === 'SASL_SSL' ? saslProperties : {}),
  }
}

/** Writes the client properties file and returns the cluster with its TLS client settings. */
export function withTls(cluster: ComparedCluster, protocol: TlsProtocol): ComparedCluster {
  const sasl = protocol === 'SASL_SSL' ? ['sasl.mechanism=PLAIN', `sasl.jaas.config=${plainModule};`] : []
  const clientFile = writeClientFile(cluster, 'client', [`security.protocol=${protocol}`, ...sasl])
  return { ...cluster, clientFile, security: securityOf(loadClientConfig(readPropertiesFile(clientFile))) }
}

/** Creates a user on a SASL_SSL cluster. Resolves to the path of its client properties file. */
export async function createScramUser(cluster: ComparedCluster): Promise<string> {
  const client = new KafkaClient(readPropertiesFile(cluster.clientFile!))
  try {
    await setUserPassword(client, { user: 'load', credentials: [] }, { password: PASSWORD, mechanisms: [SCRAM] })
  } finally {
    client.close()
  }
  return writeClientFile(cluster, 'load', [
    'security.protocol=SASL_SSL',
    `sasl.mechanism=${SCRAM}`,
    `sasl.jaas.config=${scramModule} username="load" password="${PASSWORD}";`,
  ])
}

function writeClientFile(cluster: ComparedCluster, name: string, lines: readonly string[]): string {
  const path = join(dirname(cluster.dataDirectory(cluster.nodeIds[0]!)), `${name}.properties`)
  const trust = ['ssl.truststore.type=PEM', `ssl.truststore.certificates=${inOneLine(testCaCertificate)}`]
  writeFileSync(path, [`bootstrap.servers=${cluster.bootstrap}`, ...trust, ...lines, ''].join('\n'))
  return path
}
