/** AlterUserScramCredentials 0, forwarded (KIP-554). */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse } from '@kavka/protocol'
import { CLUSTER } from '../../security/authorizer.ts'
import { FORWARD_TIMEOUT_MS, forwardedHandler } from '../forwarded/forwarded.ts'
import type { ApiHandler } from '../handler.ts'
import type { NodeServices } from '../services.ts'

type Request = AlterUserScramCredentialsRequest
type Response = AlterUserScramCredentialsResponse

const forwarded = forwardedHandler<Request, Response>({
  apiKey: ApiKey.AlterUserScramCredentials,
  versions: [0, 0],
  timeoutMs: () => FORWARD_TIMEOUT_MS,
})

export const alterUserScramCredentialsHandler: ApiHandler<Request, Response, NodeServices, 'Alter Cluster'> = {
  ...forwarded,
  async handle(request, context, services, may) {
    // The controller rejects an unauthorized request, and its client must learn nothing about this node's settings.
    const reviving = may('Alter Cluster', CLUSTER) ? revivingDeletions(request, services) : new Map<string, string>()
    const isAllowed = ({ name }: { readonly name: string }): boolean => !reviving.has(name)
    const deletions = request.deletions.filter(isAllowed)
    const upsertions = request.upsertions.filter(isAllowed)
    const result = await forwarded.handle({ ...request, deletions, upsertions }, context, services, may)
    if (result.kind !== 'response' || reviving.size === 0) return result
    const rejected = Array.from(reviving, ([user, setting]) => ({
      user,
      errorCode: ErrorCode.POLICY_VIOLATION,
      errorMessage:
        `Cannot delete the last credential of user ${user}: the password in ${setting} of node ${services.nodeId} would then be valid. ` +
        'Remove the user from that setting on every node first',
    }))
    return { ...result, body: { ...result.body, results: [...(result.body.results ?? []), ...rejected] } }
  },
}

/** Returns the users who would fall back to a static SCRAM password, each with the setting that defines it. */
function revivingDeletions({ deletions }: Request, services: NodeServices): ReadonlyMap<string, string> {
  const { scram } = services.image()
  return new Map(
    deletions.flatMap(({ name, mechanism }) => {
      const stored = scram.get(name)
      if (stored?.size !== 1 || !stored.has(mechanism)) return []
      const fallback = services.staticCredentialsOf(name).find((one) => one.mechanism.startsWith('SCRAM'))
      return fallback === undefined ? [] : [[name, fallback.setting] as const]
    }),
  )
}
