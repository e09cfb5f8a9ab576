/** The records of the benchmark, as lines of JSON, and their schemas. */

export interface Shape {
  readonly count: number
  readonly lineOf: (index: number) => string
}

const item = (index: number, qty: number) => ({ sku: `s${(index * qty * 31) % 999}`, qty })

function order(index: number, items: number): object {
  return {
    id: `o-${index}`,
    customer: `c-${(index * 7919) % 9999}`,
    cents: (index * 104_729) % 100_000,
    items: Array.from({ length: items }, (_, at) => item(index, at + 1)),
    paid: index % 3 === 0,
  }
}

function nested(index: number, depth: number): object {
  return depth === 0 ? order(index, 1) : { ...order(index, 0), parts: [nested(index, depth - 1)] }
}

export const SHAPES: Readonly<Record<string, Shape>> = {
  orders: { count: 300_000, lineOf: (index) => JSON.stringify(order(index, 2)) },
  small: { count: 300_000, lineOf: (index) => JSON.stringify(order(index, 1)) },
  large: { count: 5_000, lineOf: (index) => JSON.stringify(order(index, 420)) },
  nested: { count: 30_000, lineOf: (index) => JSON.stringify(nested(index, 20)) },
}

/** Only the nested shape has the field `parts`, so the other records are as small as their data. */
export function schemasOf(isNested: boolean): Readonly<Record<string, string>> {
  const field = (name: string, type: unknown) => ({ name, type })
  const avroItem = { type: 'record', name: 'Item', fields: [field('sku', 'string'), field('qty', 'int')] }
  const fields = [
    field('id', 'string'),
    field('customer', 'string'),
    field('cents', 'long'),
    field('items', { type: 'array', items: avroItem }),
    field('paid', 'boolean'),
    ...(isNested ? [{ ...field('parts', { type: 'array', items: 'Order' }), default: [] }] : []),
  ]
  const [text, integer] = [{ type: 'string' }, { type: 'integer' }]
  const properties = {
    id: text,
    customer: text,
    cents: integer,
    items: { type: 'array', items: { type: 'object', properties: { sku: text, qty: integer } } },
    paid: { type: 'boolean' },
    ...(isNested ? { parts: { type: 'array', items: { $ref: '#' } } } : {}),
  }
  return {
    avsc: JSON.stringify({ type: 'record', name: 'Order', fields }),
    proto: `syntax = "proto3";
message Order { string id = 1; string customer = 2; int32 cents = 3; repeated Item items = 4; bool paid = 5; ${isNested ? 'repeated Order parts = 6;' : ''} }
message Item { string sku = 1; int32 qty = 2; }`,
    json: JSON.stringify({ type: 'object', properties }),
  }
}
