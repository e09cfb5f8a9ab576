/**
 * Static credentials are the passwords that a node's JAAS settings define. Stored credentials are the SCRAM credentials
 * in the metadata, which administrators can change while the cluster runs.
 */
import { listenerKeyName } from '@kavka/kernel'
import type { BrokerConfig, NodeLayout } from '@kavka/kernel'
import { clusterSecretsOf } from './cluster-secret.ts'
import { staticPasswordsOf } from './mechanisms/mechanisms-of.ts'
import { matchesStored } from './mechanisms/scram.ts'
import type { StoredCredentials } from './mechanisms/scram.ts'

export interface StaticCredential {
  readonly user: string
  /** A SASL mechanism, or `node` if nodes authenticate each other with this password. */
  readonly mechanism: string
  /** The setting that defines the password. */
  readonly setting: string
  /** Whether every stored credential of the user has this password. It is true if the user has none. */
  readonly matchesStored: boolean
}

export interface StaticCredentialsDeps {
  readonly stored: StoredCredentials
  readonly configOf: (listener: string, mechanism: string | null) => BrokerConfig
}

const JAAS = 'sasl.jaas.config'

/** Returns the static credentials of a user on all SASL listeners of this node. */
export function staticCredentialsOf(
  user: string,
  layout: NodeLayout,
  { stored, configOf }: StaticCredentialsDeps,
): readonly StaticCredential[] {
  const secrets = clusterSecretsOf(layout, configOf)
  const nodeSecrets: readonly string[] = secrets.ok && secrets.value !== null ? secrets.value.ofControllers : []
  const found = new Map<string, StaticCredential>()
  for (const { name: listener, securityProtocol } of layout.listeners) {
    if (!securityProtocol.startsWith('SASL')) continue
    for (const mechanism of configOf(listener, null).saslEnabledMechanisms.map((name) => name.toUpperCase())) {
      const settings = { listener, configOf: (name: string | null) => configOf(listener, name) }
      const password = staticPasswordsOf(mechanism, settings).get(user)
      if (password === undefined) continue
      const setting = settingOf(listener, mechanism, configOf)
      const credential = { user, setting, matchesStored: matchesStored(user, password, stored) }
      for (const use of [mechanism, ...(nodeSecrets.includes(password) ? ['node'] : [])])
        found.set(`${setting} ${use}`, { ...credential, mechanism: use })
    }
  }
  return [...found.values()]
}

/** Returns the key that supplies the JAAS config of a mechanism. No listener has the empty name. */
function settingOf(listener: string, mechanism: string, configOf: StaticCredentialsDeps['configOf']): string {
  const ofListener = configOf(listener, null).saslJaasConfig
  if (configOf(listener, mechanism).saslJaasConfig !== ofListener)
    return listenerKeyName(listener, `${mechanism.toLowerCase()}.${JAAS}`)
  return ofListener === configOf('', null).saslJaasConfig ? JAAS : listenerKeyName(listener, JAAS)
}
