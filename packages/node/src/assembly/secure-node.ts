/** Sets up a node's client authentication and inter-node authentication. */
import { failure, servesHttps, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { authorizerOf, CLUSTER_RESOURCE, SCRAM_SHA_256, SCRAM_SHA_512, tokenKeysOf } from '@kavka/controller'
import type { VoterDirectory } from '@kavka/controller'
import { nodeId as brandedNodeId } from '@kavka/protocol'
import type { NodeAddress } from '@kavka/transport'
import { HTTP_ENDPOINT, NodeSecurity, NodeTrust, FailedAttempts, principalText, StoredKeys } from '@kavka/network'
import type { NodeTrustDeps, StaticCredentialsDeps, TokenLogins } from '@kavka/network'
import type { DynamicConfig } from '@kavka/broker'
import type { World } from '../world/world.ts'
import type { NodeSettings, PartDependencies } from './node-settings.ts'

interface SecureNodeDependencies extends PartDependencies, Pick<World, 'fs' | 'random' | 'net'> {
  readonly dynamicConfig: DynamicConfig
  readonly voters: VoterDirectory<NodeAddress>
}

export interface SecuredNode {
  readonly nodeSecurity: NodeSecurity
  readonly trust: NodeTrust
  readonly guesses: FailedAttempts
  readonly storedKeys: StoredKeys
}

const USER = 'User:'

/** The password of a delegation token is its Base64 HMAC, as in Kafka. */
function tokenLoginsOf(
  config: NodeSettings['config'],
  { dynamicConfig, scheduler }: SecureNodeDependencies,
): TokenLogins {
  const keys = tokenKeysOf(config)
  return (tokenId) => {
    const token = dynamicConfig.image.delegationTokens.get(tokenId)
    if (
      keys === null ||
      token === undefined ||
      token.expirationTimestamp < scheduler.wallMs() ||
      !token.owner.startsWith(USER)
    )
      return null
    return {
      get password() {
        return keys.hmacOf(tokenId).toString('base64')
      },
      owner: token.owner.slice(USER.length),
      expiresMs: token.expirationTimestamp,
    }
  }
}

/** If super.users lists the nodes, `allow.everyone.if.no.acl.found` must not allow every client to replicate. */
function clusterActionCheckOf(
  config: NodeSettings['config'],
  dynamicConfig: DynamicConfig,
): NodeTrustDeps['hasClusterAction'] {
  const authorizer = authorizerOf({
    ...config,
    allowEveryoneIfNoAclFound: config.allowEveryoneIfNoAclFound && config.superUsers.length === 0,
  })
  if (authorizer === null) return null
  return (principal, host) =>
    authorizer.allows(
      dynamicConfig.image.acls,
      { principal: principalText(principal), host },
      'ClusterAction',
      CLUSTER_RESOURCE,
    )
}

const MECHANISM_NUMBERS = { 'SCRAM-SHA-256': SCRAM_SHA_256, 'SCRAM-SHA-512': SCRAM_SHA_512 } as const

/** Returns the sources of this node's SASL credentials: its settings and the metadata. */
export function credentialSourcesOf(dynamicConfig: DynamicConfig): StaticCredentialsDeps {
  return {
    configOf: (listener, mechanism) => dynamicConfig.ofListener(listener, mechanism),
    stored: (user, mechanism) => dynamicConfig.image.scram.get(user)?.get(MECHANISM_NUMBERS[mechanism]) ?? null,
  }
}

/** The error is a message for the operator. */
export async function secureNode(
  { config, layout }: NodeSettings,
  deps: SecureNodeDependencies,
): Promise<Result<SecuredNode, string>> {
  const { dynamicConfig, loggers } = deps
  const logger = loggers.get('kavka.Security')
  const { configOf, stored } = credentialSourcesOf(dynamicConfig)
  const options = { nodeId: brandedNodeId(config.nodeId), layout, voters: deps.voters, superUsers: config.superUsers }
  const trust = await NodeTrust.open(options, {
    fs: deps.fs,
    configOf,
    hasClusterAction: clusterActionCheckOf(config, dynamicConfig),
  })
  if (!trust.ok) return failure(trust.error)
  const http = servesHttps({ config, layout }) ? [{ name: HTTP_ENDPOINT, securityProtocol: 'SSL' as const }] : []
  const guesses = new FailedAttempts()
  const storedKeys = new StoredKeys(layout.metadataDirectory, { fs: deps.fs, logger })
  const nodeSecurity = await NodeSecurity.open([...layout.listeners, ...http], {
    ...deps,
    logger,
    configOf,
    trust: trust.value,
    tokens: tokenLoginsOf(config, deps),
    saltKey: trust.value.saltKey,
    guesses,
    stored,
    storedKeys,
  })
  if (!nodeSecurity.ok) return failure(nodeSecurity.error)
  for (const warning of trust.value.warnings) logger.warn(warning)
  return success({ nodeSecurity: nodeSecurity.value, trust: trust.value, guesses, storedKeys })
}
