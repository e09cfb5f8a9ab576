/** The stages that change users, ACLs and quotas. */
import type { Acl, KafkaClient, ScramMechanism } from '@kavka/client'
import {
  aclEffects,
  ACLS_DISABLED,
  alterQuotasChange,
  counted,
  createAclsChange,
  deleteAclsChange,
  deleteUsersChange,
  enumerated,
  principalOfCredentials,
  setUsersChange,
} from '@kavka/operations'
import type { Refusal, UserPassword } from '@kavka/operations'
import { inBatches } from '../registry/registry-client.ts'
import type { ClusterState } from './cluster-state.ts'
import { refusalAt } from './compare.ts'
import type { Differences } from './compare.ts'
import type { Declaration } from './declaration.ts'
import { checkPassword } from './password-check.ts'
import { removalRefusal } from './removals.ts'
import { remark, stageOf } from './stage.ts'
import type { Stage } from './stage.ts'

export interface AccessOptions {
  /** Skips the ACLs if the cluster has no authorizer, and the passwords that are not available. */
  readonly allowUnsecured?: boolean | undefined
  /** Sets the passwords that cannot be checked. */
  readonly setPasswords?: boolean | undefined
  /** Refuses a plan that deletes or erases something, or replaces a password. */
  readonly onlyAdds?: boolean | undefined
}

/**
 * At each point of an interrupted run, a principal has the access that both the old and the new ACLs give it, and no
 * access that neither gives it. The caller's own password and its ACLs on the cluster change last.
 */
export async function accessStages(
  client: KafkaClient,
  declaration: Declaration,
  state: ClusterState,
  found: Differences,
  options: AccessOptions,
): Promise<Stage[]> {
  const caller = principalOfCredentials(client.config)
  const isCaller = (name: string): boolean => caller === `User:${name}`
  const [acls, { changed, remarks }] = await Promise.all([
    aclStages(client, state, found, caller, options),
    changedPasswords(client, declaration, state, options),
  ])
  const passwordStages = async (users: readonly UserPassword[]) =>
    users.length === 0 ? [] : [await stageOf(client, setUsersChange, { users })]
  const deletedCaller = declaration.users.find(({ principal, isDeleted }) => isDeleted && principal === caller)
  const selfDeletion = 'you are authenticated as this user, so the run could not finish. Apply it as another user.'
  return [
    remark({ refusals: deletedCaller ? [refusalAt(deletedCaller, 'POLICY_VIOLATION', selfDeletion)] : [] }),
    ...(found.quotas.length === 0 ? [] : [await stageOf(client, alterQuotasChange, { quotas: found.quotas })]),
    ...acls.first,
    ...(await passwordStages(changed.filter(({ name }) => !isCaller(name)))),
    ...(found.deletedUsers.length === 0 ? [] : [await userDeletionStage(client, found.deletedUsers)]),
    ...acls.revoking,
    ...(await passwordStages(changed.filter(({ name }) => isCaller(name)))),
    ...acls.last,
    remarks,
  ]
}

async function userDeletionStage(client: KafkaClient, names: readonly string[]): Promise<Stage> {
  const { plan, apply } = await stageOf(client, deleteUsersChange, { names })
  // That change warns that the ACLs stay, but this run deletes them.
  return { plan: { ...plan, effects: plan.effects.filter(({ kind }) => kind !== 'affects') }, apply }
}

async function aclStages(
  client: KafkaClient,
  state: ClusterState,
  { newAcls: created, deletedAcls: deleted }: Differences,
  caller: string | null,
  { allowUnsecured }: AccessOptions,
): Promise<Record<'first' | 'revoking' | 'last', readonly Stage[]>> {
  const none = { first: [], revoking: [], last: [] }
  if (created.length + deleted.length === 0) return none
  if (state.acls === null) {
    const skipped = `Skips ${counted(created.length, 'ACL')}, because the cluster has no authorizer.`
    const refusal: Refusal = { code: 'SECURITY_DISABLED', text: ACLS_DISABLED, allowedBy: 'allowUnsecured' }
    return { ...none, first: [remark(allowUnsecured === true ? { unknown: [skipped] } : { refusals: [refusal] })] }
  }
  const evidence = await createAclsChange.read(client, { acls: created }, true)
  const stages = (change: typeof createAclsChange | typeof deleteAclsChange, acls: readonly Acl[]): Stage[] => {
    if (acls.length === 0) return []
    const plan = change.plan({ acls }, { ...evidence, existing: [] })
    return [{ plan: { ...plan, effects: [], unknown: [] }, apply: () => change.apply(client, plan.steps, { acls }) }]
  }
  const isOwn = ({ resourceType, principal }: Acl): boolean =>
    resourceType === 'CLUSTER' && (caller === null || principal === caller || principal === 'User:*')
  const select = (acls: readonly Acl[], permission: Acl['permission'], own?: boolean): Acl[] =>
    acls.filter((acl) => acl.permission === permission && (own === undefined || isOwn(acl) === own))
  return {
    first: [
      // Who loses access depends on the creations and the deletions together.
      remark(aclEffects({ created, deleted }, evidence)),
      ...stages(createAclsChange, select(created, 'DENY', false)),
      ...stages(createAclsChange, select(created, 'ALLOW')),
    ],
    revoking: [
      ...stages(deleteAclsChange, select(deleted, 'ALLOW', false)),
      ...stages(deleteAclsChange, select(deleted, 'DENY')),
    ],
    last: [
      ...stages(createAclsChange, select(created, 'DENY', true)),
      ...stages(deleteAclsChange, select(deleted, 'ALLOW', true)),
    ],
  }
}

async function changedPasswords(
  client: KafkaClient,
  { users }: Declaration,
  state: ClusterState,
  { allowUnsecured, setPasswords, onlyAdds }: AccessOptions,
): Promise<{ readonly changed: readonly UserPassword[]; readonly remarks: Stage }> {
  const stored = new Map(state.users.map((one) => [one.user, one]))
  const [refusals, skipped, unchecked]: [Refusal[], string[], string[]] = [[], [], []]
  const ownMechanism: ScramMechanism[] = client.config.saslMechanism === 'SCRAM-SHA-256' ? ['SCRAM-SHA-256'] : []
  const changed = await inBatches(users, async ({ name, password }): Promise<UserPassword[]> => {
    if (name === null || password === undefined) return []
    if ('problem' in password) {
      if (allowUnsecured === true) skipped.push(name)
      else refusals.push(refusalAt(password, 'UNACCEPTABLE_CREDENTIAL', `${password.problem}.`))
      return []
    }
    const user = stored.get(name)
    if (user === undefined)
      return [{ name, mode: 'upsert', password: password.value, mechanisms: ['SCRAM-SHA-512', ...ownMechanism] }]
    const verdict = await checkPassword(client, user, password.value)
    if (verdict === 'unknown' && setPasswords !== true) unchecked.push(name)
    else if (verdict !== 'same' && onlyAdds === true)
      refusals.push(removalRefusal(`Replaces the password of user ${name}.`))
    else if (verdict !== 'same') return [{ name, mode: 'update', password: password.value }]
    return []
  })
  const note = (names: string[], text: string): string[] =>
    names.length === 0 ? [] : [`The password of user ${enumerated(names.toSorted())} ${text}`]
  const unknown = [
    ...note(skipped, 'is skipped, because its variable or file is missing.'),
    ...note(unchecked, 'stays as it is: checking it needs a listener with SCRAM. To set it, add --set-passwords.'),
  ]
  return { changed: changed.flat(), remarks: remark({ refusals, unknown }) }
}
