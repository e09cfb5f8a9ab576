import aws4 from 'aws4'
import { textOf } from '../s3/s3-xml.ts'
import { TEST_KEYS } from './bucket-settings.ts'

export interface SessionCredentials {
  readonly AccessKeyId: string
  readonly SecretAccessKey: string
  readonly SessionToken: string
}

/** Asks the STS API of a local MinIO server for temporary credentials that an IAM policy restricts. */
export async function sessionCredentials(
  endpoint: string,
  region: string,
  policy: object,
): Promise<SessionCredentials> {
  const [accessKeyId, secretAccessKey] = Object.values(TEST_KEYS) as [string, string]
  const body = String(
    new URLSearchParams({ Action: 'AssumeRole', Version: '2011-06-15', Policy: JSON.stringify(policy) }),
  )
  const request = { service: 'sts', region, host: new URL(endpoint).host, method: 'POST', body }
  const headers = aws4.sign(request, { accessKeyId, secretAccessKey }).headers as Record<string, string>
  const xml = await (await fetch(endpoint, { method: 'POST', headers, body })).text()
  const field = (name: string): string => {
    const text = textOf(xml, name)
    if (text === undefined) throw new Error(`AssumeRole failed: ${xml}`)
    return text
  }
  return {
    AccessKeyId: field('AccessKeyId'),
    SecretAccessKey: field('SecretAccessKey'),
    SessionToken: field('SessionToken'),
  }
}
