version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule: { interval: weekly }
    # The version caps in docs/internals/dependencies.md.
    ignore:
      - { dependency-name: 'org.junit*', versions: ['[6,)'] }
      - { dependency-name: 'io.etcd:*', versions: ['0.8.8'] }
      - { dependency-name: 'org.jspecify:*' }
      - { dependency-name: 'org.springframework.boot:spring-boot-starter' }
      - { dependency-name: 'com.github.ulisesbocchio:*', versions: ['[4.0.0,4.0.4]'] }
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
