import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { KafkaClient } from '@kavka/client'
import { freePorts } from '@kavka/testkit'
import { same } from '../check.ts'
import { podman, untilHealthy } from './container-engine.ts'
import { IMAGE } from './images.ts'

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
const STYLES = {
  confluent: {
    prefix: 'KAFKA_',
    mount: '/etc/kafka/secrets',
    variables: [
      'KAFKA_SSL_KEYSTORE_FILENAME=keystore.p12',
      'KAFKA_SSL_KEYSTORE_CREDENTIALS=password',
      'KAFKA_SSL_KEY_CREDENTIALS=password',
      'KAFKA_OPTS=-Djava.security.auth.login.config=/etc/kafka/secrets/jaas.conf',
    ],
  },
  bitnami: {
    prefix: 'KAFKA_CFG_',
    mount: '/opt/bitnami/kafka/config/certs',
    variables: [
      'KAFKA_TLS_TYPE=PEM',
      'KAFKA_TLS_CLIENT_AUTH=none',
      'KAFKA_CLIENT_USERS=app',
      'KAFKA_CLIENT_PASSWORDS=secret',
    ],
  },
}

/** Starts a node with the TLS and SASL variables and mounts of each Kafka image. */
export async function securedNodes(): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'kavka-secrets-'))
  try {
    const certificate = writeSecrets(directory)
    for (const [name, { prefix, mount, variables }] of Object.entries(STYLES)) {
      const [port] = await freePorts(1)
      const settings = [
        `ADVERTISED_LISTENERS=SASL_SSL://localhost:${port},PLAINTEXT://localhost:9092`,
        'INTER_BROKER_LISTENER_NAME=PLAINTEXT',
        'SASL_ENABLED_MECHANISMS=PLAIN',
      ].map((one) => prefix + one)
      const options = [`--name=${name}`, `--publish=127.0.0.1:${port}:${port}`, `--volume=${directory}:${mount}:ro`]
      podman('run', '--detach', ...options, ...[...settings, ...variables].map((one) => `--env=${one}`), IMAGE)
      await untilHealthy(name)
      same(await authenticate(port!, certificate, 'secret'), 'accepted', `${name}: the right password`)
      same(await authenticate(port!, certificate, 'wrong'), 'AuthenticationError', `${name}: a wrong password`)
    }
  } finally {
    rmSync(directory, { recursive: true })
  }
}

/** Returns the self-signed certificate. */
function writeSecrets(cwd: string): string {
  writeFileSync(join(cwd, 'password'), 'changeit')
  writeFileSync(join(cwd, 'jaas.conf'), `KafkaServer { ${PLAIN} user_app="secret"; };`)
  const script = `
    openssl req -x509 -newkey rsa:2048 -nodes -keyout kafka.keystore.key -out kafka.keystore.pem \
      -subj /CN=localhost -addext subjectAltName=DNS:localhost
    openssl pkcs12 -export -inkey kafka.keystore.key -in kafka.keystore.pem -passout file:password -out keystore.p12
    cp kafka.keystore.pem kafka.truststore.pem
    chown -R 1000 .`
  execFileSync('sh', ['-ec', script], { cwd, stdio: 'pipe' })
  return readFileSync(join(cwd, 'kafka.keystore.pem'), 'utf8')
}

function authenticate(port: number, certificate: string, password: string): Promise<string> {
  const client = new KafkaClient({
    'bootstrap.servers': `localhost:${port}`,
    'security.protocol': 'SASL_SSL',
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': certificate,
    'sasl.mechanism': 'PLAIN',
    'sasl.jaas.config': `${PLAIN} username="app" password="${password}";`,
  })
  return client
    .refresh()
    .then(
      () => 'accepted',
      (error: Error) => error.constructor.name,
    )
    .finally(() => client.close())
}
