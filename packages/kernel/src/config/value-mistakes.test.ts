import { loadBrokerConfig, mistakeInPath, parseProperties, swallowedLinesOf } from './index.ts'

test('strips trailing comments and quotation marks from numbers and enum values', () => {
  const loaded = loadBrokerConfig(
    parseProperties(
      'log.retention.hours=168  # 7 days\nlog.retention.bytes="-1"\nnum.partitions="3 # for now"\nlog.roll.hours="5" # hours\ncompression.type=producer\t# as it comes\nlog.cleanup.policy=delete,compact # both\n' +
        "auto.create.topics.enable='false'\nlisteners=PLAINTEXT://:9092 # clients\nbroker.rack=row 1 #2\nlog.dirs=/data/a #1\n",
    ),
  )
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error))
  expect(loaded.value.config).toMatchObject({
    logRetentionHours: 168,
    logRetentionBytes: -1,
    numPartitions: 3,
    logRollHours: 5,
    compressionType: 'producer',
    logCleanupPolicy: ['delete', 'compact'],
    autoCreateTopicsEnable: false,
    brokerRack: 'row 1 #2',
    logDirs: ['/data/a #1'],
  })
  expect(loaded.value.explicit.get('log.retention.hours')).toBe('168')
})

test.each([
  ['~/kafka', '~'],
  ['"/data"', 'quotation marks'],
  ['${KAFKA_HOME}/data', 'variables are not expanded'],
  ['/data # here', 'the text after #'],
  ['D:kafkadata', 'use / instead'],
  ['C:\temp', 'use / instead'],
])('reports %j as a probable mistake in a path', (path, problem) => {
  expect(mistakeInPath(path)).toContain(problem)
})

test.each(['/var/lib/kafka', 'data/node-1', 'D:/kafka/data', './a b', '/données', '/a~b#c'])(
  'accepts the path %s',
  (path) => {
    expect(mistakeInPath(path)).toBeNull()
  },
)

test('reports accidental line continuations but not intended ones', () => {
  expect(swallowedLinesOf('# x\nnode.id=1\nlog.dirs=D:/data\\\r\nnum.partitions=3\r\n')).toEqual([
    { line: 3, key: 'log.dirs', swallowed: 'num.partitions=3' },
  ])
  expect(swallowedLinesOf('log.dirs=/data\\\n# The number of threads\n')).toHaveLength(1)
  expect(swallowedLinesOf('listeners=A://:1,\\\n  B://:2\nsasl.jaas.config=x required \\\n  username="a";\n')).toEqual(
    [],
  )
})
