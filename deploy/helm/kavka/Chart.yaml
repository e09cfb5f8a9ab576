apiVersion: v2
name: kavka
description: A Kafka-compatible event-streaming cluster
type: application
version: 0.8.0
appVersion: 0.8.0
kubeVersion: ">=1.25.0-0"
keywords: [kafka, streaming]
