apiVersion: v2
name: balsa
description: Balsa, a key-value store replicated with Raft, for leader election, locks and configuration
type: application
version: 0.11.0
appVersion: 0.11.0
kubeVersion: ">=1.27.0-0"
