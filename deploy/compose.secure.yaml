# Secures compose.yaml with `kavka secure`: TLS, SASL and ACLs, and HTTPS with credentials on the HTTP ports.
#   docker compose -f deploy/compose.yaml -f deploy/compose.secure.yaml up --build
#   docker compose -f deploy/compose.yaml exec kafka-1 kavka topic list --command-config /etc/kavka/security/admin.properties

x-node: &node
  depends_on:
    secure: {condition: service_completed_successfully}
  volumes: ["security:/etc/kavka:ro"]
  # Variables override a node's file, so these replace the open settings of compose.yaml.
  environment:
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:SASL_SSL,HOST:SASL_SSL,CONTROLLER:SSL
    KAFKA_KAVKA_REST_PROXY_ALLOW_ANONYMOUS: "false"
    KAFKA_KAVKA_CONSOLE_ALLOW_ANONYMOUS: "false"
    KAFKA_KAVKA_SCHEMA_REGISTRY_ALLOW_ANONYMOUS: "false"

services:
  secure:
    image: kavka
    pull_policy: never
    # The certificates include the host's name, which would otherwise change with every container.
    hostname: localhost
    user: "0"
    command: [sh, /secure-compose.sh, /etc/kavka, /scrape]
    healthcheck: {disable: true}
    volumes:
      - ./container/secure-compose.sh:/secure-compose.sh:ro
      - security:/etc/kavka
      - scrape:/scrape

  kafka-1:
    <<: *node
    command: [kavka, server, /etc/kavka/node-1.properties]
    healthcheck: {test: [CMD, kavka, healthcheck, /etc/kavka/node-1.properties]}

  kafka-2:
    <<: *node
    command: [kavka, server, /etc/kavka/node-2.properties]
    healthcheck: {test: [CMD, kavka, healthcheck, /etc/kavka/node-2.properties]}

  kafka-3:
    <<: *node
    command: [kavka, server, /etc/kavka/node-3.properties]
    healthcheck: {test: [CMD, kavka, healthcheck, /etc/kavka/node-3.properties]}

  # Prometheus gets only its own credential, which can read nothing but the metrics.
  prometheus:
    depends_on:
      secure: {condition: service_completed_successfully}
    command: [--config.file=/scrape/prometheus.yaml, --storage.tsdb.path=/prometheus]
    volumes: ["scrape:/scrape:ro"]

volumes:
  security:
  scrape:
