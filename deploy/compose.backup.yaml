# Enables the continuous backup. Export the variables of compose.bucket.yaml first.
#   docker compose -f deploy/compose.yaml -f deploy/compose.bucket.yaml -f deploy/compose.backup.yaml up --build
#   docker compose -f deploy/compose.yaml exec kafka-1 kavka backup status --brokers kafka-1:19092
# To restore the cluster, start it in the same way with empty volumes, and run this before any client connects:
#   docker compose -f deploy/compose.yaml exec kafka-1 kavka restore --from "$BUCKET_URL" --brokers kafka-1:19092

x-backup: &backup
  KAFKA_KAVKA_BACKUP_ENABLE: "true"

services:
  kafka-1:
    environment: *backup
  kafka-2:
    environment: *backup
  kafka-3:
    environment: *backup
