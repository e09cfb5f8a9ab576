/** Reads the ACLs and the authorizer's settings. They serve only the effects, so a failure does not block a change. */
import { BrokerError, ClientError, describeConfigs, listAcls } from '@kavka/client'
import type { Acl, KafkaClient } from '@kavka/client'
import { ConfigResourceType, ErrorCode } from '@kavka/protocol'
import { READ_TIMEOUT } from '../topics/existing-topics.ts'
import { callerOf } from './caller.ts'
import type { Caller, CallerInput } from './caller.ts'

export interface AclEvidence {
  readonly isDisabled: boolean
  /** Null if they were not read. */
  readonly existing: readonly Acl[] | null
  /** `allow.everyone.if.no.acl.found` */
  readonly allowsEveryone: boolean
  readonly superUsers: readonly string[]
  readonly caller: Caller | null
  readonly unknown: readonly string[]
}

const ALLOW_EVERYONE = 'allow.everyone.if.no.acl.found'
const NO_SETTINGS = { allowsEveryone: false, superUsers: [] } as const

export async function aclEvidence(client: KafkaClient, input: CallerInput, isShown: boolean): Promise<AclEvidence> {
  const nothing = { ...NO_SETTINGS, isDisabled: false, existing: null, caller: callerOf(client, input), unknown: [] }
  if (!isShown) return nothing
  const [acls, settings] = await Promise.all([
    listAcls(client, {}, READ_TIMEOUT).catch(clientFailure),
    authorizerSettings(client).catch(clientFailure),
  ])
  if (acls instanceof BrokerError && acls.code === ErrorCode.SECURITY_DISABLED) return { ...nothing, isDisabled: true }
  if (acls instanceof ClientError) return { ...nothing, unknown: [unreadText('the existing ACLs', acls)] }
  if (settings instanceof ClientError)
    return { ...nothing, existing: acls, unknown: [unreadText(`super.users and ${ALLOW_EVERYONE}`, settings)] }
  return { ...nothing, existing: acls, ...settings }
}

async function authorizerSettings(client: KafkaClient): Promise<Pick<AclEvidence, keyof typeof NO_SETTINGS>> {
  const { brokers } = await client.refresh([])
  const configs = await Promise.any(
    // Brokers have the same authorizer settings. The second one is asked in case the first has just failed.
    brokers
      .slice(0, 2)
      .map(({ nodeId }) =>
        describeConfigs(client, { type: ConfigResourceType.BROKER, name: `${nodeId}` }, READ_TIMEOUT),
      ),
  ).catch((error: AggregateError) => {
    throw error.errors[0] ?? new ClientError('No broker is available')
  })
  const [everyone, superUsers] = [ALLOW_EVERYONE, 'super.users'].map((key) => configs.find(({ name }) => name === key))
  // Apache Kafka hides the values of an authorizer's settings.
  if (everyone?.isSensitive === true || superUsers?.isSensitive === true) throw new ClientError('The broker hides them')
  return {
    allowsEveryone: everyone?.value === 'true',
    superUsers: (superUsers?.value ?? '').split(';').map((one) => one.trim()),
  }
}

export function clientFailure(error: unknown): ClientError {
  if (error instanceof ClientError) return error
  throw error
}

export function unreadText(subject: string, error: Error): string {
  return `Failed to read ${subject}: ${error.message.replace(/\.$/, '')}.`
}
