/** TLS, key store, SCRAM, OAuth and JAAS support shared by nodes and clients. */
import type { CertificateAuthority } from './authority/certificate-authority.ts'

export type { CertificateAuthority, KeyGenerator } from './authority/certificate-authority.ts'
export { declineGreeting, greet, GreetingError, isGreeting, NodeGreeter } from './greeting/node-greeting.ts'
export type { SecretThrottle } from './greeting/node-greeting.ts'
export type { GreetingSocket } from './greeting/message-reader.ts'
export { formatLoginModule, parseJaasFile, parseLoginModules } from './jaas/login-modules.ts'
export type { LoginModule } from './jaas/login-modules.ts'
export { fetchText, HttpStatusError } from './oauth/fetch-text.ts'
export type { FetchOptions } from './oauth/fetch-text.ts'
export { issuerFailureText, issuerSettingsOf, issuerTlsOf } from './oauth/issuer-tls.ts'
export { isSameSecret } from './same-secret.ts'
export { ScramClient, ScramError } from './scram/scram-client.ts'
export type { ScramUser } from './scram/scram-client.ts'
export {
  credentialOf,
  credentialOfSalted,
  isPasswordOf,
  saltedPassword,
  SCRAM_ITERATIONS_MIN,
  SCRAM_MECHANISMS,
} from './scram/scram-keys.ts'
export type { ScramCredential, ScramMechanism } from './scram/scram-keys.ts'
export { ScramServer } from './scram/scram-server.ts'
export { dummyCredentialOf, saltOf } from './scram/unknown-user.ts'
export { expiryMsOf, nodeIdOf, nodeUri } from './tls/certificate-facts.ts'
export { certificateProblem, validityProblemOf } from './tls/certificate-problems.ts'
export { subjectOf } from './tls/distinguished-name.ts'
export { checkPrivateHostName, hostNameCheckOf } from './tls/host-name-check.ts'
export type { HostNameCheck } from './tls/host-name-check.ts'
export { contextOptionsOf } from './tls/tls-context.ts'
export { filesOfTls, loadTlsMaterial } from './tls/tls-material.ts'
export type { TlsSettings } from './tls/tls-material.ts'

/** Loaded lazily, because nodes and clients never issue certificates. */
export async function loadAuthority(): Promise<typeof CertificateAuthority> {
  return (await import('./authority/certificate-authority.ts')).CertificateAuthority
}
