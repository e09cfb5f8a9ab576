/** Resolves the `imports` of a schema: it can use the named messages, and all their structs, as field types. */

export function withImports(schema, schemaNamed) {
  const imported = schema.imports.flatMap((name) => {
    const other = schemaNamed(name)
    if (other === undefined) throw new Error(`${schema.name}: cannot import the unknown message ${name}`)
    return [{ name, fields: other.fields }, ...structsOf(other)]
  })
  const names = [...imported, ...structsOf(schema)].map(({ name }) => name)
  const repeated = imported.find(({ name }) => names.indexOf(name) !== names.lastIndexOf(name))
  if (repeated !== undefined) throw new Error(`${schema.name}: two structs have the name ${repeated.name}`)
  return { ...schema, structs: [...schema.structs, ...imported] }
}

function structsOf({ fields, structs }) {
  return [...structs, ...[fields, ...structs.map((struct) => struct.fields)].flatMap(inlineStructs)]
}

function inlineStructs(fields) {
  return fields.flatMap(({ type, fields: inner }) =>
    inner === null ? [] : [{ name: type.replace('[]', ''), fields: inner }, ...inlineStructs(inner)],
  )
}
