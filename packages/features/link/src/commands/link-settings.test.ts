import type { AlterLinkRequest } from '@kavka/protocol'
import { newLink } from './link-settings.ts'

function linkWith(option: string) {
  const value = Buffer.from(`OAuthBearerLoginModule required ${option}="x";`)
  const request = { action: 'check', properties: [{ name: 'sasl.jaas.config', value }] }
  return newLink(request as unknown as AlterLinkRequest)
}

test("the login module cannot name a broker's files", () => {
  for (const option of ['ssl.keystore.location', 'ssl.truststore.location'])
    expect(() => linkWith(option)).toThrow('A link cannot use sasl.jaas.config with a file')
  expect(linkWith('ssl.truststore.certificates').properties).toHaveLength(1)
})
