/**
 * Authorizes one caller. Kafka's ACLs have no resource type for subjects, so a subject is the `Topic` resource
 * `/subjects/NAME`, which no topic can be named. The ACLs of the subject's topic apply too.
 */
import { success } from '@kavka/kernel'
import type { CallerPermissions, Operation } from '../registry-node.ts'
import type { RegistryResult } from '../schema-registry.ts'
import { rejected } from '../state/errors.ts'
import { DEFAULT_CONTEXT, splitSubject } from '../state/subject-name.ts'

export class SubjectAccess {
  readonly #principal: string
  readonly #permissions: CallerPermissions
  readonly #onDenied: (lacked: string) => void

  constructor(principal: string, permissions: CallerPermissions, onDenied: (lacked: string) => void) {
    this.#principal = principal
    this.#permissions = permissions
    this.#onDenied = onDenied
  }

  mayRead(subject: string): boolean {
    return this.#permissions.may('Describe', resourcesOf(subject))
  }

  check(operation: Operation, subject: string): RegistryResult<void> {
    if (this.#permissions.may(operation, resourcesOf(subject))) return success(undefined)
    return this.denied(`${operation} on topic ${resourcesOf(subject).join(' or ')}`)
  }

  checkCluster(): RegistryResult<void> {
    return this.#permissions.mayConfigureCluster() ? success(undefined) : this.denied('AlterConfigs on the cluster')
  }

  denied(lacked: string): RegistryResult<never> {
    this.#onDenied(lacked)
    return rejected('DENIED', `User is denied this operation: ${this.#principal} needs ${lacked}`)
  }
}

function resourcesOf(subject: string): string[] {
  const { context, name } = splitSubject(subject)
  const topic = context === DEFAULT_CONTEXT ? /^([\w.-]+)-(?:key|value)$/.exec(name)?.[1] : undefined
  return topic === undefined ? [`/subjects/${subject}`] : [topic, `/subjects/${subject}`]
}
