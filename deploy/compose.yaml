# Three nodes, Prometheus and Grafana: docker compose -f deploy/compose.yaml up --build
# Clients on the host use localhost:9092, 9093 and 9094. Containers in this network use kafka-N:19092.
# Console: http://localhost:8092 (also 8093 and 8094). Dashboards: http://localhost:3000. Alerts: http://localhost:9090/alerts.
name: kavka

x-node: &node
  image: kavka
  # kafka-1 builds the image for all nodes: concurrent builds of one tag fail.
  pull_policy: never
  restart: unless-stopped
  # Time for a controlled shutdown.
  stop_grace_period: 60s

x-environment: &environment
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:9193,2@kafka-2:9193,3@kafka-3:9193
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_INTER_BROKER_LISTENER_NAME: PLAINTEXT
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
  # The HTTP port for the console, metrics and health checks.
  KAFKA_KAVKA_HTTP_PORT: 8080
  # The REST Proxy shares that port, without authentication.
  KAFKA_KAVKA_REST_PROXY_ENABLE: "true"
  KAFKA_KAVKA_REST_PROXY_ALLOW_ANONYMOUS: "true"
  # Like the listeners, the console has no authentication, so its port is published on loopback only.
  KAFKA_KAVKA_CONSOLE_ENABLE: "true"
  KAFKA_KAVKA_CONSOLE_ALLOW_ANONYMOUS: "true"
  # schema.registry.url is the console's address on the host, and http://kafka-N:8080 in this network.
  KAFKA_KAVKA_SCHEMA_REGISTRY_ENABLE: "true"
  KAFKA_KAVKA_SCHEMA_REGISTRY_ALLOW_ANONYMOUS: "true"

services:
  kafka-1:
    <<: *node
    build:
      context: ..
      dockerfile: deploy/container/Dockerfile
    hostname: kafka-1
    ports: ["127.0.0.1:9092:9092", "127.0.0.1:8092:8080"]
    volumes: ["kafka-1:/var/lib/kafka/data"]
    environment:
      <<: *environment
      KAFKA_NODE_ID: 1
      KAFKA_LISTENERS: PLAINTEXT://:19092,HOST://:9092,CONTROLLER://:9193
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-1:19092,HOST://localhost:9092

  kafka-2:
    <<: *node
    hostname: kafka-2
    ports: ["127.0.0.1:9093:9093", "127.0.0.1:8093:8080"]
    volumes: ["kafka-2:/var/lib/kafka/data"]
    environment:
      <<: *environment
      KAFKA_NODE_ID: 2
      KAFKA_LISTENERS: PLAINTEXT://:19092,HOST://:9093,CONTROLLER://:9193
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-2:19092,HOST://localhost:9093

  kafka-3:
    <<: *node
    hostname: kafka-3
    ports: ["127.0.0.1:9094:9094", "127.0.0.1:8094:8080"]
    volumes: ["kafka-3:/var/lib/kafka/data"]
    environment:
      <<: *environment
      KAFKA_NODE_ID: 3
      KAFKA_LISTENERS: PLAINTEXT://:19092,HOST://:9094,CONTROLLER://:9193
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-3:19092,HOST://localhost:9094

  prometheus:
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus/prometheus.yaml:/etc/prometheus/prometheus.yml:ro
      - ./helm/kavka/monitoring/alerts.yaml:/etc/prometheus/alerts.yaml:ro
      - prometheus:/prometheus

  grafana:
    image: grafana/grafana:12.1.0
    restart: unless-stopped
    ports: ["127.0.0.1:3000:3000"]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/cluster.json
    volumes:
      - ./grafana:/etc/grafana/provisioning:ro
      - ./helm/kavka/monitoring/dashboards:/var/lib/grafana/dashboards:ro
      - grafana:/var/lib/grafana

volumes:
  kafka-1:
  kafka-2:
  kafka-3:
  prometheus:
  grafana:
