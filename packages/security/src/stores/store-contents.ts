/** What the readers of all key store formats take and return. */

/** A private key and its certificate chain, leaf first, as PEM. */
export interface KeyEntry {
  readonly key: string
  readonly chain: readonly string[]
}

export interface KeyStore {
  readonly keys: readonly KeyEntry[]
  /** The trust anchors when the file is used as a trust store, as PEM. */
  readonly trusted: readonly string[]
  /** Certificate revocation lists (CRLs), as PEM. */
  readonly revocations: readonly string[]
}

export interface StoreAccess {
  readonly store: string | null
  /** The key password, if it differs from the store password. */
  readonly key: string | null
  /** For a trust store: private keys are not decrypted, so their password is not needed. */
  readonly skipsKeys?: boolean
}
