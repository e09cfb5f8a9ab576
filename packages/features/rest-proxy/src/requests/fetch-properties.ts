/**
 * The settings of every consumer in the REST Proxy. A poll takes all buffered records, and the next poll starts only
 * when those were sent. A consumer therefore holds at most two fetch responses of 1 MiB for each broker.
 */
export const FETCH_PROPERTIES = {
  'enable.auto.commit': 'false',
  'allow.auto.create.topics': 'false',
  'fetch.max.bytes': String(1024 * 1024),
  'max.partition.fetch.bytes': String(512 * 1024),
  'max.poll.records': String(2 ** 31 - 1),
} as const
