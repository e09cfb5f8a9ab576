/** Describes the files and credentials that `kavka secure` writes. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { parseProperties } from '@kavka/kernel'
import type { Effect } from '@kavka/operations'
import type { ClusterMember } from '../cluster/cluster-directory.ts'
import { written } from '../session/local-change.ts'
import type { FileStep, LocalChange } from '../session/local-change.ts'
import { AUTHORITY_FILE, AUTHORITY_KEY_FILE, certificateStep } from './certificates.ts'
import { isSecured } from './earlier-choices.ts'
import { scrapeSteps } from './scrape-configuration.ts'
import { ADMINISTRATOR_FILE } from './secured-directory.ts'

/** A node's properties file, before and after the command. */
export interface PropertiesEdit {
  readonly member: ClusterMember
  readonly before: string
  readonly after: string
  /** True if the file named a key store or trust store of the user's own. */
  readonly replacesStore: boolean
}

export function securePlan(
  edits: readonly PropertiesEdit[],
  cluster: { readonly security: string; readonly isScraped: boolean; readonly isTransition: boolean },
): Omit<LocalChange<never>, 'apply'> {
  const { security, isScraped, isTransition } = cluster
  const authority = [
    written(join(security, AUTHORITY_FILE), 'the certificate of a new certificate authority (CA)'),
    written(join(security, AUTHORITY_KEY_FILE), 'the private key of the CA'),
  ]
  return {
    files: [
      ...(existsSync(join(security, AUTHORITY_FILE)) ? [] : authority),
      ...edits.flatMap((edit) => [certificateStep(edit.member, security), propertiesStep(edit)]),
      written(join(security, ADMINISTRATOR_FILE), "the first administrator's password"),
      ...(isScraped ? scrapeSteps(security) : []),
    ],
    effects: [...effectsOf(edits, isTransition)],
  }
}

function changedKeys({ before, after }: PropertiesEdit): { readonly set: string[]; readonly removed: string[] } {
  const [from, to] = [parseProperties(before), parseProperties(after)]
  return {
    set: [...to.keys()].filter((key) => from.get(key) !== to.get(key)),
    removed: [...from.keys()].filter((key) => !to.has(key)),
  }
}

function propertiesStep(edit: PropertiesEdit): FileStep {
  const { set, removed } = changedKeys(edit)
  const parts = [
    ...(set.length === 0 ? [] : [`sets ${set.join(', ')}`]),
    ...(removed.length === 0 ? [] : [`removes ${removed.join(', ')}`]),
  ]
  return written(edit.member.file, parts.join('; ') || 'no setting changes')
}

function* effectsOf(edits: readonly PropertiesEdit[], isTransition: boolean): Iterable<Effect> {
  const isFirstRun = !edits.some(({ member }) => isSecured(member))
  if (isFirstRun)
    yield { kind: 'creates', text: "Generates the cluster secret and the first administrator's password." }
  const changed = new Set(edits.flatMap((edit) => Object.values(changedKeys(edit)).flat()))
  if (!isTransition && (isFirstRun || changed.values().some((key) => key.endsWith('.transition'))))
    yield { kind: 'revokes', text: 'After the nodes restart, clients without TLS and credentials lose access.' }
  const enablesAcls = edits.some((edit) => changedKeys(edit).set.includes('authorizer.class.name'))
  if (enablesAcls)
    yield { kind: 'revokes', text: 'After the nodes restart, they enforce ACLs for all but the super users.' }
  for (const { member, replacesStore } of edits) {
    const text = `The node of ${member.file} stops using its current key store or trust store.`
    if (replacesStore) yield { kind: 'affects', text }
  }
}
