import type { SchemaType } from '@kavka/schemas'

/** Registers a schema through the REST API of the node at `url`. */
export async function registerSchema(
  url: string,
  subject: string,
  schemaType: SchemaType,
  schema: string,
): Promise<{ readonly id: number; readonly guid: string }> {
  const response = await fetch(`${url}/subjects/${encodeURIComponent(subject)}/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/vnd.schemaregistry.v1+json' },
    body: JSON.stringify({ schemaType, schema }),
  })
  const body = await response.text()
  if (!response.ok) throw new Error(`registering under ${subject}: ${response.status} ${body}`)
  return JSON.parse(body) as { id: number; guid: string }
}
