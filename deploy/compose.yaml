# Three nodes on one machine, without Kubernetes: `make image`, then
#   docker compose -f deploy/compose.yaml up --wait
#   docker compose -f deploy/compose.yaml exec node-0 kv status
# The data stays in the volumes until `docker compose -f deploy/compose.yaml down --volumes`. Only after that does `up` found a new cluster.
name: ringhold

x-container: &container
  image: ringhold/kv-server:${TAG:-dev}
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *container
  restart: unless-stopped
  stop_grace_period: 60s
  mem_limit: 1g
  tmpfs: [/tmp]
  healthcheck:
    test:
      - CMD
      - bash
      - -c
      - exec 3<>/dev/tcp/127.0.0.1/7700 && printf 'GET /q/health/ready HTTP/1.0\r\n\r\n' >&3 && head -n 1 <&3 | grep -q ' 200 '
    interval: 5s
    timeout: 3s
    start_period: 60s
    start_interval: 1s

x-cluster: &cluster
  RINGHOLD_CLUSTER: compose
  RINGHOLD_MEMBERS: node-0=node-0:7400/node-0:7500,node-1=node-1:7400/node-1:7500,node-2=node-2:7400/node-2:7500
  # The nodes have no certificates, so their ports are published on 127.0.0.1 only.
  RINGHOLD_ALLOW_UNAUTHENTICATED: "true"
  # Under any other name, a website could reach the nodes through your browser.
  RINGHOLD_HTTP_HOSTS: node-0,node-1,node-2,host.docker.internal
  QUARKUS_SHUTDOWN_DELAY: 2s

services:
  # Permits node-0 to found the cluster, and remembers that in a volume of its own. So nodes whose volumes come up empty later
  # wait, instead of serving an empty cluster.
  init:
    <<: *container
    network_mode: none
    entrypoint:
      - sh
      - -ec
      - |
        [ -e /var/tmp/done ] || [ -e /data/ringhold/identity ] || kv-server init
        touch /var/tmp/done
    volumes: ["node-0:/data", "init:/var/tmp"]
  node-0:
    <<: *node
    depends_on: {init: {condition: service_completed_successfully}}
    environment: {<<: *cluster, RINGHOLD_NODE: node-0}
    ports: ["127.0.0.1:7400:7400", "127.0.0.1:7600:7600", "127.0.0.1:7700:7700"]
    volumes: ["node-0:/data"]
  node-1:
    <<: *node
    environment: {<<: *cluster, RINGHOLD_NODE: node-1}
    ports: ["127.0.0.1:7401:7400", "127.0.0.1:7601:7600", "127.0.0.1:7701:7700"]
    volumes: ["node-1:/data"]
  node-2:
    <<: *node
    environment: {<<: *cluster, RINGHOLD_NODE: node-2}
    ports: ["127.0.0.1:7402:7400", "127.0.0.1:7602:7600", "127.0.0.1:7702:7700"]
    volumes: ["node-2:/data"]

volumes:
  init:
  node-0:
  node-1:
  node-2:
