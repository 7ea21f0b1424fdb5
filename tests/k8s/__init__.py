"""Tests the Helm chart and the image in a real Kubernetes. `./dev k8s` runs it."""
