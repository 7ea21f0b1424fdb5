apiVersion: v2
name: sampo
description: A distributed vector database with Qdrant's API
type: application
version: 0.7.0
appVersion: 0.7.0
kubeVersion: ">=1.25.0-0"
