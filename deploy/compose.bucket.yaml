# Adds a bucket to compose.yaml:
#   export BUCKET_URL=s3://my-bucket/kavka BUCKET_REGION=eu-west-1 BUCKET_ACCESS_KEY_ID=… BUCKET_SECRET_ACCESS_KEY=…
#   docker compose -f deploy/compose.yaml -f deploy/compose.bucket.yaml up --build
#   docker compose -f deploy/compose.yaml exec kafka-1 kavka doctor --bucket
# For a store other than Amazon S3, also export BUCKET_ENDPOINT. Without keys, the nodes use AWS's credential chain.

x-bucket: &bucket
  KAFKA_KAVKA_BUCKET_URL: ${BUCKET_URL:?set BUCKET_URL to s3://BUCKET/PREFIX}
  KAFKA_KAVKA_BUCKET_ENDPOINT: ${BUCKET_ENDPOINT:-}
  KAFKA_KAVKA_BUCKET_REGION: ${BUCKET_REGION:-}
  KAFKA_KAVKA_BUCKET_ACCESS_KEY_ID: ${BUCKET_ACCESS_KEY_ID:-}
  KAFKA_KAVKA_BUCKET_SECRET_ACCESS_KEY: ${BUCKET_SECRET_ACCESS_KEY:-}

services:
  kafka-1:
    environment: *bucket
  kafka-2:
    environment: *bucket
  kafka-3:
    environment: *bucket
