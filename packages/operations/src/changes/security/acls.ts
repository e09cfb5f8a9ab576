/** Creates and deletes ACLs. Both are idempotent, so the steps do not rely on a broker's possibly stale list. */
import { BrokerError, createAcls, deleteAcls } from '@kavka/client'
import type { Acl, Outcome } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { counted } from '../../diagnosis/wording.ts'
import type { Change } from '../change.ts'
import type { Plan, Refusal } from '../plan.ts'
import { aclEffects, aclResourceText } from './acl-effects.ts'
import { aclEvidence } from './acl-evidence.ts'
import type { AclEvidence } from './acl-evidence.ts'
import { aclKey, aclProblem } from './acl-input.ts'
import { batchesOf } from './batches.ts'
import type { CallerInput } from './caller.ts'

export interface AclsInput extends CallerInput {
  readonly acls: readonly Acl[]
}

export const ACLS_DISABLED =
  'ACLs are disabled (SECURITY_DISABLED): set authorizer.class.name on every node, or run `kavka secure DIRECTORY --acls` (for `kavka cluster --secure`, the directory is data/secured).'

export const createAclsChange: Change<AclsInput, AclEvidence, readonly Acl[], void> = {
  read: aclEvidence,

  plan({ acls }, evidence) {
    const problems = new Set(acls.flatMap((acl) => aclProblem(acl) ?? []))
    const refusals = Array.from(problems, (text): Refusal => ({ code: 'INVALID_REQUEST', text }))
    return planOf('create', acls, evidence, refusals)
  },

  async apply(client, steps) {
    await sendAll('create', steps, (batch) => createAcls(client, batch))
  },
}

/** Accepts ACLs that could not be created today. The result is the number of ACLs that existed. */
export const deleteAclsChange: Change<AclsInput, AclEvidence, readonly Acl[], number> = {
  read: aclEvidence,

  plan: ({ acls }, evidence) => planOf('delete', acls, evidence, []),

  async apply(client, steps) {
    const outcomes = await sendAll('delete', steps, (batch) => deleteAcls(client, batch))
    return outcomes.reduce((sum, { matches }) => sum + matches, 0)
  },
}

function planOf(
  verb: 'create' | 'delete',
  acls: readonly Acl[],
  evidence: AclEvidence,
  problems: readonly Refusal[],
): Plan<AclsInput, readonly Acl[]> {
  // An ACL on the cluster can end the caller's permission to send the next request, so these ACLs go last.
  const steps = [...new Map(acls.map((acl) => [aclKey(acl), acl])).values()].toSorted(
    (a, b) => Number(a.resourceType === 'CLUSTER') - Number(b.resourceType === 'CLUSTER'),
  )
  const refusals: readonly Refusal[] =
    evidence.isDisabled && steps.length > 0
      ? [...problems, { code: 'SECURITY_DISABLED', text: ACLS_DISABLED }]
      : problems
  const changed = refusals.length > 0 ? {} : verb === 'create' ? { created: steps } : { deleted: steps }
  const summary = `${verb === 'create' ? 'Create' : 'Delete'} ${counted(steps.length, 'ACL')}`
  return { summary, targets: [], ...aclEffects(changed, evidence), refusals, steps }
}

async function sendAll<Result extends Outcome>(
  verb: 'create' | 'delete',
  acls: readonly Acl[],
  send: (batch: readonly Acl[]) => Promise<readonly Result[]>,
): Promise<readonly Result[]> {
  const outcomes: Result[] = []
  for (const batch of batchesOf(acls)) {
    outcomes.push(...(await send(batch)))
    const index = outcomes.findIndex(({ errorCode }) => errorCode !== ErrorCode.NONE)
    if (index === -1) continue
    const [{ errorCode, errorMessage }, acl] = [outcomes[index]!, acls[index]!]
    if (errorCode === ErrorCode.SECURITY_DISABLED) throw new BrokerError(errorCode, ACLS_DISABLED)
    const done = outcomes.filter((outcome) => outcome.errorCode === ErrorCode.NONE).length
    const reason = (errorMessage || new BrokerError(errorCode, null).message).replace(/\.$/, '')
    const progress = done === 0 ? '' : ` ${done} of ${acls.length} ACLs were ${verb}d.`
    const about = `${acl.operation} on ${aclResourceText(acl)} for ${acl.principal}`
    throw new BrokerError(errorCode, `Failed to ${verb} the ACL ${about}: ${reason}.${progress}`)
  }
  return outcomes
}
