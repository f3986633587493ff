# A three-node cluster for evaluation and development, listening on 127.0.0.1, ports 8081 to 8083. Run mvn package, then:
#   podman-compose -f deploy/container/compose.yaml up        (or docker compose)
# `down` keeps the data, `down --volumes` deletes it.
x-server: &server
  image: localhost/balsa
  pull_policy: never
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: [no-new-privileges]
  # Gives the leader time to transfer leadership before it stops.
  stop_grace_period: 30s

x-settings: &settings
  BALSA_SERVER_RAFT: 0.0.0.0:9081
  BALSA_SERVER_PEERS: n1=n1:9081,n2=n2:9081,n3=n3:9081
  # Every program on this machine has full access. Do not publish the ports on another address.
  BALSA_SERVER_ALLOW_UNAUTHENTICATED: "yes"
  # Other names are rejected, which keeps web pages out (DNS rebinding).
  BALSA_SERVER_ALLOWED_HOSTS: n1,n2,n3

services:
  n1:
    <<: *server
    # Only one service builds the image, because parallel builds of the same tag can fail.
    build:
      context: ..
      dockerfile: container/Containerfile
    ports: ["127.0.0.1:8081:8081"]
    volumes: ["n1:/var/lib/balsa"]
    environment:
      <<: *settings
      BALSA_SERVER_ID: n1
      # The URL to which followers redirect writes. If your clients run in this Compose network, use the default, http://n1:8081.
      BALSA_SERVER_ADVERTISE_HTTP: http://127.0.0.1:8081
  n2:
    <<: *server
    ports: ["127.0.0.1:8082:8081"]
    volumes: ["n2:/var/lib/balsa"]
    environment:
      <<: *settings
      BALSA_SERVER_ID: n2
      BALSA_SERVER_ADVERTISE_HTTP: http://127.0.0.1:8082
  n3:
    <<: *server
    ports: ["127.0.0.1:8083:8081"]
    volumes: ["n3:/var/lib/balsa"]
    environment:
      <<: *settings
      BALSA_SERVER_ID: n3
      BALSA_SERVER_ADVERTISE_HTTP: http://127.0.0.1:8083

volumes:
  n1:
  n2:
  n3:
