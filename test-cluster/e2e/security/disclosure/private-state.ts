/** Fills a cluster with names and records that are easy to recognize in any response. */
import { errorCodesIn, errorName } from '@kavka/protocol'
import type { ApiName, ApiMessages, Encodable } from '@kavka/protocol'
import { eventually } from '../../../support/process/eventually.ts'
import type { HttpCall, Login, SecuredNode } from './secured-node.ts'

export const PRIVATE = {
  topic: 'private-topic',
  deletedTopic: 'private-deleted',
  group: 'private-group',
  shareGroup: 'private-jobs',
  transactionalId: 'private-transaction',
  user: 'private-user',
  subject: 'private-subject',
  schemaField: 'private_field',
  offsetMetadata: 'private-metadata',
  recordKey: 'private-key',
  recordValue: 'private-value',
} as const

export const NEW_USER: Login = { name: 'newcomer', password: 'password-of-the-newcomer' }

export interface PrivateIds {
  readonly topicId: string
  readonly deletedTopicId: string
}

/** Returns the private texts in `response` that `request` does not have. HTTP APIs may return records in Base64. */
export function disclosedBy(response: string, request: string): string[] {
  const isIn = (text: string): boolean => response.includes(text) || response.includes(btoa(text).replace(/=+$/, ''))
  return Object.values(PRIVATE).filter((text) => isIn(text) && !request.includes(text))
}

export async function createPrivateState(node: SecuredNode): Promise<PrivateIds> {
  const { topic, deletedTopic, group, shareGroup, transactionalId, user, subject } = PRIVATE
  const http = (method: string, path: string, body?: HttpCall['body']): Promise<unknown> =>
    eventually(
      async () => {
        const { status, text } = await node.call(node.administrator, { method, path, ...(body && { body }) })
        if (status >= 300) throw new Error(text)
        return true
      },
      { what: `${method} ${path} succeeds` },
    )
  const connection = await node.connect(node.administrator)
  const kafka = <Name extends ApiName>(name: Name, body: Encodable<ApiMessages[Name]['request']>): Promise<unknown> =>
    eventually(
      async () => {
        const errors = [...errorCodesIn(await connection.request(name, body))].map(errorName)
        if (errors.some((error) => error !== 'NONE')) throw new Error(errors.join(', '))
        return true
      },
      { what: `${name} succeeds` },
    )
  for (const name of [topic, deletedTopic]) await http('POST', '/api/v1/topics', { name, partitions: 1 })
  await http('POST', `/api/v1/topics/${topic}/records`, { key: PRIVATE.recordKey, value: PRIVATE.recordValue })
  const { topics } = await connection.request('Metadata', { topics: [{ name: topic }, { name: deletedTopic }] })
  const idOf = (name: string) => topics.find((one) => one.name === name)!.topicId
  const topicId = idOf(topic)
  await http('DELETE', `/api/v1/topics/${deletedTopic}`)
  for (const { name, password } of [NEW_USER, { name: user, password: 'password-of-the-owner' }])
    await http('PUT', `/api/v1/users/${name}`, { mechanism: 'SCRAM-SHA-512', password })
  await http('POST', '/api/v1/acls', {
    ...{ principal: `User:${user}`, host: '*', operation: 'READ', permission: 'ALLOW' },
    ...{ resourceType: 'TOPIC', resourceName: topic, patternType: 'LITERAL' },
  })
  await http('PATCH', '/api/v1/quotas', { entity: [{ type: 'user', name: user }], values: { producer_byte_rate: 1e9 } })
  const schema = { type: 'record', name: 'Row', fields: [{ name: PRIVATE.schemaField, type: 'int' }] }
  await http('POST', `/subjects/${subject}/versions`, { schema: JSON.stringify(schema) })
  await kafka('FindCoordinator', { keyType: 0, coordinatorKeys: [group] })
  const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: PRIVATE.offsetMetadata }]
  await kafka('OffsetCommit', { groupId: group, topics: [{ name: topic, topicId, partitions }] })
  await kafka('AlterShareGroupOffsets', {
    groupId: shareGroup,
    topics: [{ topicName: topic, partitions: [{ partitionIndex: 0, startOffset: 0 }] }],
  })
  await kafka('FindCoordinator', { keyType: 1, coordinatorKeys: [transactionalId] })
  await kafka('InitProducerId', { transactionalId, transactionTimeoutMs: 600_000 })
  await kafka('CreateDelegationToken', {
    ...{ ownerPrincipalType: 'User', ownerPrincipalName: user },
    ...{ renewers: [], maxLifetimeMs: -1 },
  })
  connection.close()
  return { topicId, deletedTopicId: idOf(deletedTopic) }
}
