# Adds CockroachDB for profiles, wallets, objects and chat history. Pass this file after
# compose.yaml on every start. The database is one node without passwords, reachable only from the
# other containers. For production, see https://github.com/thronggrid/throng/blob/main/docs/operate/database.md.
x-node: &node
  environment:
    THRONG_DATABASE_URL: postgres://root@database:26257/defaultdb?sslmode=disable

services:
  database:
    image: cockroachdb/cockroach:v25.2.21
    command: [start-single-node, --insecure]
    restart: on-failure:5
    stop_grace_period: 1m
    volumes: ["database:/cockroach/cockroach-data"]
  # The nodes wait for the database if they start first.
  node1: *node
  node2: *node
  node3: *node

volumes:
  database:
