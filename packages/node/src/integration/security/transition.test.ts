/** The settings with which a running cluster accepts its old and its new clients. */
import { KafkaClient } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { testCaCertificate, testCertificates } from '@kavka/testkit'
import { TestNodes } from '../../testing/test-nodes.ts'

const LOGIN = 'ScramLoginModule required username="admin" password="first-password";'
const SECURED = {
  'security.protocol': 'SASL_SSL',
  'ssl.truststore.certificates': testCaCertificate,
  'sasl.mechanism': 'SCRAM-SHA-256',
  'sasl.jaas.config': LOGIN,
}
const DENY_ALL = { operation: 2, permissionType: 2 }
const ANY_ACL = {
  ...{ resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 },
  ...{ resourceNameFilter: null, principalFilter: null, hostFilter: null },
}

const nodes = new TestNodes({
  'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:SSL',
  'kavka.cluster.secret': 'the nodes know it, and nobody else',
  'ssl.keystore.key': testCertificates.node1.key,
  'ssl.keystore.certificate.chain': testCertificates.node1.certificate,
  'ssl.truststore.certificates': testCaCertificate,
  'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
  'sasl.jaas.config': LOGIN,
  'kavka.security.transition': 'true',
  'kavka.acls.transition': 'true',
})

beforeAll(() => nodes.startAll(1), 30_000)
afterAll(() => nodes.clear())

test.each([
  ['plaintext', {}],
  ['secured', SECURED],
])('a %s client can manage ACLs, which are not enforced yet', async (name, properties) => {
  const client = new KafkaClient({ 'bootstrap.servers': `127.0.0.1:${nodes.nodes.get(1)!.port}`, ...properties })
  try {
    const topic = { resourceType: 2, resourceName: name, resourcePatternType: 3 }
    await client.toAnyBroker('CreateAcls', { creations: [{ ...topic, ...DENY_ALL, principal: 'User:*', host: '*' }] })
    const { topics } = await client.toAnyBroker('CreateTopics', {
      topics: [{ name, numPartitions: 1, replicationFactor: 1 }],
      timeoutMs: 10_000,
    })
    expect(topics).toMatchObject([{ errorCode: ErrorCode.NONE }])
    expect(await client.toAnyBroker('DescribeAcls', ANY_ACL)).toMatchObject({ resources: [{ resourceName: name }] })
    const { filterResults } = await client.toAnyBroker('DeleteAcls', { filters: [ANY_ACL] })
    expect(filterResults).toMatchObject([{ matchingAcls: [{ resourceName: name }] }])
  } finally {
    client.close()
  }
})
