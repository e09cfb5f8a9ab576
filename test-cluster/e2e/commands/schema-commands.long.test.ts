/** `kavka schema`, and producing and consuming by schema. The second cluster requires TLS and SASL. */
import { spawnSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { secureCluster } from '../../support/process/secure-cluster.ts'

const TEST_MS_MAX = 120_000
const REGISTRY = { 'kavka.schema.registry.enable': 'true' }

let open: ProcessCluster
let secured: ProcessCluster

beforeAll(async () => {
  open = await ProcessCluster.create({
    nodes: 1,
    properties: { ...REGISTRY, 'kavka.schema.registry.allow.anonymous': 'true' },
  })
  secured = await ProcessCluster.create({ nodes: 1, properties: REGISTRY })
  secureCluster(secured, '--console')
  await Promise.all([open.startAll(), secured.startAll()])
}, TEST_MS_MAX)

afterAll(() => Promise.all([open.dispose(), secured.dispose()]), TEST_MS_MAX)

/** Runs against the open cluster, in its directory. The words of `line` are separated by spaces. */
function kavka(line: string, status = 0, input = ''): string {
  const env = {
    XDG_CONFIG_HOME: open.directory,
    KAVKA_BROKERS: open.bootstrap,
    KAVKA_SCHEMA_REGISTRY_URL: open.httpAddress(1),
  }
  const result = spawnSync(process.execPath, [kavkaCommand, ...line.split(' ')], {
    cwd: open.directory,
    env,
    input,
    encoding: 'utf8',
  })
  const output = result.stdout + result.stderr
  expect({ line, output, status: result.status }).toEqual({ line, output, status })
  return output
}

function save(file: string, content: string | object): void {
  mkdirSync(dirname(join(open.directory, file)), { recursive: true })
  writeFileSync(join(open.directory, file), typeof content === 'string' ? content : JSON.stringify(content))
}

async function rest(method: string, path: string, body?: object): Promise<unknown> {
  // `spawnSync` blocks this process, which would not notice that the node has closed an idle connection.
  const headers = { 'content-type': 'application/json', connection: 'close' }
  const response = await fetch(open.httpAddress(1) + path, {
    method,
    headers,
    body: body ? JSON.stringify(body) : null,
  })
  expect(response.status).toBe(200)
  return response.json()
}

const money = (fields: string): string => `syntax = "proto3"; package shop; message Money { ${fields} }`

test(
  'a .proto file is checked, registered with its imports, and compared',
  () => {
    save('proto/shop/money.proto', money('int64 cents = 1;'))
    save(
      'proto/shop/order.proto',
      '\uFEFFsyntax = "proto3";\r\npackage shop; import "shop/money.proto"; message Key {} message Order { Money total = 1; }',
    )
    const order = 'orders-value proto/shop/order.proto'
    expect(kavka(`schema register ${order}`)).toMatch(
      /shop\/money.proto +1 +1 .*\norders-value +1 +2 +PROTOBUF +registered/,
    )
    expect(kavka(`schema check ${order}`)).toContain('already registered as version 1 of orders-value')

    save('proto/shop/money.proto', money('double cents = 1;'))
    expect(kavka(`schema check ${order}`, 2)).toMatch(/incompatible with orders-value.\n.*shop.Money.cents/)
    expect(kavka(`schema register ${order}`, 1)).toContain('is incompatible with orders-value')

    expect(kavka('schema register shop/money.proto proto/shop/money.proto --compatibility none --dry-run')).toMatch(
      /from BACKWARD to NONE.*\n.*after version 1 of subject shop\/money.proto/,
    )
    expect(kavka('schema delete shop/money.proto --dry-run', 1)).toContain('is referenced by other schemas (ID 2)')
    expect(kavka('schema delete orders-value --permanent --dry-run')).toContain('schema ID 2 become unreadable')

    save('proto/shop/money.proto', money('int32 cents = 1;'))
    expect(kavka(`schema check ${order} --strict`, 2)).toMatch(
      /compatible with shop\/money.proto.\n {2}Warning: FIELD_TYPE_NARROWED/,
    )
    save('proto/shop/money.proto', money('int64 cents = 1; string currency = 2;'))
    kavka(`schema register ${order}`)
    expect(kavka('schema diff shop/money.proto')).toContain('+  string currency = 2;')
    expect(kavka('schema check orders-value -', 2, 'message {')).toContain('line 1, column 9')
  },
  TEST_MS_MAX,
)

test(
  'records are encoded and decoded by schema',
  () => {
    save('avro/Id.avsc', { type: 'record', name: 'shop.Id', fields: [{ name: 'n', type: 'long' }] })
    save('avro/key.avsc', { type: 'record', name: 'shop.Key', fields: [{ name: 'id', type: 'Id' }] })
    kavka('schema register orders-key avro/key.avsc')
    const [key, value] = ['{"id":{"n":9007199254740993}}', '{"total":{"cents":"-5","currency":"EUR"}}']
    const produce =
      'produce orders --create -p 0 -Z -K | --key-schema latest --value-schema latest --value-message Order'
    expect(kavka(produce, 1, `${key}|${value}\n${key}|\n${key}|{"total":1}\n`)).toMatch(
      /record 3: .*shop.Order.total: expected an object.*2 of the first 3/,
    )
    kavka('produce orders -p 0', 0, 'plain\n\0\0\0\0\x63unknown\n')

    const decoded = kavka('consume orders --end --decode')
    expect(decoded).toContain(`${key}\t${value}\n${key}\t\nplain\n`)
    expect(decoded).toContain('at offset 3: schema 99 is not registered')
    expect(kavka('consume orders -n 1 --decode --json')).toContain(
      `"key":${key},"value":${value},"keySchemaId":6,"valueSchemaId":4}`,
    )
    expect(kavka('consume orders -n 1')).toMatch(/^\0\0\0\0/)
  },
  TEST_MS_MAX,
)

test(
  'an import keeps IDs, versions, deletions, contexts, config, aliases and modes, and can be repeated',
  async () => {
    save('json/common/name.json', { type: 'string' })
    save('json/user.json', { type: 'object', properties: { name: { $ref: 'common/name.json' } } })
    kavka('schema register :.staging:users-value json/user.json')
    await rest('POST', '/subjects/gone/versions', { schema: '"int"', metadata: { properties: { owner: 'a' } } })
    await rest('PUT', '/config/orders-value', { compatibility: 'FULL' })
    kavka('schema delete gone')
    await rest('PUT', '/mode/orders-key', { mode: 'READONLY' })
    await rest('PUT', '/config/purchases-value', { alias: 'orders-value' })
    await rest('PUT', '/config/planned', { compatibility: 'NONE' })

    const target = `--registry ${secured.httpAddress(1).replace('http:', 'https:')}`
    const admin = `${target} --command-config ${join(secured.directory, 'security/admin.properties')}`
    const run = (more = ''): unknown =>
      JSON.parse(kavka(`schema import --from ${open.httpAddress(1)} ${admin} --include planned --json${more}`))
    expect(kavka(`schema list ${target}`, 1)).toContain('ssl.truststore.location')
    expect(run(' --dry-run')).toMatchObject({ dryRun: true, imported: 9, refusals: [] })
    expect(run()).toMatchObject({ imported: 9, softDeleted: 1, configs: 3, modes: 1 })
    kavka('schema delete orders-value 1')
    await rest('DELETE', '/subjects/shop%2Fmoney.proto/versions/1')
    // The alias hides the subject's own version.
    await rest('POST', '/subjects/renamed/versions', { schema: '"boolean"' })
    await rest('PUT', '/config/renamed', { alias: 'orders-key' })
    await rest('PUT', '/mode', { mode: 'READONLY' })
    expect(run()).toMatchObject({ imported: 1, softDeleted: 2, configs: 1, modes: 0 })
    await rest('DELETE', '/mode')
    expect(kavka(`schema get --id 8 ${admin}`)).toContain('"boolean"')
    expect(kavka(`schema list --versions --deleted ${admin}`)).toBe(kavka('schema list --versions --deleted'))
    expect(JSON.parse(kavka(`schema get gone 1 --deleted --json ${admin}`))).toMatchObject({
      metadata: { properties: { owner: 'a' } },
    })

    // The subject is writable again, and both registries now give the next ID to different schemas.
    expect(kavka(`schema register gone - ${admin}`, 0, '"long"')).toMatch(/gone +2 +9/)
    await rest('POST', '/subjects/other/versions', { schema: '"string"' })
    expect(kavka(`schema import --from ${open.httpAddress(1)} ${admin}`, 1)).toContain(
      'ID 9 of version 1 of other belongs to another schema',
    )
    expect(kavka('schema delete other latest --permanent')).toBe('Permanently deleted version 1 of other.\n')
  },
  TEST_MS_MAX,
)
