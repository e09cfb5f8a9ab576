/**
 * Translates the security variables of the Apache, Confluent and Bitnami images into settings. A variable that
 * restricts access is either enforced or prevents startup with a UsageError.
 */
import { join } from 'node:path'
import { SECRETS, withMountedSecrets } from '../image-paths.ts'
import { withBitnamiSasl } from './bitnami-sasl.ts'
import { withBitnamiTls } from './bitnami-tls.ts'
import { BitnamiVariables } from './bitnami-variables.ts'
import { declaredListeners, withListenerNamesRestored } from './declared-listeners.ts'
import { withJaasFile } from './jaas-file.ts'
import type { TranslatedProperties } from './jaas-file.ts'
import { rejectTlsRestrictions, systemPropertiesOf } from './jvm-options.ts'

type Environment = Readonly<Record<string, string | undefined>>

export function withImageSecurity(
  given: ReadonlyMap<string, string>,
  environment: Environment,
  root: string,
): TranslatedProperties {
  const bitnami = new BitnamiVariables(environment, root)
  const listeners = declaredListeners(given)
  const system = systemPropertiesOf(bitnami.get('KAFKA_OPTS'), environment)
  rejectTlsRestrictions(system, listeners)
  const mounted = withMountedSecrets(bitnami.removedFrom(given), join(root, SECRETS))
  const named = withListenerNamesRestored(mounted, listeners)
  const { properties, warnings } = withJaasFile(named, listeners, system, {
    defaultPath: bitnami.configFile('kafka_jaas.conf'),
    hasUserVariables: bitnami.defineUsers,
  })
  return { properties: withBitnamiSasl(withBitnamiTls(properties, listeners, bitnami), listeners, bitnami), warnings }
}
