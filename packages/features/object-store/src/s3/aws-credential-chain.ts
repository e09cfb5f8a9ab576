/** The entry point of a separate bundle, so that only nodes that use the credential chain load its 700 kB. */
export { defaultProvider } from '@aws-sdk/credential-provider-node'
