/** Compatibility of the keywords that require a property. */
import { describeJson } from '../json/json-value.ts'
import { isPauseDue, mapAll, type Steps } from '../steps.ts'
import { difference, type Difference, type Nested } from './differences.ts'
import { restOf, type Subschema } from './subschema.ts'

function hasDefault(schema: Subschema | undefined): boolean {
  return [schema, schema?.ref].some((each) => each?.json instanceof Map && each.json.has('default'))
}

export function newlyRequired(reader: Subschema, writer: Subschema, nested: Nested): Steps<Difference[]> {
  nested.spend(reader.required?.size ?? 0)
  const names = [...(reader.required ?? [])].filter((name) => !writer.required?.has(name))
  return mapAll(names, (name) => {
    const declared = reader.properties?.get(name)
    if (declared && nested.fillsDefaults && hasDefault(declared)) {
      const message = `The reader requires the property ${describeJson(name)}, which the writer may omit. Only validators that fill in defaults accept such records.`
      const remedy = 'Remove it from "required" unless all consumers fill in defaults.'
      return { ...difference('REQUIRED_ATTRIBUTE_WITH_DEFAULT_ADDED', declared, message, remedy), isWarning: true }
    }
    const isNewInClosed = declared && !writer.properties?.has(name) && restOf(writer)?.json === false
    return difference(
      isNewInClosed ? 'REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL' : 'REQUIRED_ATTRIBUTE_ADDED',
      declared ?? reader,
      `The reader requires the property ${describeJson(name)}, which the writer may omit.`,
      'Remove it from "required", or give it a "default".',
    )
  })
}

export function* compareDependencies(reader: Subschema, writer: Subschema, nested: Nested): Steps<Difference[]> {
  const found: (Difference | readonly Difference[])[] = []
  const remedy = 'Remove the dependency from the reader.'
  for (const [name, needed] of reader.dependentRequired ?? []) {
    nested.spend(1 + needed.size)
    if (isPauseDue()) yield
    const written = writer.dependentRequired?.get(name)
    const missing = [...needed].find((each) => !written?.has(each))
    if (missing === undefined) continue
    const message = `The reader requires ${describeJson(missing)} together with ${describeJson(name)}, and the writer does not.`
    found.push(difference(`DEPENDENCY_ARRAY_${written ? 'EXTENDED' : 'ADDED'}`, reader, message, remedy))
  }
  for (const [name, schema] of reader.dependentSchemas ?? []) {
    nested.spend(1)
    if (isPauseDue()) yield
    const written = writer.dependentSchemas?.get(name)
    const message = `The reader applies a schema if ${describeJson(name)} is present, and the writer does not.`
    found.push(
      written ? yield* nested.compare(schema, written) : difference('DEPENDENCY_SCHEMA_ADDED', schema, message, remedy),
    )
  }
  return found.flat()
}
