# A three-node cluster with one volume per node. See https://github.com/thronggrid/throng/blob/main/docs/operate/configure.md to start it, or
# https://github.com/thronggrid/throng/blob/main/docs/operate/production.md to use three machines.
# For players on other devices, set PUBLIC_HOST to this machine's name or address.
name: throng

x-environment: &environment
  THRONG_PEER_ADDR: ":7402"
  THRONG_JOIN: node1:7402,node2:7402,node3:7402
  THRONG_BOOTSTRAP: "true" # node1 creates the cluster if all three nodes are new

x-node: &node
  image: throng
  depends_on:
    keys: {condition: service_completed_successfully}
  # Limit restarts, because they cannot fix a failed disk.
  restart: on-failure:5
  stop_grace_period: 65s # five seconds more than shutdown_timeout
  # As PID 1 the node cannot end itself with a signal, so a crash would look like a usage error.
  init: true
  ulimits: {nofile: 1048576}

services:
  keys: # creates the shared secrets if they are missing
    image: throng
    command: [keys, /keys]
    volumes: ["keys:/keys"]

  node1:
    <<: *node
    environment:
      <<: *environment
      THRONG_ADVERTISE_PEER_ADDR: node1:7402
      THRONG_ADVERTISE_CLIENT_ADDR: localhost:7400
      THRONG_PUBLIC_URL: ws://${PUBLIC_HOST:-localhost}:7400
    ports: ["7400:7400"]
    volumes: ["keys:/keys:ro", "node1:/var/lib/throng"]

  node2:
    <<: *node
    environment:
      <<: *environment
      THRONG_ADVERTISE_PEER_ADDR: node2:7402
      THRONG_ADVERTISE_CLIENT_ADDR: localhost:7410
      THRONG_PUBLIC_URL: ws://${PUBLIC_HOST:-localhost}:7410
    ports: ["7410:7400"]
    volumes: ["keys:/keys:ro", "node2:/var/lib/throng"]

  node3:
    <<: *node
    environment:
      <<: *environment
      THRONG_ADVERTISE_PEER_ADDR: node3:7402
      THRONG_ADVERTISE_CLIENT_ADDR: localhost:7420
      THRONG_PUBLIC_URL: ws://${PUBLIC_HOST:-localhost}:7420
    ports: ["7420:7400"]
    volumes: ["keys:/keys:ro", "node3:/var/lib/throng"]

volumes:
  keys:
  node1:
  node2:
  node3:
