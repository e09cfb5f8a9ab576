/** Mutants that accept a wrong credential or certificate. */
import type { Mutant } from './mutant.ts'

const SECURITY = 'packages/security/src'

export const securityMutants: readonly Mutant[] = [
  {
    name: 'a SCRAM server accepts a wrong password',
    file: `${SECURITY}/scram/scram-server.ts`,
    find: '!isSameSecret(hashOf(this.#mechanism, clientKey), credential.storedKey)',
    replace: 'false',
    test: `${SECURITY}/scram/scram.test.ts`,
    title: 'a wrong password and an unknown user are indistinguishable',
  },
  {
    name: 'a SCRAM server accepts a proof for another nonce',
    file: `${SECURITY}/scram/scram-server.ts`,
    find: 'final.nonce !== nonce && final.nonce !== first.nonce + nonce',
    replace: 'false',
    test: `${SECURITY}/scram/scram.test.ts`,
    title: 'checks a valid proof with another nonce',
  },
  {
    name: 'a SCRAM client accepts a server that does not know the password',
    file: `${SECURITY}/scram/scram-client.ts`,
    find: ' || !isSameSecret(answer.signature, this.#signature)',
    replace: '',
    test: `${SECURITY}/scram/scram.test.ts`,
    title: 'the client rejects a server that does not know the password',
  },
  {
    name: 'a prefix of a secret is accepted',
    file: `${SECURITY}/same-secret.ts`,
    find: 'digestOf(secret))',
    replace: 'digestOf(secret.slice(0, given.length)))',
    test: `${SECURITY}/same-secret.test.ts`,
    title: 'compares fixed-length digests',
  },
  {
    name: 'a wildcard certificate matches a host of another domain',
    file: `${SECURITY}/tls/host-name-check.ts`,
    find: 'name.toLowerCase() === `*.${domain}`',
    replace: "name.startsWith('*.')",
    test: 'packages/client/src/connection/security/client-tls.test.ts',
    title: 'under a trust store',
  },
  {
    name: 'a revoked certificate is accepted',
    file: `${SECURITY}/tls/tls-context.ts`,
    find: '{ crl: [...revocations] }',
    replace: '{}',
    test: 'packages/node/src/integration/security/refused-certificates.test.ts',
    title: 'invalid certificates are rejected, and both sides report the reason',
  },
]
