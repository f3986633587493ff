version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule: { interval: weekly }
    groups:
      # These must be updated together; see docs/internals/dependencies.md.
      network:
        patterns: ['io.vertx:*', 'io.netty:*']
      minor:
        update-types: [minor, patch]
  - package-ecosystem: npm
    directories: [/kv-server/ui, /.ci/e2e/etcd-programs/clients]
    schedule: { interval: monthly }
    groups:
      tools:
        patterns: ['*']
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
